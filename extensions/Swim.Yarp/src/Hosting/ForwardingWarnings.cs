using System.Net;
using Microsoft.Extensions.Hosting;
using Swim.Host;

namespace Swim.Yarp;

/// <summary>Warns at the start about settings that work on one machine, and fail on several.</summary>
internal sealed class ForwardingWarnings(
    IServiceProvider services,
    IHostApplicationLifetime lifetime,
    OwnListeners listeners,
    ForwardingTelemetry telemetry
) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        // Once the host is serving, both the server and the member have their addresses.
        lifetime.WhenServing(Check);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private void Check()
    {
        var cluster = ForwardingCluster.Get<ISwimCluster>(services);
        var checks = services.GetMemberContext(ForwardingCluster.Of(services).Name).Checks;

        if (
            !IPAddress.IsLoopback(cluster.Identity.EndPoint.Address)
            && !checks.IsAcknowledged(ProductionCheck.ForwardingUnreachable.Id)
            && listeners.ForOthers().All(address => address is null)
        )
        {
            checks.Set(
                ProductionCheck.ForwardingUnreachable,
                "No other instance can forward requests to this one, because its server listens at no address that they can reach. Listen at one, such as http://*:8080.",
                telemetry.LogUnreachable
            );
        }
    }
}
