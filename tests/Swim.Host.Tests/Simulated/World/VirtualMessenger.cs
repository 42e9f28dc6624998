namespace Swim.Host.Tests.Simulated;

/// <summary>Stands for the driver of a messenger and for its user: calls it in virtual time, and reads its subscriptions.</summary>
internal sealed class VirtualMessenger : IMessengerEffects
{
    private readonly VirtualCluster _cluster;
    private readonly Queue<Action<Messenger>> _posted = [];
    private readonly List<(Transmission Transmission, Action Ended)> _followed = [];
    private long _tickAt = MemberClock.Never;
    private ulong _lastCallId;

    public VirtualMessenger(VirtualCluster cluster, VirtualMachine machine, VirtualProcess process)
    {
        _cluster = cluster;
        Machine = machine;
        Process = process;
        Random = new Random(machine.Number);
        Options = machine.Options.Messaging;
        Logic = new Messenger(
            Options,
            this,
            new MessageTelemetry(null, null),
            process.Log,
            process.Now.TimeOfDay
        );
        process.Killed += () => Sockets.ToList().ForEach(socket => socket.Abandon());
        cluster.After(
            0,
            () => process.Call(now => Member.Request(now, process.Parts.MessengerFeed.Activate))
        );
    }

    public VirtualMachine Machine { get; }
    public VirtualProcess Process { get; }
    public MessagingOptions Options { get; }
    public Messenger Logic { get; }
    public Random Random { get; }
    public List<VirtualSocket> Sockets { get; } = [];
    public int Dials { get; private set; }
    public long BytesSent { get; set; }

    /// <summary>Sees each frame that it sends.</summary>
    public Action<byte[]>? Tap { get; set; }

    private HostedMember Member => Process.Parts.Member;

    /// <summary>Calls the messenger now. A process that is paused or has ended does nothing.</summary>
    public void Call(Action<Messenger> call)
    {
        if (!Process.IsRunning || Process.IsPaused)
        {
            return;
        }

        Logic.SetTime(Process.Now);
        call(Logic);

        foreach (var followed in _followed.Where(one => one.Transmission.HasEnded).ToList())
        {
            _followed.Remove(followed);
            Post(_ => followed.Ended());
        }

        if (Logic.DueAt is var dueAt && dueAt < _tickAt)
        {
            _tickAt = dueAt;
            _cluster.At(
                _cluster.Ticks + dueAt - Process.Now.Ticks,
                () => Post(messenger => Ring(messenger, dueAt))
            );
        }
    }

    public T Call<T>(Func<Messenger, T> call)
    {
        Assert.True(Process is { IsRunning: true, IsPaused: false }, "The process cannot be asked now.");
        var result = default(T)!;
        Call(messenger =>
        {
            result = call(messenger);
        });
        return result;
    }

    public void Post(Action<Messenger> action)
    {
        _posted.Enqueue(action);
        _cluster.After(0, RunPosted);
    }

    /// <summary>Calls back when a transmission has ended, at once if it has.</summary>
    public void WhenEnded(Transmission transmission, Action ended)
    {
        if (transmission.HasEnded)
        {
            ended();
        }
        else
        {
            _followed.Add((transmission, ended));
        }
    }

    public IChannelSocket Connect(ChannelConnection connection, NodeIdentity to)
    {
        var socket = new VirtualSocket(_cluster, this) { Connection = connection };
        Sockets.Add(socket);
        Dials++;
        _cluster.After(0, () => socket.Connect(to));
        return socket;
    }

    public void Declare(MemberOffer offer) =>
        _cluster.After(
            0,
            () => Process.Call(now => Member.Request(now, () => Process.Parts.MessengerFeed.Declare(offer)))
        );

    public void Examine(Closure closure) =>
        _cluster.After(
            0,
            () => Process.Call(now => Member.Request(now, () => Process.Parts.EndWatch.Examine(closure)))
        );

    public VirtualSubscription Subscribe(string name, NameOwner? owner = null) =>
        new(this, name, owner ?? NameOwners.Of(name));

    public void AddPublication(string topic) =>
        Assert.Null(Call(messenger => messenger.TryAddPublication(topic)));

    public Transmission Send(MessageTarget to, string name, byte[] payload) =>
        Begin(RecordKind.Sent, to, name, payload, Options.SendTimeout);

    public Transmission Publish(string topic, byte[] payload) =>
        Begin(RecordKind.Published, default, topic, payload, Options.SendTimeout);

    public Transmission Ask(MessageTarget to, string name, byte[] payload, double seconds = 30) =>
        Begin(RecordKind.Call, to, name, payload, TimeSpan.FromSeconds(seconds));

    /// <summary>Leaves, says farewell on the channels within the time for leaving, and ends the process, as disposing a node does.</summary>
    public void Stop()
    {
        if (!Member.Snapshot.HasLeft)
        {
            Machine.Leave();
        }

        var stopped = Call(messenger => messenger.Stop(Machine.Options.LeaveTimeout));
        var deadline = _cluster.Seconds + Machine.Options.LeaveTimeout.TotalSeconds;
        Poll();

        void Poll()
        {
            if (stopped.IsCompleted || _cluster.Seconds >= deadline)
            {
                Call(messenger => messenger.Close());
                Process.Kill();
            }
            else
            {
                _cluster.After(0.01, Poll);
            }
        }
    }

    private Transmission Begin(
        RecordKind kind,
        MessageTarget to,
        string name,
        byte[] payload,
        TimeSpan timeout
    )
    {
        var id = kind == RecordKind.Call ? ++_lastCallId : 0;
        var record = ChannelRecords.Message(kind, id, name, TraceHeaders.None, payload);
        var transmission = new Transmission(kind, to, name, id, record);
        return Call(messenger =>
        {
            messenger.Begin(transmission, timeout);
            return transmission;
        });
    }

    private void RunPosted()
    {
        if (Process.IsPaused)
        {
            _cluster.At(Process.PausedUntil, RunPosted);
        }
        else if (_posted.TryDequeue(out var action))
        {
            Call(action);
        }
    }

    private void Ring(Messenger messenger, long dueAt)
    {
        if (dueAt == _tickAt && !messenger.IsClosed)
        {
            _tickAt = MemberClock.Never;
            messenger.Tick();
        }
    }
}

/// <summary>A subscription whose reader keeps all that it reads.</summary>
internal sealed class VirtualSubscription
{
    private readonly VirtualMessenger _owner;

    public VirtualSubscription(VirtualMessenger owner, string name, NameOwner nameOwner)
    {
        _owner = owner;
        Subscriber = owner.Call(messenger => messenger.Subscribe(name, nameOwner, () => owner.Post(Drain)));
        owner.Post(Drain);
    }

    public Subscriber Subscriber { get; }
    public List<SwimMessage> Read { get; } = [];

    /// <summary>The calls whose callers no longer waited when they had been read.</summary>
    public List<SwimMessage> Aborted { get; } = [];

    /// <summary>Sees each message and mark when it is read, and may reply.</summary>
    public Action<SwimMessage>? Handler { get; set; }

    public bool IsReady => Subscriber.ReadyAt is not null;

    public double UnconfirmedSeconds =>
        _owner.Call(messenger => messenger.UnconfirmedTime(Subscriber)).TotalSeconds;

    public bool IsReading
    {
        get;
        set
        {
            field = value;
            _owner.Post(Drain);
        }
    } = true;

    /// <summary>What it has read: the first byte of each message, and each mark by its kind, as in "1 2 Gap(3) 6 Farewell".</summary>
    public string Story =>
        string.Join(
            ' ',
            Read.Select(message =>
                message.Kind == SwimMessageKind.Gap ? $"Gap({message.Missed})"
                : message.IsMark ? $"{message.Kind}"
                : $"{message.Payload.Span[0]}"
            )
        );

    /// <summary>Reads one message, for a reader that is slow.</summary>
    public void ReadOne() =>
        _owner.Call(messenger => Read.AddRange(messenger.Take(Subscriber) is { } message ? [message] : []));

    public void Dispose() => _owner.Call(messenger => messenger.Unsubscribe(Subscriber));

    private void Drain(Messenger messenger)
    {
        while (IsReading && messenger.Take(Subscriber) is { } message)
        {
            message.Call?.Sender = (call, record) => _owner.Post(later => later.Reply(call, record));
            message.Call?.Aborted = () => Aborted.Add(message);
            Read.Add(message);
            Handler?.Invoke(message);
        }
    }
}
