namespace Swim.FaultSimulation;

/// <summary>
/// A simulated process, in place of a node's sockets and loop. It calls one member, carries out the member's effects, and keeps the member's events.
/// </summary>
internal sealed class VirtualProcess : Feature, IMemberEffects, IStoppingHost
{
    private readonly VirtualCluster _cluster;
    private readonly VirtualMachine _machine;
    private readonly VirtualMessenger _messages;
    private readonly long _startedAt;
    private readonly string _name;
    private readonly MemberStop _stop;
    private long _pausedUntil;
    private TimeSpan _compiled;
    private long _tickAt = MemberClock.Never;
    private bool _isKilled;
    private bool _isAway;

    public VirtualProcess(VirtualCluster cluster, VirtualMachine machine)
    {
        (_cluster, _machine, _startedAt) = (cluster, machine, cluster.Ticks);
        _name = machine.Process is null ? $"{machine.Number}" : $"{machine.Number} of {StartedAt:0.0} s";
        Transport = new VirtualTransport(cluster, this);
        Log = new() { LeastLevel = cluster.KeepsHistory ? LogLevel.Trace : LogLevel.Critical };
        var options = machine.Options with
        {
            BindEndPoint = machine.Addresses is null
                ? machine.EndPoint
                : new(IPAddress.Any, machine.EndPoint.Port),
            ListAddresses = _ => machine.Addresses!,
            KeyProvider = machine.KeyFile is null ? null : machine,
            LoggerFactory = Log,
            MeterFactory = new UnheardMeter(),
            TimeProvider = Scheduler = new VirtualScheduler(cluster, this),
            RandomSeed = (ulong)cluster.Random.NextInt64(),
        };
        var setup = MemberSetup.Of(options, Scheduler);
        Context = new MemberContext(setup) { TagEditing = EditTags };
        _messages = new VirtualMessenger(cluster, machine, this);
        Killed += () => _messages.Sockets.ToList().ForEach(socket => socket.Abandon());
        Killed += Transport.EndWatches;
        Log.OnLog = cluster.FailIfCritical;
        machine.AttachExtensions(this);
        var clock = new MemberClock(Now.TimeOfDay);
        var world = new Surroundings(
            this,
            clock,
            new NodeTelemetry(null, null, clock),
            machine.EndPoint,
            MachineAddresses.Choose(options).Advertised,
            machine.KeyFile ?? options.Keys,
            machine is { KeyFile: not null, IsDiskFull: false },
            machine.MembersLines is { } lines ? MembersFile.Parse(lines) : null,
            about => new RecordingWriter<NodeIdentity>(Recording, NodeIdentityCodec.Instance, about, null),
            this,
            Published.Add,
            Context.Messenger.Driver.Post,
            Context.Checks,
            Context.StopClock
        );
        Parts = new AssembledMember(options, world, Create);
        Member.CarriesSegment = segment => _cluster.CarriesSegment(machine, segment);
        _stop = Context.Attach(new(Parts, Post, Context.SharedQueue), _messages.Connect, CloseAsync);
        Context.Start(cluster: null);
        Application = machine.Application?.StartAt(machine, this);
        Call(_ => { });

        SwimInstance<NodeIdentity> Create(
            NodeIdentity identity,
            WireProtocol<NodeIdentity> wire,
            ulong random
        )
        {
            var instance = new SwimInstance<NodeIdentity>(identity, options.Config, wire, random);

            if (cluster.ChecksSteps)
            {
                instance.Observe(new StepChecks<NodeIdentity>(Assert.Fail));
            }

            if (cluster.Room is { } room)
            {
                instance.LimitRoom(room);
            }

            return instance;
        }
    }

    public VirtualCluster Cluster => _cluster;
    public VirtualMachine Machine => _machine;
    public AssembledMember Parts { get; }
    public VirtualTransport Transport { get; }

    /// <summary>What <see cref="VirtualMachine.Application"/> runs in this process.</summary>
    public object? Application { get; }

    public VirtualScheduler Scheduler { get; }

    /// <summary>The context of the messenger and the extensions, which use the same drivers as in production.</summary>
    public MemberContext Context { get; }

    /// <summary>The messenger of the process. Reading this property counts as the first use of messages.</summary>
    public VirtualMessenger Messages
    {
        get
        {
            Context.Messenger.Activate();
            return _messages;
        }
    }

    public TestLog Log { get; }
    public MemoryStream Recording { get; } = new();
    public List<SwimEvent<NodeIdentity>> Events { get; } = [];
    public List<ClusterEvent> Published { get; } = [];
    public List<SharedItem<NodeIdentity>> Items { get; } = [];
    public List<Errand> Errands { get; } = [];
    public List<StreamPurpose> Frames { get; } = [];
    public long FrameBytes { get; private set; }

    /// <summary>Sees the source of each datagram, and why it was refused.</summary>
    public Action<NodeIdentity, SwimError>? Opened { get; set; }
    public Action<SwimEvent<NodeIdentity>>? Told { get; set; }

    public bool IsRunning => !_isKilled && !Member.IsStopped;

    /// <summary>While true, the process has no free file descriptor, so it can open no socket and no file.</summary>
    public bool LacksDescriptors { get; set; }

    /// <summary>When this process has last needed a new connection to another member. Repeated dials and trials do not count.</summary>
    public Dictionary<NodeIdentity, double> NeededConnectionAt { get; } = [];

    public double StartedAt => TimeSpan.FromTicks(_startedAt).TotalSeconds;

    /// <summary>When its host began to stop; null if it has not.</summary>
    public double? StoppingSince { get; private set; }

    public double? EndedAt { get; private set; }
    public bool HasEndedInOrder { get; private set; }
    public bool IsStopping => StoppingSince is not null;
    public bool IsPaused => _cluster.Ticks < _pausedUntil;

    /// <summary>Whether the application's code can call its member now. That includes the last requests of a host that stops.</summary>
    public bool IsAvailable => IsRunning && !IsPaused && Context.View.Phase != MemberPhase.Stopped;

    public bool IsServing => IsAvailable && !IsStopping && !_isAway;

    /// <summary>Whether its health check would pass.</summary>
    public bool IsReady => IsServing && IsHealthy;

    /// <summary>Whether the health check would say Healthy, as far as the life of the member decides that.</summary>
    public bool IsHealthy => Member.Life.Now is { CanServe: true, Admission: not Admission.Assumed };
    public bool CanWriteFiles => !_machine.IsDiskFull && !LacksDescriptors;
    public NodeIdentity Identity => Member.Instance.Identity;
    public HostedMember Member => Parts.Member;

    public Moment Now =>
        new(_cluster.Ticks - _startedAt, Midnight.AddTicks(_cluster.Ticks) + _machine.ClockError);

    public long PausedUntil => _pausedUntil;

    /// <summary>Raised for each shared item that is new here.</summary>
    public event Action<SharedItem<NodeIdentity>>? Received;

    /// <summary>Raised when the process is killed, and the system closes its sockets.</summary>
    public event Action? Killed;

    /// <summary>Raised for each event, with what a reader of <c>WatchAsync</c> gets.</summary>
    public event Action<WatchedEvent>? Watched;

    /// <summary>Raised when a probe has ended, with or without an answer.</summary>
    public event Action<SwimProbe>? ProbeEnded;

    /// <summary>Raised when the member begins a check of a TCP port.</summary>
    public event Action<IPEndPoint>? TcpChecked;

    public void Kill()
    {
        if (!_isKilled)
        {
            _isKilled = true;
            EndedAt = _cluster.Seconds;
            Killed?.Invoke();
        }
    }

    /// <summary>Kills the process after a NAT or a firewall has forgotten its idle connections, so that no watcher sees them end.</summary>
    public void KillUnwatched()
    {
        Killed -= Transport.EndWatches;
        Kill();
    }

    /// <summary>
    /// Stops as a host does: the extensions finish, the member leaves, the last requests take the given seconds, and the member says farewell.
    /// </summary>
    public void Stop(double finishSeconds = 0)
    {
        // The stop of a host runs on the thread pool.
        StoppingSince ??= _cluster.Seconds;
        Scheduler.IsPoolStarved = false;
        Call(now => _ = StopAsync(finishSeconds));
    }

    /// <summary>Ends as a node that is disposed: the member leaves first, and its extensions have only a part of the time for leaving.</summary>
    public void DisposeNode() => Call(now => _ = _stop.DisposeAsync(CancellationToken.None));

    /// <summary>Leaves as by <c>LeaveAsync</c>, and keeps running.</summary>
    public void Leave()
    {
        _isAway = true;
        Post(_stop.Leave);
    }

    public void Rejoin() =>
        Post(() =>
        {
            Member.Rejoin();
            _isAway = false;
        });

    public void Pause(double seconds) => _pausedUntil = _cluster.Ticks + TicksOf(seconds);

    /// <summary>Pauses the process, and counts that time as a wait of its loop for the JIT compiler.</summary>
    public void Compile(double seconds)
    {
        Pause(seconds);
        _compiled += TimeSpan.FromSeconds(seconds);
    }

    public void Call(Action<Moment> call)
    {
        if (IsPaused)
        {
            _cluster.At(_pausedUntil, () => Call(call));
        }
        else if (IsRunning)
        {
            Member.ObserveHealth(Now, MemberClock.Never, TimeSpan.Zero, _compiled);
            call(Now);

            if (Member.DueAt() is var dueAt && dueAt < _tickAt)
            {
                _tickAt = dueAt;
                _cluster.At(_startedAt + dueAt, () => Ring(dueAt));
            }
        }
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        Keep(Events, occurred);
        Told?.Invoke(occurred);
        Watched?.Invoke(new WatchedEvent(occurred, snapshot));
    }

    public override void Delivered(SharedItem<NodeIdentity> item)
    {
        Keep(Items, item);
        Received?.Invoke(item);
    }

    public override void Probed(in SwimProbe probe) => ProbeEnded?.Invoke(probe);

    public override void Arrived(NodeIdentity source, SwimError refusal) => Opened?.Invoke(source, refusal);

    public bool SendDatagram(NodeIdentity to, ReadOnlySpan<byte> data, bool isNewFlow = false) =>
        Transport.SendDatagram(to, data.ToArray(), isNewFlow);

    public StreamConnection? SendFrame(
        NodeIdentity to,
        ReadOnlySpan<byte> data,
        StreamConnection? over,
        StreamPurpose purpose
    )
    {
        Keep(Frames, purpose);
        FrameBytes += data.Length;
        return Transport.SendFrame(to, data.ToArray(), over, purpose);
    }

    public void Close(StreamConnection connection) => Transport.Close(connection);

    public Task DrainAsync(CancellationToken limit) => Task.CompletedTask;

    public Task WithdrawAsync() => Task.CompletedTask;

    public Task EndHandlersAsync(CancellationToken shutdown) => Task.CompletedTask;

    public override string ToString() => _name;

    public void Begin(Errand errand, Action<object?> ended)
    {
        Keep(Errands, errand);

        if (errand is CheckUdpPort check)
        {
            Transport.CheckUdp(check, result => End(() => result));
            return;
        }

        if (errand is CheckTcpPort tcp)
        {
            TcpChecked?.Invoke(tcp.EndPoint);
            Transport.CheckTcp(tcp, end => End(() => end));
            return;
        }

        // A read sees the data at the beginning of the operation, and a write takes effect at the end.
        var read = errand.OutlastsStop && errand is not ReadKeys ? null : Run(errand);
        var seconds = errand switch
        {
            LookUp => _cluster.LookupSeconds,
            AnswerQuery or ReadSeeds => _machine.HandlerSeconds,
            _ => _machine.DiskSeconds,
        };
        _cluster.After(seconds, () => End(() => read ?? Run(errand)));

        void End(Func<object?> result)
        {
            if (Member.IsStopped && !_isKilled)
            {
                Member.Request(Now, () => ended(result()));
            }
            else
            {
                Call(now => Member.Request(now, () => ended(result())));
            }
        }
    }

    private void Keep<T>(List<T> history, T entry)
    {
        if (_cluster.KeepsHistory)
        {
            history.Add(entry);
        }
    }

    private void Post(Action request) => _cluster.After(0, () => Call(now => Member.Request(now, request)));

    private async Task StopAsync(double finishSeconds)
    {
        using var shutdown = new CancellationTokenSource(Leaving.MaxTime, Scheduler);
        await _stop.BeginAsync(this, shutdown.Token).ConfigureAwait(false);
        await Task.Delay(TimeSpan.FromSeconds(finishSeconds), Scheduler).ConfigureAwait(false);
        await _stop.EndAsync(this, shutdown.Token).ConfigureAwait(false);
    }

    private Task CloseAsync(CancellationToken limit)
    {
        // The member is stopped as when a node ends its loop, so that an unfinished handover reports that it was cut short.
        HasEndedInOrder = IsRunning;
        Call(now => Member.Request(now, Member.Stop));
        Kill();
        return Task.CompletedTask;
    }

    private Task EditTags(TagEditor editor)
    {
        var tags = _machine.Options.Tags.ToDictionary();
        editor(tags);
        _machine.Do(() => Member.Metadata.SetTags(tags));
        return Task.CompletedTask;
    }

    private object? Run(Errand errand)
    {
        try
        {
            return errand switch
            {
                SaveKeys or SaveFile or ReadKeys or LookUp when LacksDescriptors => new IOException(
                    "Too many open files"
                ),
                SaveKeys or SaveFile when _machine.IsDiskFull => new IOException("No space left on device"),
                SaveFile save => _machine.MembersLines = save.Lines,
                LookUp name => ResolvedSeed.Of(
                    name.Seed,
                    _cluster.Resolver.Resolve(_machine, name.Seed.Host)
                ),
                _ => Host.Errands.RunAsync(errand, Member.Options, default).GetAwaiter().GetResult(),
            };
        }
        catch (Exception exception)
        {
            return exception;
        }
    }

    /// <summary>Runs a tick of the member. After a pause, the waiting packets come before the timers, as in the loop of a node.</summary>
    private void Ring(long dueAt)
    {
        if (IsPaused)
        {
            _cluster.At(_pausedUntil + 1, () => Ring(dueAt));
        }
        else if (dueAt == _tickAt)
        {
            _tickAt = MemberClock.Never;
            Call(now => Member.Tick(now, () => now));
        }
    }
}
