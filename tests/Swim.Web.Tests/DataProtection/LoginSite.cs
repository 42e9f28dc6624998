using System.Security.Claims;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Swim.AspNetCore;
using Swim.Web.DataProtection;

namespace Swim.Web.Tests.DataProtection;

/// <summary>How one instance of the test application is set up.</summary>
internal sealed record SiteSetup
{
    public LoginSite? Seed { get; init; }
    public string Application { get; init; } = "Shop";
    public string? Directory { get; init; }
    public string? ContentRoot { get; init; }
    public string? Environment { get; init; }

    /// <summary>Stands in for ASP.NET Core's folder in the user's profile, which no test should use. By default there is no profile.</summary>
    public string? Profile { get; init; }
    public bool HasClusterKey { get; init; } = true;
    public bool UsesSwim { get; init; } = true;
    public Action<SwimOptions>? Swim { get; init; }
    public Action<IDataProtectionBuilder>? Protection { get; init; }
    public Action<IDataProtectionBuilder>? BeforeSwim { get; init; }
}

/// <summary>One instance of an application with a cookie login and a form, on Kestrel and with a real member.</summary>
internal sealed class LoginSite : TestWebHost
{
    private static readonly string ClusterKey = SwimKey.Create().Reveal();
    private static readonly HttpClient Http = new(
        new SocketsHttpHandler { UseCookies = false, UseProxy = false }
    );

    public LoginSite(SiteSetup setup)
        : base(
            new WebApplicationOptions
            {
                ApplicationName = setup.Application,
                ContentRootPath = setup.ContentRoot,
                EnvironmentName = setup.Environment,
            }
        )
    {
        Builder.Logging.SetMinimumLevel(LogLevel.Trace);
        var protection = Builder.Services.AddDataProtection();
        setup.BeforeSwim?.Invoke(protection);

        if (setup.UsesSwim)
        {
            Builder.Services.AddSingleton(new DefaultFolder(setup.Profile));
            _ = setup.Directory is { } directory
                ? protection.PersistKeysToSwim(new DirectoryInfo(directory))
                : protection.PersistKeysToSwim();
            AddMember().Configure(options => Configure(options, setup));
        }

        setup.Protection?.Invoke(protection);

        // These come last, because each adds Data Protection again.
        Builder.Services.AddAuthentication().AddCookie();
        Builder.Services.AddAuthorization();
        Builder.Services.AddAntiforgery();
        Map(App, setup);
    }

    public XmlKeyManager Keys => (XmlKeyManager)Services.GetRequiredService<IKeyManager>();

    public IDataProtector Protector => Services.GetDataProtector("test");

    public Guid[] KeyIds => [.. Keys.GetAllKeys().Select(key => key.KeyId).Order()];

    public IEnumerable<string> Problems =>
        Cluster.Hints.Where(hint => hint.Kind == SwimHintKind.LoginsAtRisk).Select(hint => hint.Text);

    /// <summary>The hints of the production checks on logins, each of which begins with its id.</summary>
    public IEnumerable<string> Findings =>
        Cluster
            .Hints.Select(hint => hint.Text)
            .Where(text => text.StartsWith("login-", StringComparison.Ordinal));

    public async Task<string> FindsAsync(string id)
    {
        await Deadline.UntilAsync(() => Findings.Any(IsIt), () => $"the check {id} has a finding. {Log}");
        return Findings.Single(IsIt);

        bool IsIt(string text) => text.StartsWith($"{id}: ", StringComparison.Ordinal);
    }

    public static Task<LoginSite> StartAsync(SiteSetup? setup = null) =>
        new LoginSite(setup ?? new()).StartedAsync();

    public Guid CreateKey() =>
        Keys.CreateNewKey(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(90)).KeyId;

    public bool HasLogged(int id) =>
        Log.GetSnapshot()
            .Any(entry =>
                entry.Id.Id == id && entry.Category!.EndsWith("KeyRingService", StringComparison.Ordinal)
            );

    /// <summary>Returns the cookie.</summary>
    public async Task<string> LogInAsync(string user) =>
        (await SendAsync(HttpMethod.Get, $"/login/{user}")).Cookie;

    public async Task<string> UserOfAsync(string cookie) =>
        (await SendAsync(HttpMethod.Get, "/me", cookie)).Body;

    public async Task<(string Body, string Cookie)> SendAsync(
        HttpMethod method,
        string path,
        string? cookie = null,
        string? token = null
    )
    {
        using var request = new HttpRequestMessage(method, Url + path);

        if (cookie is not null)
        {
            request.Headers.Add("Cookie", cookie);
        }

        if (token is not null)
        {
            request.Headers.Add("RequestVerificationToken", token);
        }

        using var response = await Http.SendAsync(request, Deadline.Token);
        response.EnsureSuccessStatusCode();
        var set = response.Headers.TryGetValues("Set-Cookie", out var values)
            ? values.First().Split(';')[0]
            : "";
        return (await response.Content.ReadAsStringAsync(Deadline.Token), set);
    }

    private static void Configure(SwimOptions options, SiteSetup setup)
    {
        options.DrainTime = TimeSpan.Zero;
        options.LeaveTimeout = TimeSpan.FromSeconds(5);

        if (setup.HasClusterKey)
        {
            options.Keys.Add(ClusterKey);
        }

        // The seed may advertise a relay, so its address is that of its identity.
        options.Seeds.Add($"{setup.Seed?.Cluster.Identity.EndPoint}");
        setup.Swim?.Invoke(options);
    }

    private static void Map(WebApplication app, SiteSetup setup)
    {
        app.UseAuthentication();
        app.MapGet("/login/{user}", (string user, HttpContext context) =>
            context.SignInAsync(
                new ClaimsPrincipal(new ClaimsIdentity([new(ClaimTypes.Name, user)], "Cookies"))
            )
        );
        app.MapGet("/me", (ClaimsPrincipal user) => user.Identity?.Name ?? "anonymous");
        app.MapGet("/form", (IAntiforgery forms, HttpContext context) =>
            forms.GetAndStoreTokens(context).RequestToken
        );
        app.MapPost("/form", async (IAntiforgery forms, HttpContext context) =>
            await forms.IsRequestValidAsync(context) ? "accepted" : "refused"
        );

        if (setup.UsesSwim)
        {
            app.MapSwim().RequireAuthorization(policy => policy.RequireAssertion(_ => true));
        }
    }
}
