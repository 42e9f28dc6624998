namespace Swim.Host.Tests.Simulated;

/// <summary>
/// R17.7: a member that turns healthy has each value that all ready members had at its start, if a member that it has met still has that value.
/// The only exception is a member that has made no progress for <c>AloneAfter</c>, and has said so. That member then counts as ready, so one that
/// has met it may lack the same values, and no others.
/// </summary>
internal sealed class ReadinessChecker
{
    private readonly FaultRun _run;
    private readonly VirtualProcess _process;
    private readonly List<VirtualProcess> _peers;
    private readonly HashSet<NodeIdentity> _met = [];
    private readonly HashSet<VirtualProcess> _sources = [];
    private readonly Dictionary<string, SharedItem<NodeIdentity>> _missing;
    private readonly List<ReadinessChecker> _all;
    private double _advancedAt;
    private bool _hasWaitedInVain;

    /// <param name="earlier">The checkers of the processes that have started before, to which the caller adds this and all later ones.</param>
    public ReadinessChecker(FaultRun run, VirtualProcess process, List<ReadinessChecker> earlier)
    {
        _run = run;
        _process = process;
        _all = earlier;
        _peers = run.Fleet.Running.FindAll(one => one != process && one.IsHealthy);
        var data = _peers.ConvertAll(one => one.Member.Snapshot.Data);
        _missing = (data.FirstOrDefault()?.Items ?? [])
            .Where(item => item.Kind == SharedItemKind.State && !data.Exists(other => other.Lacks(item)))
            .Where(item => earlier.TrueForAll(other => other.WillHave(item)))
            .ToDictionary(item => item.Key);
        _advancedAt = Now;

        process.Told += Meet;
        process.Received += Receive;
        process.Log.OnLog += entry =>
            _hasWaitedInVain |=
                entry.Id == TestLog.JoinIncomplete
                && Now - _advancedAt >= process.Member.Options.AloneAfter.TotalSeconds - 0.001;

        process.Member.Life.When(
            life => life.Stage != LifeStage.Seeking,
            () =>
                _hasWaitedInVain |=
                    Now - process.StartedAt >= process.Member.Options.AloneAfter.TotalSeconds - 0.001
        );

        // The failure is thrown later, because the member catches what its callbacks throw.
        process.Member.Life.When(life => life.Stage >= LifeStage.Ready, () => run.Cluster.After(0, Check));
    }

    /// <summary>Whether the member was checked for at least one value.</summary>
    public bool HasChecked { get; private set; }

    private bool HasGivenUp => _hasWaitedInVain && _missing.Count > 0 && _process.IsRunning;

    private double Now => _run.Cluster.Seconds;

    private bool WillHave(SharedItem<NodeIdentity> item) =>
        !_process.IsRunning
        || _process.Member.IsDefunct
        || !_process.Member.Snapshot.Data.Lacks(item)
        || _missing.GetValueOrDefault(item.Key)?.Version >= item.Version;

    private void Meet(SwimEvent<NodeIdentity> occurred)
    {
        if (occurred.Kind == SwimEventKind.MemberUp)
        {
            _met.Add(occurred.Identity);
            _sources.UnionWith(_peers.Where(one => one.Identity == occurred.Identity));
        }
    }

    private void Receive(SharedItem<NodeIdentity> item)
    {
        if (_missing.TryGetValue(item.Key, out var settled) && item.Version >= settled.Version)
        {
            _missing.Remove(item.Key);
            _advancedAt = item.Version == settled.Version ? Now : _advancedAt;
            HasChecked = true;
        }
    }

    private bool IsExcused(SharedItem<NodeIdentity> item) =>
        _all.Exists(one =>
            one.HasGivenUp
            && (
                one == this
                || (_met.Contains(one._process.Identity) && one._process.Member.Snapshot.Data.Lacks(item))
            )
        );

    private void Check()
    {
        if (_process.Member.Life.Now.Stage == LifeStage.Ready && _run.Promises(Guarantee.WritesSurvive))
        {
            var owed = _missing.Values.Where(item => !IsExcused(item)).ToList();
            Assert.True(
                owed is [] || !_sources.Any(one => one.IsRunning),
                $"Ready too early: {_process} lacks {owed.Count} values, such as '{owed.FirstOrDefault()?.Key}'"
            );
        }
    }
}
