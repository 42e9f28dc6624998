using System.Reflection;
using System.Reflection.Emit;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Hosting;

namespace Swim.Web.Tests;

/// <summary>The production checks that name a call which a web application needs and has not made.</summary>
public sealed class ForgottenCallTests
{
    private const int Advice = 62;

    [Theory]
    [InlineData("", "")]
    [InlineData("api", "")]
    [InlineData("cookies", "login-keys-local")]
    [InlineData("bearer", "login-keys-local")]
    [InlineData("form", "login-keys-local")]
    [InlineData("cookies ephemeral", "login-keys-local")]
    [InlineData("cookies folder", "")]
    [InlineData("own-cookies", "")]
    [InlineData("hub", "no-affinity")]
    [InlineData("unmapped", "")]
    [InlineData("session", "login-keys-local no-affinity")]
    [InlineData("blazor", "login-keys-local no-affinity")]
    [InlineData("blazor keys", "no-affinity")]
    [InlineData("blazor affinity", "login-keys-local")]
    [InlineData("blazor keys affinity", "")]
    [InlineData("blazor sticky", "login-keys-local")]
    [InlineData("blazor Development", "")]
    [InlineData("blazor alone", "")]
    [Trait("Tier", "Slow")]
    public async Task A_deployed_application_is_warned_only_of_what_it_needs_and_gets_no_hint(
        string features,
        string ids
    )
    {
        using var folder = new Folder();
        var has = features.Split(' ');
        await using var seed = await TestHost.StartMemberAsync();
        await using var host = new TestWebHost(
            new WebApplicationOptions
            {
                EnvironmentName = has.Contains("Development") ? "Development" : "Production",
            }
        );

        var swim = host.AddMember(has.Contains("alone") ? null : seed.Cluster);

        // The keys of the test must not reach the folder of the user.
        host.Builder.Services.AddDataProtection().DisableAutomaticKeyGeneration();
        Array.ForEach(has, feature => Add(feature, swim, folder));
        Array.ForEach(has, feature => Map(feature, host.App));
        host.Services.GetRequiredService<IHostEnvironment>().ApplicationName = LoadAssemblyThatUses(
            typeof(HubEndpointRouteBuilderExtensions),
            has.Contains("hub") ? "MapHub" : null
        );

        var warnings = await WarningsOfAsync(host);

        Assert.Equal(ids, string.Join(' ', warnings.Select(text => text.Split(':')[0])));
        Assert.All(warnings, text =>
            Assert.Contains(text.StartsWith("login") ? "PersistKeysToSwim" : "AddInstanceAffinity", text)
        );
        Assert.DoesNotContain(host.Cluster.Hints, hint =>
            warnings.Exists(text => text.StartsWith(hint.Text))
        );
    }

    [Theory]
    [InlineData("AddClusterPresence()", typeof(ISwimPresence), "IsOnlineAsync")]
    [InlineData("AddClusterPresence()", typeof(SwimCircuitPresence), "Join")]
    [InlineData(null, typeof(ISwimPresence), "IsOnlineAsync AddClusterPresence")]
    [InlineData(null, typeof(ISwimPresence), null)]
    [InlineData(null, typeof(SwimRateLimitExtensions), null)]
    [InlineData(null, typeof(SwimRateLimit), null)]
    [InlineData("AddClusterRateLimits()", typeof(SwimRateLimitExtensions), "AddSwimFixedWindowLimiter")]
    [InlineData(null, typeof(SwimRateLimitExtensions), "AddClusterRateLimits")]
    public async Task An_application_that_uses_a_feature_without_adding_it_does_not_start(
        string? call,
        Type used,
        string? called
    )
    {
        await using var host = new TestHost();
        host.Builder.Environment.EnvironmentName = Environments.Development;
        host.Builder.Environment.ApplicationName = LoadAssemblyThatUses(used, called);
        host.AddMember();

        var error = await Record.ExceptionAsync(() => host.StartAsync(Deadline.Token));

        Assert.Equal(call is null, error is null);
        Assert.Contains(call ?? "", error?.Message ?? "");
        await host.EndAsync(stops: error is null);
    }

    [Theory]
    [InlineData("no-presence", typeof(ISwimPresence), "IsOnlineAsync")]
    [InlineData("no-rate-limits", typeof(SwimRateLimitExtensions), "AddSwimFixedWindowLimiter")]
    public async Task An_application_starts_without_a_feature_whose_check_it_has_acknowledged(
        string id,
        Type used,
        string called
    )
    {
        await using var host = new TestHost();
        host.Builder.Environment.ApplicationName = LoadAssemblyThatUses(used, called);
        host.AddMember().Configure(options => options.AcknowledgedChecks.Add(id));

        Assert.Empty(await WarningsOfAsync(host));
        Assert.Null(host.Services.GetService<ISwimPresence>());
    }

    [Fact]
    public async Task The_checks_build_no_endpoints_so_a_convention_can_still_be_added_after_the_start()
    {
        await using var seed = await TestHost.StartMemberAsync();
        await using var host = new TestWebHost(new WebApplicationOptions { EnvironmentName = "Production" });
        host.AddMember(seed.Cluster)
            .Services.AddAntiforgery()
            .AddDataProtection()
            .DisableAutomaticKeyGeneration();
        var endpoint = host.App.MapGet("/", () => "hello");

        Assert.Single(await WarningsOfAsync(host));
        Assert.Null(Record.Exception(() => endpoint.WithName("late")));
    }

    private static async Task<List<string>> WarningsOfAsync(TestHost host)
    {
        await host.StartedAsync();
        await host.Services.GetMemberContext("").FlushLogAsync().Within("the log is written");
        return host.Log.Of("Swim.Host.SwimNode", Advice).ConvertAll(entry => entry.Message);
    }

    private static string LoadAssemblyThatUses(Type used, string? called)
    {
        var name = $"Shop{Guid.NewGuid():N}";
        var assembly = new PersistedAssemblyBuilder(new(name), typeof(object).Assembly);
        var program = assembly.DefineDynamicModule(name).DefineType("Program");
        var code = program.DefineMethod("Main", MethodAttributes.Static).GetILGenerator();
        code.Emit(OpCodes.Ldtoken, used);

        foreach (var wanted in called?.Split(' ') ?? [])
        {
            Type[] owners = [used, typeof(SwimPresenceBuilderExtensions)];
            code.Emit(
                OpCodes.Ldtoken,
                owners.SelectMany(type => type.GetMethods()).First(method => method.Name == wanted)
            );
        }

        program.CreateType();

        // Windows cannot delete a loaded file, so it stays in the folder for temporary files.
        var file = Path.Combine(Path.GetTempPath(), $"{name}.dll");
        assembly.Save(file);
        return Assembly.LoadFile(file).GetName().Name!;
    }

    private static void Add(string feature, ISwimBuilder swim, Folder folder)
    {
        var services = swim.Services;
        _ = feature switch
        {
            "api" => services.AddAuthentication().AddPolicyScheme("tokens", null, _ => { }),
            "cookies" => (object)services.AddAuthentication().AddCookie(),
            "own-cookies" => services
                .AddAuthentication()
                .AddCookie(cookie =>
                    cookie.DataProtectionProvider = DataProtectionProvider.Create(
                        new DirectoryInfo(folder["keys"])
                    )
                ),
            "bearer" => services.AddAuthentication().AddBearerToken(),
            "form" => services.AddAntiforgery(),
            "session" => services.AddDistributedMemoryCache().AddSession(),
            "hub" or "unmapped" => services.AddSignalR(),
            "blazor" => services.AddRazorComponents().AddInteractiveServerComponents(),
            "ephemeral" => services.AddDataProtection().UseEphemeralDataProtectionProvider(),
            "folder" => services.AddDataProtection().PersistKeysToFileSystem(new(folder["keys"])),
            "keys" => services.AddDataProtection().PersistKeysToSwim(new DirectoryInfo(folder["keys"])),
            "affinity" => swim.AddInstanceAffinity(),
            "sticky" => swim.Configure(options => options.AcknowledgedChecks.Add("no-affinity")),
            _ => null,
        };
    }

    private static void Map(string feature, WebApplication app)
    {
        _ = feature switch
        {
            "form" => app.MapPost("/order", ([FromForm] string item) => item),
            "hub" => (object)app.MapHub<EmptyHub>("/hub"),
            "blazor" => app.MapBlazorHub(),
            _ => app.MapGet($"/{feature}", () => "hello"),
        };
    }

    private sealed class EmptyHub : Hub;
}
