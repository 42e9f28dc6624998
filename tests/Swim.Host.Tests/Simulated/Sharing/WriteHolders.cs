namespace Swim.Host.Tests.Simulated;

/// <summary>Knows which processes have ever had each write, and decides by their ends whether that write may be lost.</summary>
internal sealed class WriteHolders(FaultRun run)
{
    // For each key, the highest version that each process has had.
    private readonly Dictionary<string, Dictionary<VirtualProcess, ulong>> _versions = [];

    // For each key, the highest version that each process had when it logged that its data was not handed over.
    private readonly Dictionary<(VirtualProcess, string), ulong> _logged = [];

    // For each key, when each process got its latest version.
    private readonly Dictionary<(VirtualProcess, string), double> _receivedAt = [];

    public double ReceivedAt(VirtualProcess process, string key) => _receivedAt[(process, key)];

    public void Follow(VirtualProcess process)
    {
        process.Received += item =>
        {
            if (item.Kind == SharedItemKind.State)
            {
                _versions.TryAdd(item.Key, []);
                _versions[item.Key][process] = item.Version;
                _receivedAt[(process, item.Key)] = run.Cluster.Seconds;
            }
        };
        process.Log.OnLog += entry =>
        {
            foreach (
                var state in entry.Id == TestLog.DataNotHandedOver ? process.Member.Snapshot.Data.Items : []
            )
            {
                _logged[(process, state.Key)] = state.Version;
            }
        };
    }

    /// <summary>Whether a running process has the write, or one that has replaced it. The write can then only be late.</summary>
    public bool Survives(Write write) =>
        run.Fleet.Running.Exists(one => !one.Member.Snapshot.Data.Lacks(write.Item));

    /// <summary>
    /// Whether every process that has had the write has ended, and none is to blame. A process that stopped in order is to blame unless it could
    /// hand the write to one that crashed or logged its loss later, logged the loss itself, or was the last that ran.
    /// </summary>
    public bool MayBeLost(Write write)
    {
        var holders = _versions[write.Key]
            .Where(had => had.Value >= write.Item.Version)
            .Select(had => had.Key)
            .ToList();
        var lostAt = holders
            .Where(one => !one.HasEndedInOrder || HasLogged(one, write) || WasLast(one))
            .Max(one => one.EndedAt);
        return holders.TrueForAll(one => !one.IsRunning && (one.StoppingSince ?? one.EndedAt) <= lostAt);
    }

    private bool HasLogged(VirtualProcess process, Write write) =>
        _logged.GetValueOrDefault((process, write.Key)) >= write.Item.Version;

    private bool WasLast(VirtualProcess process) =>
        process.EndedAt is { } end && run.Fleet.RunningAt(end).Count == 0;
}
