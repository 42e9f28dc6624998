using Swim.Web;
using Swim.Web.Presence;

namespace Swim.Web.Tests.Simulated;

/// <summary>One process with presence, on the driver that ships.</summary>
internal sealed class VirtualPresence
{
    private PresenceWatchers.Watcher _watcher = null!;

    /// <summary>Starts a new process on the machine.</summary>
    public VirtualPresence(VirtualMachine machine, SwimPresenceOptions? options = null) =>
        machine.StartWith(process => Attach(process, options ?? new()));

    /// <summary>Adds presence to a process that is starting.</summary>
    public VirtualPresence(VirtualProcess process) => Attach(process, new());

    public VirtualMachine Machine => Process.Machine;
    public VirtualProcess Process { get; private set; } = null!;
    public ClusterPresence Api { get; private set; } = null!;
    public bool HasChanges => _watcher.Changes.TryPeek(out _);
    public PresenceExtension Parts => Api.Driver.Shared;
    public bool IsReady => Parts.Start.IsReady;
    public bool IsServing => Process.IsServing;

    /// <summary>Starts instances that join through the first machine, and waits until each has the copies of all.</summary>
    public static VirtualPresence[] Form(
        VirtualCluster cluster,
        int size,
        SwimPresenceOptions? options = null
    )
    {
        VirtualPresence[] all = [.. Enumerable.Range(0, size).Select(_ => Start(cluster, options))];
        cluster.Within(30, () =>
            all.All(one =>
                one is { IsReady: true, Parts.Peers.Incomplete: 0 }
                && one.Parts.Peers.Identities.Count == size - 1
            )
        );
        cluster.Run(2);
        return all;
    }

    public static VirtualPresence Start(VirtualCluster cluster, SwimPresenceOptions? options = null) =>
        new(cluster.Add(null, [.. cluster.Running.Take(1)]), options);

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

    public override string ToString() => $"{Process}";

    private void Attach(VirtualProcess process, SwimPresenceOptions options)
    {
        Process = process;
        Api = new(process.Context, options, "day", process.Log);
        _watcher = Parts.Watchers.Add(null);
        _watcher.Changes.TryRead(out _);
    }
}
