using Swim.Host;
using Swim.Partitioning;

namespace Swim.Released.Behaviour;

/// <summary>One member restarts while the others keep running.</summary>
internal static class Restarts
{
    public const string KeysStay = "the others keep their keys";
    public const string KeysMove = "the others give up keys";
    public const string HeardOnce = "it hears the event once";
    public const string HeardAgain = "it hears the event again";

    private static readonly KeyHash[] Keys =
    [
        .. Enumerable.Range(0, 200).Select(key => KeyHash.Of($"user:{key}")),
    ];

    /// <summary>Restarts one of four named members again and again, and watches the keys that the others had before.</summary>
    public static async Task<string> RestartOwnerAsync(bool keepsAddress, bool leaves, CancellationToken stop)
    {
        await using var nodes = new LocalNodes();
        var seed = nodes.Start(LocalNodes.Options with { Name = "web-1" });
        SwimNode[] others =
        [
            seed,
            nodes.Start(LocalNodes.Options with { Name = "web-2" }, seed.LocalEndPoint),
            nodes.Start(LocalNodes.Options with { Name = "web-3" }, seed.LocalEndPoint),
        ];
        var options = LocalNodes.Options with { Name = "web-4", LeaveOnDispose = leaves };
        var restarting = nodes.Start(options, seed.LocalEndPoint);
        options = keepsAddress ? options with { BindEndPoint = restarting.LocalEndPoint } : options;
        await LocalNodes.MeetAsync([.. others, restarting], stop);

        var watches = await Task.WhenAll(others.Select(other => WatchKeysAsync(other, stop)));
        var loss = Task.WhenAny(watches);

        // One restart can miss keys that move only until the name of the new process is known. A crashed member with another
        // address gets fewer restarts, because each of them takes seconds until the old process is declared Down.
        var restarts = keepsAddress || leaves ? 15 : 3;

        for (var restart = 0; restart < restarts && !loss.IsCompleted; restart++)
        {
            await restarting.DisposeAsync();
            restarting = nodes.Start(options, seed.LocalEndPoint);
            await LocalNodes.MeetAsync([.. others, restarting], stop);
            await LocalNodes.ProbeAsync(seed, 2, stop);
        }

        return watches.Any(each => each.IsCompletedSuccessfully && each.Result) ? KeysMove : KeysStay;
    }

    /// <summary>Restarts a seed that has no seed of its own, after it has heard an event.</summary>
    public static async Task<string> RestartSeedAsync(CancellationToken stop)
    {
        // The others find the seed again when they next ask their seeds.
        var options = LocalNodes.Options with
        {
            SeedRefreshPeriod = TimeSpan.FromSeconds(1),
        };
        await using var nodes = new LocalNodes();
        var seed = nodes.Start(options);
        var address = seed.LocalEndPoint;
        var publisher = nodes.Start(options, address);
        var third = nodes.Start(options, address);
        await LocalNodes.MeetAsync([seed, publisher, third], stop);
        await LocalNodes.ProbeAsync(seed, 5, stop);

        var events = seed.SubscribeAsync("restart", stop);
        await publisher.PublishAsync("restart", cancellationToken: stop);
        await events.FirstAsync(stop);

        // The gossip about the event has to end first, because any member that is present hears that.
        await LocalNodes.ProbeAsync(seed, 15, stop);
        await seed.DisposeAsync();
        seed = nodes.Start(options with { BindEndPoint = address }, address);
        var again = seed.SubscribeAsync("restart", stop).AnyAsync(stop).AsTask();
        await LocalNodes.MeetAsync([seed, publisher, third], stop);
        await LocalNodes.ProbeAsync(seed, 15, stop);

        // A seed that hears no events at all must not pass.
        var later = seed.SubscribeAsync("later", stop);
        await publisher.PublishAsync("later", cancellationToken: stop);
        await later.FirstAsync(stop);
        return again.IsCompleted ? HeardAgain : HeardOnce;
    }

    /// <summary>
    /// Notes the keys that a member owns now. The inner task gives true when it loses one of them, and false when the member ends.
    /// </summary>
    private static async Task<Task<bool>> WatchKeysAsync(SwimNode node, CancellationToken stop)
    {
        var ownership = ClusterOwnership.Start(node);
        await Waiting.UntilAsync(() => ownership.Current.Members.Count == node.Members.Count + 1, stop);
        var own = Array.FindAll(Keys, ownership.IsMine);
        return ownership.WatchAsync(stop).AnyAsync(change => !own.All(change.After.IsMine), stop).AsTask();
    }
}
