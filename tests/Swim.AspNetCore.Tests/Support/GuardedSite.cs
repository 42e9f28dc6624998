using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.AspNetCore.Tests.Support;

/// <summary>An application with a member and with logins, whose test decides how the dashboard is mapped.</summary>
internal sealed class GuardedSite : TestWebHost
{
    public const string Token = "0123456789abcdef-token";

    /// <summary>The policy that admits users with the role <c>operator</c>.</summary>
    public const string Operators = "operators";

    private readonly HttpClient _client = new(
        new HttpClientHandler { AllowAutoRedirect = false, UseCookies = false }
    );

    public GuardedSite(string environment = "Production", params string[] acknowledged)
        : base(new WebApplicationOptions { EnvironmentName = environment })
    {
        string[] checks = ["no-key", "no-seeds", .. acknowledged];
        AddMember().Configure(options => Array.ForEach(checks, options.AcknowledgedChecks.Add));
        Builder.Services.AddDataProtection().UseEphemeralDataProtectionProvider();
        Builder.Services.AddAuthentication().AddCookie();
        Builder
            .Services.AddAuthorizationBuilder()
            .AddPolicy(Operators, policy => policy.RequireRole("operator"));
    }

    /// <summary>Starts the application. A request for <c>/login/ROLE</c> logs its sender in, and leads to <c>/swim</c>.</summary>
    public async Task ServeAsync()
    {
        App.MapGet("/login/{role}", async (string role, HttpContext context) =>
            {
                await context.SignInAsync(new(new ClaimsIdentity([new(ClaimTypes.Role, role)], "test")));
                context.Response.Redirect("/swim");
            })
            .AllowAnonymous();
        App.Lifetime.ApplicationStopped.Register(_client.Dispose);
        await this.StartedAsync();
    }

    /// <summary>Returns the header of a user with that role.</summary>
    public async Task<string> LogInAsync(string role)
    {
        var reply = await SendAsync($"GET /login/{role}");
        return "Cookie: " + reply.Response.Headers.GetValues("Set-Cookie").Single().Split(';')[0];
    }

    /// <summary>Sends a request such as <c>GET /swim/members</c>, with headers such as <c>Host: localhost</c>. A POST has the control header.</summary>
    public async Task<Reply> SendAsync(string line, params string[] headers)
    {
        var words = line.Split(' ');
        using var request = new HttpRequestMessage(new(words[0]), Url + words[1]);

        foreach (var header in words[0] == "POST" ? [.. headers, "X-Swim-Control: 1"] : headers)
        {
            var parts = header.Split(": ", 2);
            request.Headers.TryAddWithoutValidation(parts[0], parts[1]);
        }

        using var response = await _client
            .SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Deadline.Token)
            .Within($"{line} answers");
        var isEndless = response.Content.Headers.ContentType?.MediaType == "text/event-stream";
        return new(response, isEndless ? "" : await response.Content.ReadAsStringAsync(Deadline.Token));
    }

    public async Task<int> StatusAsync(string line, params string[] headers) =>
        (int)(await SendAsync(line, headers)).StatusCode;
}
