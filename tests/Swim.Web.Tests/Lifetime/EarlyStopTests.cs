using System.Net;
using System.Net.Sockets;

namespace Swim.Web.Tests.Lifetime;

/// <summary>A signal to stop can come while the start of the host still waits for the cluster.</summary>
public sealed class EarlyStopTests
{
    [Theory, InlineData(true), InlineData(false)]
    public async Task A_stop_during_the_wait_for_the_join_or_for_the_keys_is_no_failure(bool hasJoinTimeout)
    {
        using var silentSeed = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        await using var service = new FullService(null, swim => swim.Configure(options =>
            {
                options.Seeds.Add($"{silentSeed.Client.LocalEndPoint}");
                options.JoinTimeout = hasJoinTimeout ? Deadline.Longest : null;
                options.LeaveTimeout = TimeSpan.FromMilliseconds(100);
            }));
        var starting = service.StartAsync(Deadline.Token);
        await silentSeed.ReceiveAsync(Deadline.Token);

        service.App.Lifetime.StopApplication();

        await starting.Within("the start ends");
    }
}
