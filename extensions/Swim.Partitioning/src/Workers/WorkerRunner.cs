using Swim.Core.Leases;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// R22.14: runs one kind of keyed workers at one member. The keys are divided into a fixed number of groups, and each group has a lease. So a key that comes or
/// goes needs no election, and leaves no state behind.
/// </summary>
internal sealed class WorkerRunner : LeasedExtension
{
    private readonly WorkerWorld _world;
    private readonly KeyReader _reader;
    private readonly WorkerHints _hints;
    private readonly ShareLog _shareLog;
    private volatile KeyGroup[] _groups = [];
    private volatile WorkerReport _report;
    private GroupBalancer? _balancer;
    private GroupHandOvers? _handOvers;
    private ReaderLease? _readers;
    private string? _refusal;
    private bool _isOpen;
    private bool _isTickPosted;
    private AwakeTime _foundedAt = AwakeTime.LongAgo;

    private WorkerRunner(IExtensionEffects effects, WorkerSetup setup)
        : base(effects)
    {
        var logger = Member.CreateLogger(setup.Logger);
        _world = new WorkerWorld(effects, setup, logger, new WorkerMetrics(Member.Meter, setup.Name));
        _reader = new KeyReader(effects, setup, logger, AssignKeys);
        _hints = new WorkerHints(Member, setup);
        _shareLog = new ShareLog(_world);
        _report = WorkerReport.Of(setup.PageName, _reader, [], trouble: null);
    }

    /// <summary>The latest report for the dashboard. Any thread may read the report and the keys.</summary>
    public WorkerReport Report => _report;

    public KeyList Keys => _reader.Keys ?? KeyList.Empty;

    /// <summary>A worker that does not end is waited for as long as the host waits for its services.</summary>
    public override TimeSpan? FinishTime => Timeout.InfiniteTimeSpan;

    public override string PartName => $"workers {_world.Setup.Name}";

    protected override bool IsBusy => _report.Running > 0;

    protected override bool IsReleasing => Leases.Any(lease => lease.IsReleasing);

    private IEnumerable<Lease> Leases =>
        _readers is null ? [] : _groups.Select(group => group.Lease).Append(_readers.Lease);

    /// <summary>Runs the workers until their member stops.</summary>
    public static ExtensionDriver<WorkerRunner> Attach(IMemberContext member, WorkerSetup setup)
    {
        member.TestHost?.NeedTime();
        return member.Attach(effects => new WorkerRunner(effects, setup), clock: setup.Clock);
    }

    /// <summary>Runs the workers of a class until their member stops, under the leases that the class needs.</summary>
    public static void AttachClass(IMemberContext member, WorkerSetup setup, Type type) =>
        LeaseChoice.Run(
            member,
            new ClassWork(type, new LeaseId(setup.Options.Family, 0), setup.Options.Filter, setup.Logger),
            lease => Attach(member, setup with { Lease = lease })
        );

    /// <summary>The member that holds the lease of a key; null if none is known. Any thread may call it.</summary>
    public NodeIdentity? HolderOf(string key) =>
        _groups.ElementAtOrDefault(KeyList.GroupOf(key))?.Lease is { IsHeld: true } lease
            ? lease.LastHolder
            : null;

    /// <summary>Whether the worker of a key has returned at this member. Any thread may call it.</summary>
    public bool HasFinished(string key) =>
        _groups.ElementAtOrDefault(KeyList.GroupOf(key))?.Workers.Finished.Contains(key) == true;

    public override void Changed(IReadOnlyCollection<NodeIdentity> members)
    {
        if (!_isOpen && Stage == StopStage.NotStopping)
        {
            _isOpen = true;
            Open();
            WorkersPage.List(Member, this);
        }

        Tick();
    }

    public override void Tick()
    {
        if (Stage == StopStage.Ended)
        {
            return;
        }

        var isWorking = _isOpen && Stage == StopStage.NotStopping;
        var obstacle = isWorking ? FindObstacle() : null;
        var mayWork = isWorking && obstacle is null;
        _readers?.Step(_reader, mayWork);
        Compete(mayWork && _reader.Keys is not null && _readers?.StandsBack == false);

        if (isWorking)
        {
            _reader.Step();
            _balancer?.Step();
            Effects.WakeAt(AwakeTime.Min(_reader.DueAt, _balancer?.DueAt ?? AwakeTime.Never));
        }

        foreach (var group in _groups)
        {
            if (Effects.AwakeNow >= group.DueAt)
            {
                group.Step(_balancer!.Place);
                _handOvers?.AfterStep(group);
            }

            Effects.WakeAt(group.DueAt);
        }

        var trouble = isWorking
            ? _hints.Update(View, obstacle, _reader, _groups, TimeSpan.FromTicks(Effects.AwakeNow.Ticks))
            : null;
        _report = WorkerReport.Of(_world.Setup.PageName, _reader, _groups, trouble);
        _world.Metrics.Running = _report.Running;

        if (isWorking)
        {
            _shareLog.Update(_report);
            Effects.WakeAt(_hints.DueAt is { } dueAt ? new AwakeTime(dueAt.Ticks) : AwakeTime.Never);
        }

        EndIfDone();
    }

    /// <summary>
    /// R22.7: logs the workers that still run when the member cannot wait any longer. Their leases are not released, but end with the member.
    /// </summary>
    public override void RanOutOfTime()
    {
        var keys = _groups.SelectMany(group => group.Workers.RunningKeys).ToList();

        if (keys.Count > 0)
        {
            WorkerLog.OutliveMember(_world.Logger, keys.Count, _world.Setup.Name, KeyList.Describe(keys));
        }
    }

    protected override void Withdraw()
    {
        _reader.Cancel();
        _hints.Clear();
        Tick();
    }

    protected override void Close()
    {
        Leases.ToList().ForEach(lease => lease.Close());
        _world.Metrics.Stop();
        WorkersPage.Of(Member).Remove(this);
    }

    private void Open()
    {
        if (!View.HasChannels)
        {
            _refusal = "They need leases, and so messages, which the wire protocol of foca does not carry";
            return;
        }

        try
        {
            _groups = [.. Enumerable.Range(0, KeyList.Groups).Select(Open)];
            _balancer = new GroupBalancer(_world, _groups);
            var handsOver = _world.Setup.Options.HandOverAfterFailures is not null;
            _handOvers = handsOver ? new GroupHandOvers(_world, _groups, _balancer) : null;
            var readers = OpenLease(KeyList.Groups);
            readers.Changed += _ => Effects.Post(TickSoon);
            _readers = new ReaderLease(_world, readers, _groups);
        }
        catch (Exception exception) when (exception is SwimMessageException or ObjectDisposedException)
        {
            _refusal = exception.Message;
        }
    }

    private Lease OpenLease(int number) =>
        MemberLeases
            .Of(Member)
            .Open(_world.Setup.Options.LeaseSettingsOf(number, _world.Setup.Lease), _world.Setup.Clock);

    private KeyGroup Open(int group)
    {
        var lease = OpenLease(group);
        lease.Founded += founding => Effects.Post(() => Founded(founding));
        return new KeyGroup(_world, lease, changed => Effects.Post(() => StepSoon(changed)));
    }

    /// <summary>
    /// R22.10: returns why this member cannot run workers, or null. A member that the others cannot see as a candidate must not hold a lease.
    /// </summary>
    private string? FindObstacle()
    {
        var snapshot = View.Snapshot!;
        var offer = snapshot.GetMetadata(snapshot.Identity).Offer;
        var isAnnounced = offer.Subscriptions.ContainsKey(LeaseKeeper.TopicName);
        var waiting = View.Permit.MayServe ? null : View.Permit.Obstacle;
        return _refusal
            ?? View.Permit.Misconfiguration
            ?? waiting
            ?? (isAnnounced ? null : View.OfferRefusal);
    }

    private void Compete(bool competes)
    {
        foreach (var group in _groups)
        {
            group.Compete(competes && _handOvers?.StandsBackFrom(group) != true);
        }
    }

    private void AssignKeys()
    {
        foreach (var (index, group) in _groups.Index())
        {
            if (!ReferenceEquals(group.Keys, Keys[index]))
            {
                (group.Keys, group.DueAt) = (Keys[index], default);
            }
        }

        TickSoon();
    }

    private void StepSoon(KeyGroup group)
    {
        group.DueAt = default;
        TickSoon();
    }

    /// <summary>Schedules one tick for a burst of changes. The timer is not used, because it ends with the member while workers may still run.</summary>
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

    /// <summary>Logs that the workers continue without a majority, at most once a minute, because all groups do that at about the same time.</summary>
    private void Founded(Founding<NodeIdentity> founding)
    {
        if (!founding.Grounds.IsNoVoters && Effects.AwakeNow - _foundedAt >= TimeSpan.TicksPerMinute)
        {
            _foundedAt = Effects.AwakeNow;
            WorkerLog.ContinuesAlone(_world.Logger, _world.Setup.Name, founding.First.Members.Length);
        }
    }
}
