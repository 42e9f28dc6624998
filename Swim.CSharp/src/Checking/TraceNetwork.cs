namespace Swim;

/// <summary>The running members of a <see cref="RandomTrace{TIdentity}"/>, on one virtual clock and a network that delays and loses packets.</summary>
internal sealed class TraceNetwork<TIdentity>(Random random)
    where TIdentity : IIdentity<TIdentity>
{
    // Of the work that is due at one time, packets come first, and then timers in their own order.
    private readonly PriorityQueue<
        (Member Owner, Func<SwimError> Work),
        (TimeSpan At, bool IsTimer, SwimTimer<TIdentity> Timer, long Serial)
    > _agenda = new();
    private long _lastSerial;

    public TimeSpan Now { get; private set; }

    public List<Member> Members { get; } = [];

    /// <summary>The share of the packets that is lost.</summary>
    public double Loss { get; set; }

    /// <summary>The member whose packets are all lost, if any.</summary>
    public Member? Isolated { get; set; }

    /// <summary>The first fault that a step has shown. Nothing runs after it.</summary>
    public string? Fault { get; private set; }

    public void Add(int address, SwimInstance<TIdentity> instance)
    {
        instance.Observe(new StepChecks<TIdentity>(report => Fail($"A step breaks a rule.\n{report}")));
        Members.Add(new Member(this, address, instance));
    }

    public void Fail(string fault) => Fault ??= fault;

    public void Run(TimeSpan time)
    {
        var end = Now + time;

        while (Fault is null && _agenda.TryPeek(out var next, out var due) && due.At <= end)
        {
            _agenda.Dequeue();
            Now = due.At;

            if (Members.Contains(next.Owner))
            {
                Judge(next.Work(), next.Owner.Instance);
            }
        }

        Now = end;
    }

    // The other errors are normal, such as that of a packet for an earlier process at the address.
    private void Judge(SwimError error, SwimInstance<TIdentity> instance)
    {
        var fault = error switch
        {
            SwimError.Decode or SwimError.MalformedPacket =>
                "cannot decode a packet that the codec has written",
            SwimError.Encode =>
                "cannot encode a packet, because the codec throws or does not keep to its sizes",
            SwimError.DataTooBig => "has a packet or a broadcast that is longer than MaxPacketSize allows",
            SwimError.CustomBroadcast =>
                $"has a handler that refuses a valid broadcast{(instance.LastBroadcastException is { } thrown ? $" with {thrown}" : "")}",
            _ => null,
        };

        if (fault is not null)
        {
            Fail($"The member '{instance.Identity}' {fault}.");
        }
    }

    private void Send(Member sender, TIdentity destination, byte[] packet)
    {
        var receiver = Members.Find(one => one.Instance.Identity.HasSameAddress(destination));

        if (receiver is not null && sender != Isolated && receiver != Isolated && random.NextDouble() >= Loss)
        {
            var delay = sender.Instance.Config.ProbeRtt * (random.NextDouble() / 8);
            _agenda.Enqueue(
                (receiver, () => receiver.Instance.HandleData(packet, receiver)),
                (Now + delay, false, default, ++_lastSerial)
            );
        }
    }

    /// <summary>A running process, which is also the runtime of its instance.</summary>
    internal sealed class Member(
        TraceNetwork<TIdentity> network,
        int address,
        SwimInstance<TIdentity> instance
    ) : ISwimRuntime<TIdentity>
    {
        public int Address => address;

        public SwimInstance<TIdentity> Instance => instance;

        public void SendTo(TIdentity destination, ReadOnlySpan<byte> data) =>
            network.Send(this, destination, data.ToArray());

        public void Schedule(SwimTimer<TIdentity> timer, TimeSpan after) =>
            network._agenda.Enqueue(
                (this, () => instance.HandleTimer(timer, this)),
                (network.Now + after, true, timer, ++network._lastSerial)
            );

        public void Notify(in SwimEvent<TIdentity> occurred) { }
    }
}
