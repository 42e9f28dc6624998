namespace Swim.Host;

/// <summary>
/// All that a node does, without its sockets: an instance, its timers, its envelopes and its features. Bytes, time and requests are
/// arguments; what needs the world is an effect. One caller drives it at a time: the loop of a node, or a simulation.
/// </summary>
internal sealed partial class HostedMember
{
    private readonly IMemberEffects _effects;
    private readonly TimerQueue _timers = new();
    private readonly HostHealth _health;
    private readonly LatenessLog _lateness;
    private Feature[] _features = [];
    private int _saving;

    public HostedMember(
        SwimNodeOptions options,
        IReadOnlyList<SwimKey> keys,
        SwimInstance<NodeIdentity> instance,
        MemberClock clock,
        NodeTelemetry telemetry,
        IMemberEffects effects,
        SeedAddress[] seeds
    )
    {
        (Options, Instance, Clock, Telemetry, _effects) = (options, instance, clock, telemetry, effects);
        string[] names = [options.ClusterName, .. options.AcceptedClusterNames];
        var credentials = new Credentials(names, KeyState.Configured(keys), options.Encryption);
        Guard = new PacketGuard(credentials, options.Config.MaxPacketSize, this, clock)
        {
            IsOff = options.WireProtocol?.IsFoca == true,
        };
        var log = options.Logger as NamingLog ?? new NamingLog(options.CreateLogger());
        log.Names = () => Names;
        Logger = log;
        (Repeats, _lateness) = (new(Logger, clock), new(this));
        Policy = new Policy(options);
        Metadata = new OwnMetadata(this);
        Seeds = new SeedStates(this, seeds);
        var mayWait = Policy.WaitsForSeeds;

        // A member whose only seed is its own address waits too, because the members that have joined an earlier process may still run.
        var admission = (Seeds.HasSources, options.Seeds.Count > 0 && mayWait) switch
        {
            (false, false) => Admission.Admitted,
            _ => mayWait ? Admission.Waiting : Admission.Assumed,
        };
        var life = Host.Life.AtStart(Seeds.HasSources && mayWait, options.Config.Syncs, admission);
        Life = new MemberLife(instance, life, TellLife);
        Writes = new OwnWrites(this);
        Runtime = new Route(this);
        _health = new HostHealth(options.Config);
        Networks = new NetworkSet(options.AllowedNetworks);
        instance.Screen = Networks.IsLimited ? this : null;
    }

    public SwimNodeOptions Options { get; }
    public Policy Policy { get; }
    public SwimInstance<NodeIdentity> Instance { get; }
    public ISwimRuntime<NodeIdentity> Runtime { get; }
    public MemberClock Clock { get; }
    public NodeTelemetry Telemetry { get; }
    public NamingLog Logger { get; }

    public RepeatedLog Repeats { get; }
    public PacketGuard Guard { get; }
    public OwnMetadata Metadata { get; }
    public OwnWrites Writes { get; }
    public MemberLife Life { get; }
    public SeedStates Seeds { get; }

    /// <summary>R17.11: the time of <see cref="Clock"/> since which the member has been ready, or <see cref="long.MaxValue"/> if it is not ready.</summary>
    public long ReadySince { get; private set; } = long.MaxValue;

    public bool IsStopped => Life.Now.Stage == LifeStage.Stopped;

    public NodeIdentity Identity => Instance.Identity;

    public SwimSnapshot<NodeIdentity> Snapshot => Instance.Snapshot;

    /// <summary>The names of the members that are known now. Any thread may read it.</summary>
    public KnownNames Names => new(Snapshot, Options.Name);

    public bool IsDefunct => Instance.ConnectionState == ConnectionState.Defunct;

    /// <summary>Whether errands are under way that outlast the stop.</summary>
    public bool IsSaving => _saving > 0;

    /// <summary>Whether timers are so late that the answers which would stop them may wait unread.</summary>
    public bool AreTimersLate => _health.IsLate(Clock.Now, _timers.Earliest);

    /// <summary>When to call <see cref="Tick"/>. Any call may change it.</summary>
    public long DueAt()
    {
        var earliest = Math.Min(_timers.Earliest, Guard.StaleAt);

        foreach (var feature in _features)
        {
            earliest = Math.Min(earliest, feature.DueAt);
        }

        return earliest;
    }

    /// <summary>The first call. The features are told everything in this order.</summary>
    public void Start(IEnumerable<Feature?> features)
    {
        _features =
        [
            new MembershipLog(this),
            // The watch among the paths precedes the judge, so that an examination begins in the same tick.
            .. Paths.Features,
            Judge.Table,
            Judge.Ports,
            Judge,
            Referrals,
            new NewsRelay(this),
            .. features.OfType<Feature>(),
            Repeats,
            _lateness,
        ];
        Telemetry.Probed = probe =>
        {
            foreach (var feature in _features)
            {
                feature.Probed(probe);
            }
        };
        Instance.Watch(Telemetry);
        Array.ForEach(_features, feature => feature.Start());
        Metadata.Begin();
    }

    /// <summary>Runs an operation of the user, or the end of an errand.</summary>
    public void Request(Moment now, Action operation)
    {
        SetTime(now);
        operation();
    }

    /// <summary>R14.4: tells the instance when this process begins to run late, and when that is over.</summary>
    public void ObserveHealth(Moment now, long wokenAt, TimeSpan collected, TimeSpan compiled)
    {
        SetTime(now);
        var wasImpaired = _health.Impairment is not null;

        if (!_health.Look(now.Ticks, _timers.Earliest, wokenAt, collected, Telemetry.QueueDrops, compiled))
        {
            return;
        }

        _lateness.Changed(_health);

        if (_health.Impairment is { } sign)
        {
            // Another sign has only replaced that of compilation.
            if (wasImpaired)
            {
                return;
            }

            Telemetry.Impaired(sign);
        }

        Instance.ObserveHealth(_health.Impairment is null, Runtime);
    }

    /// <summary>Does what is due.</summary>
    /// <param name="now">Timers that come due after it wait for the next call, and so for the packets that may stop them.</param>
    /// <param name="later">Tells the time after each timer: a slow one must not shorten the waits that the next ones begin.</param>
    public void Tick(Moment now, Func<Moment> later)
    {
        SetTime(now);
        Guard.DropStale();

        while (_timers.TryTakeDue(now.Ticks, out var timer, out var due))
        {
            Telemetry.Late(Clock.GetElapsedTime(due));

            // Timers ask Down members whether they are back (R8.4, R15.2).
            var needsStreams = CanDoWithoutDatagrams && Paths.HearsNoDatagrams;
            var error = Instance.HandleTimer(timer, needsStreams ? new Route(this, Announces.Both) : Runtime);

            if (error == SwimError.DataTooBig)
            {
                Log.DoubtfulSetting(
                    Logger,
                    "A custom broadcast fits no packet to any member, because their addresses are longer than this member's. Make your longest broadcasts 24 bytes shorter."
                );
            }
            else if (error != SwimError.None)
            {
                Telemetry.TimerFault(error);
                Log.TimerFault(Repeats, error);
            }

            SetTime(later());
        }

        foreach (var feature in _features)
        {
            if (feature.DueAt <= now.Ticks || feature.IsPolled)
            {
                feature.DueAt = MemberClock.Never;
                feature.Tick();
            }
        }
    }

    /// <summary>After it only the ends of errands may come, while it <see cref="IsSaving"/>.</summary>
    public void Stop()
    {
        Life.Become(LifeStage.Stopped);
        Array.ForEach(_features, feature => feature.Stop());
        Guard.Dispose();
    }

    /// <summary>R6.3: takes part again. It fetches the items again, because it has missed writes and leaves meanwhile.</summary>
    public void Rejoin()
    {
        Instance.ReuseDownIdentity(Runtime);
        Life.Become(
            Snapshot.Members.Count == 0 ? LifeStage.Alone
            : Options.Config.Syncs ? LifeStage.Fetching
            : LifeStage.Ready
        );

        // The traits may have changed while the member could publish nothing.
        Metadata.SayTraits();
        Notice(new Finding.Returned());
    }

    /// <summary>Tells all features.</summary>
    public void Notice(Finding finding) => Array.ForEach(_features, feature => feature.Noticed(finding));

    /// <summary>Has an errand run. It ends in a later call, with its result or else with its exception.</summary>
    public void Begin<T>(Errand<T> errand, Action<T?, Exception?> ended)
    {
        _saving += errand.OutlastsStop ? 1 : 0;
        _effects.Begin(errand, End);

        void End(object? result)
        {
            _saving -= errand.OutlastsStop ? 1 : 0;

            if (!IsStopped || errand.OutlastsStop)
            {
                ended(result is T value ? value : default, result as Exception);
            }
        }
    }

    /// <summary>Whether an active member has this address.</summary>
    public bool IsActive(NodeIdentity address) =>
        Snapshot.TryGetMember(address, out var record) && record.IsActive;

    /// <summary>R6.2: continues under another identity, and asks the seeds again.</summary>
    public void Move(NodeIdentity identity, string reason)
    {
        Log.Moved(Logger, Identity, identity, reason);
        Instance.AssumeIdentity(identity, Runtime);
        Notice(new Finding.Returned());
    }

    /// <summary>After a jump of either clock this may be a copy of the process, resumed from a snapshot of its memory (R18.2).</summary>
    private void SetTime(Moment now)
    {
        var stoodStill = now.Ticks - Math.Max(Clock.Now, _timers.Earliest) > SendingSession.Freshness.Ticks;

        if (Clock.Set(now) || stoodStill)
        {
            Guard.RenewSessions();
            Notice(new Finding.ClockJumped());
        }
    }

    private void TellLife(Life before, Life after)
    {
        if (after.Stage != before.Stage)
        {
            ReadySince = after.Stage == LifeStage.Ready ? Clock.Now : long.MaxValue;
        }

        Array.ForEach(_features, feature => feature.LifeChanged(before, after));
    }

    private void Tell(in SwimEvent<NodeIdentity> occurred)
    {
        Telemetry.Occurred(occurred);
        Life.Follow(occurred.Kind);
        var snapshot = Snapshot;

        foreach (var feature in _features)
        {
            feature.Occurred(occurred, snapshot);
        }
    }

    /// <summary>Tells all features of a new item.</summary>
    public void Deliver(SharedItem<NodeIdentity> item)
    {
        // R17.1: the records stay as they are, but what a member says of itself changed.
        if (item.Kind == SharedItemKind.Metadata)
        {
            var record = Snapshot.TryGetMember(item.Owner, out var known)
                ? known
                : new MemberRecord<NodeIdentity>(item.Owner, Snapshot.Incarnation, MemberStatus.Alive, null);
            Tell(new(SwimEventKind.MetadataChanged, ChangeCause.Gossip, true, true, in record, in record));
        }

        foreach (var feature in _features)
        {
            feature.Delivered(item);
        }
    }
}
