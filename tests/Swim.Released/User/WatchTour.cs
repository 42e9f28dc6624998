using System.Net;
using Swim.Host;
using static Swim.Released.User.Tour;

namespace Swim.Released.User;

/// <summary>Uses the watches of the shared state, and shares a value that needs a stream.</summary>
internal static class WatchTour
{
    public static async Task RunAsync(CancellationToken stop)
    {
        MissItemWithoutStream();
        var options = new SwimNodeOptions { BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0) };
        await using var reader = SwimNode.Start(options);
        await reader.SetStateAsync("flags/search", "on", stop);

        await using var key = reader.WatchSharedKeyAsync("flags/search", stop).GetAsyncEnumerator(stop);
        await using var prefix = reader.WatchSharedPrefixAsync("flags/", stop).GetAsyncEnumerator(stop);
        await SayNextAsync("a watched key", key);
        await SayNextAsync("a watched prefix", prefix);

        await reader.RemoveStateAsync("flags/search", stop);
        await SayNextAsync("the removal of the key", key);
        await SayNextAsync("the removal under the prefix", prefix);

        // The writer stops at once, and its value is too long for gossip, so the value arrives by the handover.
        await using (
            var writer = SwimNode.Start(
                options with
                {
                    Seeds = [SeedAddress.Parse($"{reader.LocalEndPoint}")],
                }
            )
        )
        {
            await writer.WaitUntilActiveAsync(stop);
            await writer.SetStateAsync("flags/long", new string('x', 5000), stop);
        }

        await SayNextAsync("a value from just before a stop", prefix);
    }

    private static async Task SayNextAsync(string what, IAsyncEnumerator<SwimSharedValue> watch)
    {
        await watch.MoveNextAsync();
        var (key, value, hasValue) = watch.Current;
        Say(what, (key, value.Length, hasValue, watch.Current.Text?[0]));
    }

    /// <summary>Two members whose runtimes have no streams share a value that needs one.</summary>
    private static void MissItemWithoutStream()
    {
        NodeIdentity[] identities = [new(new(IPAddress.Loopback, 1), 1), new(new(IPAddress.Loopback, 2), 1)];
        var members = Array.ConvertAll(identities, identity => new SwimInstance<NodeIdentity>(
            identity,
            SwimConfig.Lan(),
            NodeIdentityCodec.Instance,
            1
        ));
        AccumulatingRuntime<NodeIdentity>[] runtimes = [new(), new()];
        members[0].SetState("long", new byte[5000], runtimes[0]);
        members[1].Announce(identities[0], runtimes[1]);

        for (var turn = 0; turn < 20; turn++)
        {
            var (from, to) = (turn % 2, 1 - (turn % 2));

            while (runtimes[from].TryTakePacket(out var packet))
            {
                members[to].HandleData(packet.Data.Span, runtimes[to]);
            }

            if (turn % 2 == 1)
            {
                FirePendingTimers(members[to], runtimes[to]);
            }
        }

        var missed = members[1].LastItemWithoutStream;
        Say("an item that needs a stream", (missed?.Key, missed?.Length));
    }

    private static void FirePendingTimers(
        SwimInstance<NodeIdentity> member,
        AccumulatingRuntime<NodeIdentity> runtime
    )
    {
        var pending = new List<SwimTimer<NodeIdentity>>();

        while (runtime.TryTakeTimer(out var scheduled))
        {
            pending.Add(scheduled.Timer);
        }

        pending.ForEach(timer => member.HandleTimer(timer, runtime));
    }
}
