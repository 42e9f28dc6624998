using Swim.ServiceDiscovery;

namespace Swim.Host.Tests.Simulated;

/// <summary>Stands for the sockets side of a node: calls one member, carries out its effects, and keeps what it tells.</summary>
internal sealed class VirtualProcess : Feature, IMemberEffects
{
    private readonly VirtualCluster _cluster;
    private readonly VirtualMachine _machine;
    private readonly ServiceFollower _follower;
    private readonly VirtualMessenger _messages;
    private readonly long _startedAt;

    // The other end of each connection, and when the last frame arrives there.
    private readonly Dictionary<
        StreamConnection,
        (VirtualProcess Peer, StreamConnection End, long At)
    > _links = [];
    private readonly Dictionary<VirtualProcess, StreamConnection> _opened = [];
    private long _pausedUntil;
    private long _tickAt = MemberClock.Never;
    private bool _isKilled;

    public VirtualProcess(VirtualCluster cluster, VirtualMachine machine)
    {
        (_cluster, _machine, _startedAt) = (cluster, machine, cluster.Ticks);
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
        _follower = new ServiceFollower(Services, Context.CreateLogger(Log));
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
            Joined: () => { },
            Context.Messenger.Driver.Post
        );
        Parts = new AssembledMember(options, world, Create);
        Context.Attach(new RefusingMember(this), _messages.Connect);
        Context.Start(cluster: null);
        Job = machine.Job?.StartAt(machine, this);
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
                instance.Observe(new StepChecks());
            }

            return instance;
        }
    }

    public AssembledMember Parts { get; }
    public VirtualJob.Worker? Job { get; }
    public VirtualScheduler Scheduler { get; }

    /// <summary>The messenger and the extensions, with the drivers that ship.</summary>
    public MemberContext Context { get; }

    /// <summary>Reading it counts as the first use of messages.</summary>
    public VirtualMessenger Messages
    {
        get
        {
            Context.Messenger.Activate();
            return _messages;
        }
    }

    public TestLog Log { get; } = new();
    public MemoryStream Recording { get; } = new();
    public ServiceTable Services { get; } = new();
    public List<SwimEvent<NodeIdentity>> Events { get; } = [];
    public List<ClusterEvent> Published { get; } = [];
    public List<SharedItem<NodeIdentity>> Items { get; } = [];
    public List<Errand> Errands { get; } = [];
    public List<StreamPurpose> Frames { get; } = [];

    /// <summary>Sees the source of each datagram, and why it was refused.</summary>
    public Action<NodeIdentity, SwimError>? Opened { get; set; }
    public Action<SwimEvent<NodeIdentity>>? Told { get; set; }

    public bool IsRunning => !_isKilled && !Member.IsStopped;

    /// <summary>While true, the store of events is full for extensions.</summary>
    public bool AreEventsRefused { get; set; }

    public bool IsStopping { get; private set; }
    public bool IsPaused => _cluster.Ticks < _pausedUntil;

    private HostedMember Member => Parts.Member;

    public Moment Now =>
        new(_cluster.Ticks - _startedAt, Midnight.AddTicks(_cluster.Ticks) + _machine.ClockError);

    public long PausedUntil => _pausedUntil;

    /// <summary>Raised when the process is killed, and the system closes its sockets.</summary>
    public event Action? Killed;

    public void Kill()
    {
        _isKilled = true;
        Killed?.Invoke();
    }

    /// <summary>Ends as a host does: the extensions finish, the member leaves, its last requests take so long, and it says farewell.</summary>
    public void Stop(double finishSeconds = 0)
    {
        // The stop of a host runs on the thread pool.
        IsStopping = true;
        Scheduler.IsPoolStarved = false;
        Call(now => _ = StopAsync(finishSeconds));
    }

    /// <summary>Ends as a node that is disposed: the member leaves first, and its extensions have only a part of the time for leaving.</summary>
    public void DisposeNode() => Call(now => _ = EndAsync());

    public void Pause(double seconds) => _pausedUntil = _cluster.Ticks + TicksOf(seconds);

    public void Call(Action<Moment> call)
    {
        if (IsPaused)
        {
            _cluster.At(_pausedUntil, () => Call(call));
        }
        else if (IsRunning)
        {
            Member.ObserveHealth(Now, MemberClock.Never, TimeSpan.Zero);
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
        Events.Add(occurred);
        Told?.Invoke(occurred);
        _follower.Take(new WatchedEvent(occurred, snapshot));
    }

    public override void Delivered(SharedItem<NodeIdentity> item) => Items.Add(item);

    public override void Arrived(NodeIdentity source, SwimError refusal) => Opened?.Invoke(source, refusal);

    public bool SendDatagram(NodeIdentity to, ReadOnlySpan<byte> data)
    {
        var bytes = data.ToArray();
        Member.Telemetry.Sent(bytes.Length);

        foreach (
            var receiver in MachinesAt(to).Where(other => !_cluster.BlocksDatagrams && !RejectsUdp(other))
        )
        {
            var fate = _cluster.Network.Send(_machine.Number, receiver.Number);

            foreach (var delay in new[] { fate.First, fate.Second }.Take(fate.Copies))
            {
                _cluster.At(_cluster.Ticks + delay, Arrive);
            }

            void Arrive()
            {
                _cluster.Tap?.Invoke(_machine, receiver, bytes);

                if (receiver.IsRunning)
                {
                    receiver.Receive(bytes, _machine);
                }
            }
        }

        return _machine.HasRoute;
    }

    public void SendFrame(
        NodeIdentity to,
        ReadOnlySpan<byte> data,
        StreamConnection? over,
        StreamPurpose purpose
    )
    {
        Frames.Add(purpose);
        var bytes = data.ToArray();
        var receiver = over is null ? MachinesAt(to).FirstOrDefault() : _links[over].Peer._machine;
        var delay = receiver is null
            ? default
            : _cluster.Network.SendOverStream(_machine.Number, receiver.Number, bytes.Length, over is null);

        if (delay.IsValueNone || !_cluster.Network.HasStreams || over is { IsClosed: true })
        {
            _cluster.After(2, () => Call(now => Member.StreamFailed(now, to)));
        }
        else if (
            receiver is not { IsRunning: true, Options.Streams: true, RejectsTcp: false }
            || _machine.RejectsTcp
        )
        {
            var refusal = new Finding.SocketFault(EvidenceKind.OwnConnectionRefused, to);
            _cluster.After(0.001, () => Call(_ => Member.Notice(refusal)));
            _cluster.After(0.001, () => Call(now => Member.StreamFailed(now, to)));
        }
        else
        {
            var (peer, end, at) = _links[over ??= ConnectionTo(receiver.Process)];
            _links[over] = (peer, end, at = Math.Max(at, _cluster.Ticks + delay.Value));
            _cluster.At(at, () => peer.Call(now => peer.Member.ReceiveFrame(now, bytes, end)));
        }
    }

    public void Close(StreamConnection connection)
    {
        connection.Close();
        _links.GetValueOrDefault(connection).End?.Close();
    }

    public void Begin(Errand errand, Action<object?> ended)
    {
        Errands.Add(errand);

        // What is read is that of the beginning; what is written is there at the end.
        var read = errand.OutlastsStop && errand is not ReadKeys ? null : Run(errand);
        var seconds = errand switch
        {
            LookUp => _cluster.LookupSeconds,

            // An open port gives no answer, so that check ends with its timeout.
            CheckPortsClosed { Source: not null } => read is false ? 1 : 0.001,
            AnswerQuery or ReadSeeds => _machine.HandlerSeconds,
            _ => _machine.DiskSeconds,
        };
        _cluster.After(
            seconds,
            () => (Member.IsStopped && !_isKilled ? End : (Action)(() => Call(_ => End())))()
        );

        void End() => Member.Request(Now, () => ended(read ?? Run(errand)));
    }

    private void Post(Action request) => _cluster.After(0, () => Call(now => Member.Request(now, request)));

    private async Task StopAsync(double finishSeconds)
    {
        using var shutdown = new CancellationTokenSource(Leaving.MaxTime, Scheduler);
        await Context.FinishAsync(Ending.Stop, shutdown.Token).ConfigureAwait(false);
        Leave();
        await Task.Delay(TimeSpan.FromSeconds(finishSeconds), Scheduler).ConfigureAwait(false);
        await Context.FinishAsync(Ending.Stop, shutdown.Token).ConfigureAwait(false);
        await EndAsync().ConfigureAwait(false);
    }

    private void Leave()
    {
        if (!Member.Snapshot.HasLeft)
        {
            _machine.Leave();
        }
    }

    private async Task EndAsync()
    {
        Leave();
        using var limit = new CancellationTokenSource(Member.Options.LeaveTimeout, Scheduler);
        await Context.EndAsync(isOrderly: true, limit.Token).ConfigureAwait(false);
        Kill();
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
                SaveKeys or SaveFile when _machine.IsDiskFull => new IOException("No space left on device"),
                SaveFile save => _machine.MembersLines = save.Lines,
                LookUp name => _cluster.Names.GetValueOrDefault(name.Seed.Host)
                    ?? throw new SocketException((int)SocketError.HostNotFound),
                CheckPortsClosed when _machine is { RejectsUdp: true, HasOwnFirewall: true } =>
                    new UnauthorizedAccessException(),
                CheckPortsClosed check => check.EndPoints.All(IsClosed),
                _ => Host.Errands.RunAsync(errand, Member.Options, default).GetAwaiter().GetResult(),
            };
        }
        catch (Exception exception)
        {
            return exception;
        }
    }

    /// <summary>Whether a datagram reaches a machine at which no member runs, and its ICMP error comes back.</summary>
    private bool IsClosed(IPEndPoint port) =>
        !_cluster.BlocksDatagrams
        && MachinesAt(NodeIdentity.Unknown(port)).FirstOrDefault() is { } other
        && (!other.IsRunning || RejectsUdp(other))
        && _cluster.Network.Send(_machine.Number, other.Number).Copies > 0
        && _cluster.Network.Send(other.Number, _machine.Number).Copies > 0;

    private bool RejectsUdp(VirtualMachine other) => _machine.RejectsUdp || other.RejectsUdp;

    /// <summary>After a pause the packets that waited come before the timers, as in the loop of a node.</summary>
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

    public IEnumerable<VirtualMachine> MachinesAt(NodeIdentity address)
    {
        var at = address.EndPoint;
        return _cluster.Machines.Where(other =>
            _machine.HasRoute
            && other.HasRoute
            && (
                at.Equals(other.EndPoint)
                || (other.OwnsAdvertised && at.Equals(other.Options.AdvertiseEndPoint))
            )
        );
    }

    private StreamConnection ConnectionTo(VirtualProcess peer)
    {
        if (_opened.GetValueOrDefault(peer) is not { IsClosed: false })
        {
            StreamConnection own = new(new(), false, default),
                other = new(new(), true, default);
            (_opened[peer], _links[own], peer._links[other]) = (own, (peer, other, 0), (this, own, 0));
        }

        return _opened[peer];
    }

    private sealed class RefusingMember(VirtualProcess process)
        : OwnMember(process.Parts, process.Post, process.Context.SharedThread)
    {
        public override void SendSegment(NodeIdentity to, ChannelSegment segment)
        {
            if (process._cluster.CarriesSegment(process._machine, segment))
            {
                base.SendSegment(to, segment);
            }
        }

        public override Task PublishEventAsync(string name, ReadOnlyMemory<byte> payload) =>
            process.AreEventsRefused
                ? Task.FromException(new SwimException(SwimError.NoRoom, "There is no room."))
                : base.PublishEventAsync(name, payload);
    }
}
