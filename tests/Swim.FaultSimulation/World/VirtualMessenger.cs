namespace Swim.FaultSimulation;

/// <summary>The sockets of a process's messenger, and a user who calls its logic directly and keeps all that it reads.</summary>
internal sealed class VirtualMessenger(VirtualCluster cluster, VirtualMachine machine, VirtualProcess process)
{
    private ulong _lastCallId = 1UL << 32;

    public VirtualMachine Machine => machine;
    public VirtualProcess Process => process;
    public MessagingOptions Options => process.Context.Messaging;
    public Random Random { get; } = new(machine.Number);
    public List<VirtualSocket> Sockets { get; } = [];
    public int Dials { get; private set; }
    public long BytesSent { get; set; }

    /// <summary>Is called with each frame that the messenger sends.</summary>
    public Action<byte[]>? Tap { get; set; }

    /// <summary>Stands between the messenger and its sockets.</summary>
    public ISocketObserver? Observer { get; set; }

    /// <summary>The messenger, for inspecting its state.</summary>
    public Messenger Logic
    {
        get
        {
            using var scope = Driver.Enter();
            return scope.Messenger;
        }
    }

    private MessengerDriver Driver => process.Context.Messenger.Driver;

    /// <summary>Calls the messenger now. A process that is paused or has ended does nothing.</summary>
    public void Call(Action<Messenger> call)
    {
        if (process is { IsRunning: true, IsPaused: false })
        {
            using var scope = Driver.Enter();
            call(scope.Messenger);
        }
    }

    public T Call<T>(Func<Messenger, T> call)
    {
        Assert.True(process is { IsRunning: true, IsPaused: false }, "The process cannot be asked now.");
        using var scope = Driver.Enter();
        return call(scope.Messenger);
    }

    public void Post(Action<Messenger> action) => Driver.Post(action);

    public IChannelSocket Connect(ChannelConnection connection, NodeIdentity to)
    {
        var socket = new VirtualSocket(cluster, this) { Connection = connection };
        Sockets.Add(socket);
        Dials++;

        if (
            connection.Channel is { Dials: { HasFailed: false, HasUsedDatagrams: false } } channel
            && channel.Connection == connection
        )
        {
            Process.NeededConnectionAt[to] = cluster.Seconds;
        }

        cluster.After(0, () => socket.Connect(to));
        return socket;
    }

    public VirtualSubscription Subscribe(string name, NameOwner? owner = null) =>
        new(this, name, owner ?? NameOwners.Of(name));

    public void AddPublication(string topic) =>
        Assert.Null(Call(messenger => messenger.Publications.TryAddPublication(topic)));

    public Transmission Send(MessageTarget to, string name, byte[] payload) =>
        Begin(RecordKind.Sent, to, name, payload, Options.SendTimeout);

    public Transmission Publish(string topic, byte[] payload) =>
        Begin(RecordKind.Published, default, topic, payload, Options.SendTimeout);

    public Transmission Ask(MessageTarget to, string name, byte[] payload, double seconds = 30) =>
        Begin(RecordKind.Call, to, name, payload, TimeSpan.FromSeconds(seconds));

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
            messenger.Transmissions.Begin(transmission, timeout);
            return transmission;
        });
    }
}

/// <summary>A subscription whose reader keeps all that it reads.</summary>
internal sealed class VirtualSubscription
{
    private readonly VirtualMessenger _owner;

    public VirtualSubscription(VirtualMessenger owner, string name, NameOwner nameOwner)
    {
        _owner = owner;
        Subscriber = owner.Call(messenger =>
            messenger.Subscriptions.Subscribe(name, nameOwner, () => owner.Post(Drain))
        );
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
        _owner.Call(messenger => messenger.Subscriptions.UnconfirmedTime(Subscriber)).TotalSeconds;

    public bool IsReading
    {
        get;
        set
        {
            field = value;
            _owner.Post(Drain);
        }
    } = true;

    /// <summary>Describes what the reader has read: the first byte of each message, and each mark by its kind, as in "1 2 Gap(3) 6 Farewell".</summary>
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
        _owner.Call(messenger =>
            Read.AddRange(messenger.Subscriptions.Read(Subscriber) is { } message ? [message] : [])
        );

    public void Dispose() => _owner.Call(messenger => messenger.Subscriptions.Unsubscribe(Subscriber));

    private void Drain(Messenger messenger)
    {
        while (IsReading && messenger.Subscriptions.Read(Subscriber) is { } message)
        {
            message.Call?.Sender = (call, record) => _owner.Post(later => later.Calls.Reply(call, record));
            message.Call?.Aborted = () => Aborted.Add(message);
            Read.Add(message);
            Handler?.Invoke(message);
        }
    }
}
