using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace Swim.Aspire.Tests;

/// <summary>One line makes a service a member that Aspire can watch.</summary>
public sealed class MemberTests
{
    [Fact]
    public async Task A_service_is_a_member_with_health_metrics_and_traces()
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection([
            new("Swim:Bind", "127.0.0.1:0"),
            new("Swim:Name", "catalog"),
            new("Swim:AcknowledgedChecks", "no-key,no-seeds"),
        ]);
        builder.AddSwim();

        // Without any exporter OpenTelemetry does not listen at all.
        builder
            .Services.AddOpenTelemetry()
            .WithMetrics(metrics => metrics.AddInMemoryExporter(new List<Metric>()))
            .WithTracing(tracing => tracing.AddInMemoryExporter(new List<Activity>()));

        using var host = builder.Build();
        await host.StartAsync(Deadline.Token);

        Assert.Equal("catalog", host.Services.GetRequiredService<IOptions<SwimOptions>>().Value.Name);

        var health = await host
            .Services.GetRequiredService<HealthCheckService>()
            .CheckHealthAsync(Deadline.Token);
        Assert.Equal(HealthStatus.Healthy, health.Entries["swim"].Status);

        // It listens by the names of meters and sources.
        using var source = new ActivitySource("Swim");
        using var meter = new Meter("Swim");
        Assert.True(source.HasListeners());
        Assert.True(meter.CreateCounter<int>("any").Enabled);

        await host.StopAsync(Deadline.Token);
    }
}
