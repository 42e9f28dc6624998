using Swim.Core.Leases;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// R22.14: one kind of keyed workers at one member. Its leases are those of a fixed number of groups, and not of the keys. So a key that
/// comes or goes needs no election, and nothing has to be remembered of it.
/// </summary>
internal sealed class WorkerRunner : Extension
{
    private readonly WorkerWorld _world;
    private readonly KeyReader _reader;
    private readonly WorkerHints _hints;
    private volatile KeyGroup[] _groups = [];
    private volatile WorkerReport _report;
    private GroupBalancer? _balancer;
    private string? _refusal;
    private Stage _stage;
    private bool _isCompeting;
    private bool _isTickPosted;
    private long _foundedAt = long.MinValue / 2;

    private WorkerRunner(IExtensionEffects effects, WorkerSetup setup)
        : base(effects)
    {
        var logger = Member.CreateLogger(setup.Logger);
        _world = new WorkerWorld(effects, setup, logger, new WorkerMetrics(Member.Meter, setup.Name));
        _reader = new KeyReader(effects, setup, logger, TakeKeys);
        _hints = new WorkerHints(Member, setup);
        _report = WorkerReport.Of(setup.Name, _reader, [], trouble: null);
    }

    private enum Stage
    {
        WaitingForMember,
        Working,

        /// <summary>It begins no run, and waits for those under way.</summary>
        Stopping,

        /// <summary>It waits until the successors have been told of the releases.</summary>
        Releasing,
        Ended,
    }

    /// <summary>Any thread may read it, and the keys.</summary>
    public WorkerReport Report => _report;

    public KeyList Keys => _reader.Keys ?? KeyList.Empty;

    public override bool HasUnfinishedWork => _stage is Stage.Stopping or Stage.Releasing;

    /// <summary>A worker that does not end is waited for as long as the host waits for its services.</summary>
    public override TimeSpan? FinishTime => Timeout.InfiniteTimeSpan;

    /// <summary>Runs the workers until their member stops.</summary>
    public static ExtensionDriver<WorkerRunner> Attach(IMemberContext member, WorkerSetup setup) =>
        member.Attach(effects => new WorkerRunner(effects, setup), clock: setup.Clock);

    /// <summary>The member that holds the lease of a key; null if none is known. Any thread may call it.</summary>
    public NodeIdentity? HolderOf(string key) =>
        _groups.ElementAtOrDefault(KeyList.GroupOf(key))?.Lease is { IsHeld: true } lease
            ? lease.LastHolder
            : null;

    public override void Changed(IReadOnlyCollection<NodeIdentity> members)
    {
        if (_stage == Stage.WaitingForMember)
        {
            _stage = Stage.Working;
            Open();
            WorkersPage.List(Member, this);
        }

        Tick();
    }

    public override void Tick()
    {
        if (_stage == Stage.Ended)
        {
            return;
        }

        var obstacle = _stage == Stage.Working ? FindObstacle() : null;
        Compete(_stage == Stage.Working && obstacle is null && _reader.Keys is not null);

        if (_stage == Stage.Working)
        {
            _reader.Step();
            _balancer?.Step();
            Effects.WakeAt(Math.Min(_reader.DueAt, _balancer?.DueAt ?? long.MaxValue));
        }

        foreach (var group in _groups)
        {
            if (Now.Ticks >= group.DueAt)
            {
                group.Step(_balancer!.Place);
            }

            Effects.WakeAt(group.DueAt);
        }

        var trouble = _stage == Stage.Working ? _hints.Follow(obstacle, _reader, _groups) : null;
        _report = WorkerReport.Of(_world.Setup.Name, _reader, _groups, trouble);
        _world.Metrics.Running = _report.Running;
        EndIfDone();
    }

    /// <summary>A process that exits does not wait for its workers, because one of them may have called for the exit.</summary>
    public override void Finish(Ending ending)
    {
        if (ending == Ending.Stop)
        {
            Stop();
        }
    }

    public override void Stop()
    {
        if (_stage < Stage.Stopping)
        {
            _stage = Stage.Stopping;
            _reader.Cancel();
            _hints.Clear();
        }

        Tick();
    }

    private void Open()
    {
        if (Member.Options is not { Streams: true })
        {
            _refusal = "They need leases, and so TCP. Turn the setting Streams on";
            return;
        }

        try
        {
            _groups = [.. Enumerable.Range(0, KeyList.Groups).Select(Open)];
            _balancer = new GroupBalancer(_world, _groups);
        }
        catch (Exception exception) when (exception is SwimMessageException or ObjectDisposedException)
        {
            _refusal = exception.Message;
        }
    }

    private KeyGroup Open(int group)
    {
        var setup = _world.Setup;
        var lease = MemberLeases.Of(Member).Open(setup.Options.LeaseSettingsOf(group), setup.Clock);
        lease.Founded += founding => Effects.Post(() => Founded(founding));
        return new KeyGroup(_world, lease, changed => Effects.Post(() => StepSoon(changed)));
    }

    /// <summary>R22.10: a member that the others cannot see as a candidate must not hold a lease.</summary>
    private string? FindObstacle()
    {
        var snapshot = View.Snapshot!;
        var offer = snapshot.GetMetadata(snapshot.Identity).Offer;
        var isAnnounced = offer.Subscriptions.ContainsKey(LeaseKeeper.TopicName);
        return _refusal ?? View.Misconfiguration ?? (isAnnounced ? null : View.OfferRefusal?.Reason);
    }

    private void Compete(bool competes)
    {
        foreach (var group in competes == _isCompeting ? [] : _groups)
        {
            (competes ? group.Lease.AddJob : (Action)group.Lease.RemoveJob)();
            group.DueAt = 0;
        }

        _isCompeting = competes;
    }

    private void TakeKeys()
    {
        foreach (var (index, group) in _groups.Index())
        {
            if (!ReferenceEquals(group.Keys, Keys[index]))
            {
                (group.Keys, group.DueAt) = (Keys[index], 0);
            }
        }

        TickSoon();
    }

    private void StepSoon(KeyGroup group)
    {
        group.DueAt = 0;
        TickSoon();
    }

    /// <summary>The changes of a burst share one tick. It does not use the timer, which ends with the member while workers may not.</summary>
    private void TickSoon()
    {
        if (!_isTickPosted)
        {
            _isTickPosted = true;
            Effects.Post(() =>
            {
                _isTickPosted = false;
                Tick();
            });
        }
    }

    /// <summary>A member that has stopped releases nothing, so only the workers are waited for then.</summary>
    private void EndIfDone()
    {
        if (!HasUnfinishedWork || _report.Running > 0)
        {
            return;
        }

        if (View.Phase == MemberPhase.Stopped || !_groups.Any(group => group.Lease.IsReleasing))
        {
            Conclude();
        }
        else if (_stage == Stage.Stopping)
        {
            _stage = Stage.Releasing;
            Effects.When(Task.Delay(Lease.MaxReleaseTime, Member.StopClock), _ => Conclude());
        }
    }

    private void Conclude()
    {
        if (_stage != Stage.Ended)
        {
            _stage = Stage.Ended;
            Array.ForEach(_groups, group => group.Lease.Close());
            _world.Metrics.Stop();
        }
    }

    /// <summary>All groups continue at about the same time, and one entry says enough.</summary>
    private void Founded(Founding<NodeIdentity> founding)
    {
        if (!founding.Grounds.IsNoVoters && Now.Ticks - _foundedAt >= TimeSpan.TicksPerMinute)
        {
            _foundedAt = Now.Ticks;
            WorkerLog.ContinuesAlone(_world.Logger, _world.Setup.Name, founding.First.Members.Length);
        }
    }
}
