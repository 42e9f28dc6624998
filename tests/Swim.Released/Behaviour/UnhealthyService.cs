using Microsoft.Extensions.Diagnostics.HealthChecks;
using Swim.Host;
using Swim.ServiceDiscovery;

namespace Swim.Released.Behaviour;

/// <summary>The only instance of a service has a health check that fails, and calls its own service by name.</summary>
internal static class UnhealthyService
{
    public const string IsCalled = "it gets the call";

    public static async Task<string> CallAsync(CancellationToken stop)
    {
        var builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        builder.Services.AddSwim(Configure).AnnounceService("catalog");
        builder.Services.AddHealthChecks().AddCheck("database", () => HealthCheckResult.Unhealthy());
        builder.Services.AddServiceDiscovery().AddSwimServiceEndpointProvider();
        builder.Services.ConfigureHttpClientDefaults(http => http.AddServiceDiscovery());
        builder.Services.AddHttpClient(string.Empty);

        await using var app = builder.Build();
        app.MapGet("/", () => IsCalled);
        await app.StartAsync(stop);
        return await app.Services.GetRequiredService<HttpClient>().GetStringAsync("http://catalog/", stop);
    }

    private static void Configure(SwimOptions options)
    {
        options.Bind = "127.0.0.1:0";

        // Members of cases that run side by side must not meet.
        options.ClusterName = Guid.NewGuid().ToString();
    }
}
