using System.Collections.Concurrent;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Swim.AspNetCore;

namespace Swim.Web.Tests;

/// <summary>The production checks run no code of the application, because that code may not be ready when they run.</summary>
public sealed class CheckEffectTests
{
    [Theory]
    [InlineData("cookies", "login-keys-local")]
    [InlineData("sessions")]
    public async Task The_start_creates_the_same_options_services_and_endpoints_with_and_without_the_checks(
        string application,
        params string[] findings
    )
    {
        var without = await StartAsync(application, acknowledged: ProductionCheck.Ids);
        var with = await StartAsync(application, acknowledged: []);

        Assert.Equal(without.Created, with.Created);
        Assert.Contains("options KeyManagementOptions", with.Created);
        Assert.DoesNotContain("options CookieAuthenticationOptions", with.Created);
        Assert.DoesNotContain(with.Created, name => name.StartsWith("late "));
        Assert.Empty(without.Findings);
        Assert.All(findings, finding => Assert.Contains(finding, with.Findings));
    }

    private static async Task<(List<string> Created, List<string> Findings)> StartAsync(
        string application,
        IReadOnlyList<string> acknowledged
    )
    {
        var record = new Creations();
        await using var seed = await TestHost.StartMemberAsync();
        await using var host = new TestWebHost(new WebApplicationOptions { EnvironmentName = "Production" });
        var services = host.AddMember(seed.Cluster)
            .Configure(options => acknowledged.ToList().ForEach(options.AcknowledgedChecks.Add))
            .Services;
        services.AddDataProtection().DisableAutomaticKeyGeneration();
        services
            .AddSingleton(record)
            .AddSingleton(typeof(IPostConfigureOptions<>), typeof(OptionsRecorder<>));
        Add(application, services, record);

        host.App.MapGet("/", () => "hello")
            .AddEndpointFilterFactory((_, next) => record.Note("late endpoint", next));
        host.App.MapSwim();

        // The assembly of the tests gives some cookies their own keys, which would silence the check of logins.
        host.Services.GetRequiredService<IHostEnvironment>().ApplicationName = "Shop";

        await host.StartedAsync();

        var advice = host.Services.GetMemberContext("").Checks.ReadAdvice().Select(one => one.Id);
        var hints = host.Cluster.Hints.Select(hint => hint.Text.Split(':')[0]).Intersect(ProductionCheck.Ids);
        return ([.. record.Names.Order()], [.. advice, .. hints]);
    }

    private static void Add(string application, IServiceCollection services, Creations record)
    {
        if (application == "sessions")
        {
            services.AddSession();
            services.AddSingleton<IDataProtectionProvider>(_ =>
                record.Note("late protection", new EphemeralDataProtectionProvider())
            );
            services.AddSingleton<IDistributedCache>(provider =>
                record.Note("late cache", ActivatorUtilities.CreateInstance<MemoryDistributedCache>(provider))
            );
            return;
        }

        services.AddAuthentication().AddCookie();
        services.AddSingleton(_ => record.Note("late settings", new Uri("http://shop.example")));
        services
            .AddOptions<CookieAuthenticationOptions>("Cookies")
            .Configure<Uri>((cookie, site) => cookie.Cookie.Domain = site.Host);
    }

    private sealed class Creations
    {
        public ConcurrentQueue<string> Names { get; } = [];

        public T Note<T>(string name, T created)
        {
            Names.Enqueue(name);
            return created;
        }
    }

    private sealed class OptionsRecorder<TOptions>(Creations record) : IPostConfigureOptions<TOptions>
        where TOptions : class
    {
        public void PostConfigure(string? name, TOptions options) =>
            record.Note($"options {typeof(TOptions).Name}", options);
    }
}
