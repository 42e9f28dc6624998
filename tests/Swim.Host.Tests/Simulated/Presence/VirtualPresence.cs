using Swim.Web;
using Swim.Web.Presence;

namespace Swim.Host.Tests.Simulated;

/// <summary>One process with presence, on the driver that ships. Making it starts the process.</summary>
internal sealed class VirtualPresence
{
    private readonly string _name;
    private readonly PresenceWatchers.Watcher _watcher;

    public VirtualPresence(
        VirtualCluster cluster,
        VirtualMachine machine,
        SwimPresenceOptions? options = null
    )
    {
        Machine = machine;
        StartedAt = cluster.Seconds;
        _name = $"{machine.Number}@{StartedAt:0.0}";
        ClusterPresence presence = null!;
        machine.Attach = process => presence = new(process.Context, options ?? new(), "day", process.Log);
        Process = machine.Start().Process;
        Api = presence;
        _watcher = Parts.Watchers.Add(null);
        _watcher.Changes.TryRead(out _);
    }

    public VirtualMachine Machine { get; }
    public VirtualProcess Process { get; }
    public ClusterPresence Api { get; }
    public double StartedAt { get; }
    public PresenceExtension Parts => Api.Driver.Shared;
    public bool IsReady => Parts.Start.Ready.IsCompleted;
    public bool IsServing => Process is { IsRunning: true, IsPaused: false, IsStopping: false };

    /// <summary>Starts instances that join through the first machine, and waits until each has the copies of all.</summary>
    public static VirtualPresence[] Form(
        VirtualCluster cluster,
        int size,
        SwimPresenceOptions? options = null
    )
    {
        VirtualPresence[] all = [.. Enumerable.Range(0, size).Select(_ => Start(cluster, options))];
        cluster.Within(
            30,
            () =>
                all.All(one =>
                    one is { IsReady: true, Parts.Peers.Incomplete: 0 }
                    && one.Parts.Peers.Identities.Count == size - 1
                )
        );
        cluster.Run(2);
        return all;
    }

    public static VirtualPresence Start(VirtualCluster cluster, SwimPresenceOptions? options = null) =>
        new(cluster, cluster.Add(null, [.. cluster.Running.Take(1)]), options);

    public SwimPresentUser? Find(string user, string group = PresenceTable.Online) =>
        Parts.Table.Find(group, user)?.ToUser();

    public int Count(string group = PresenceTable.Online) => Parts.Table.Count(group);

    public string Users(string group = PresenceTable.Online) =>
        string.Join(' ', Parts.Table.List(group, "", int.MaxValue).Select(user => user.UserId));

    public List<SwimPresenceChange> TakeChanges()
    {
        List<SwimPresenceChange> changes = [];

        while (_watcher.Changes.TryRead(out var change))
        {
            changes.Add(change);
        }

        return changes;
    }

    /// <summary>The changes since the last call, such as <c>Joined ann, Left ann</c>.</summary>
    public string TakeStory() =>
        string.Join(
            ", ",
            TakeChanges()
                .Select(change =>
                    string.Join(
                        ' ',
                        new[] { $"{change.Kind}", change.UserId, change.Group, change.Data }.OfType<string>()
                    )
                )
        );

    /// <summary>Takes the next batch without publishing it, which to the others is a loss.</summary>
    public void LoseBatch() => Api.Read(parts => parts.Own.NextBatch());

    public ISwimPresenceHandle[] TrackMany(int count, string prefix = "user") =>
        [.. Enumerable.Range(0, count).Select(number => Api.Track($"{prefix}{number}"))];

    public override string ToString() => _name;
}
