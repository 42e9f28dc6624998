namespace Swim.Foca.Tests.Mixed;

/// <summary>Members of both kinds on one virtual clock. They speak in foca's bytes, and a packet takes a millisecond.</summary>
internal sealed class VirtualNetwork
{
    private readonly PriorityQueue<Action, (long, long)> _events = new();
    private readonly Dictionary<int, IMember> _members = [];
    private long _now;
    private long _sequence;

    /// <summary>Whether a packet from one port to another is lost.</summary>
    public Func<int, int, bool> Loses { get; set; } = (_, _) => false;

    /// <summary>Is given each packet, and the port that it comes from.</summary>
    public Action<int, byte[]> Sees { get; set; } = (_, _) => { };

    /// <summary>How many packets were sent.</summary>
    public int Sent { get; private set; }

    public static FocaIdentity IdentityOf(int port, ulong bump = 1) =>
        new(new IPEndPoint(IPAddress.Loopback, port), bump);

    public void Add(IMember member) => _members.Add(member.Identity.EndPoint.Port, member);

    public void Send(FocaIdentity from, FocaIdentity to, ReadOnlySpan<byte> data)
    {
        Sent++;
        var (source, target) = (from.EndPoint.Port, to.EndPoint.Port);

        var copy = data.ToArray();
        Sees(source, copy);

        if (!Loses(source, target))
        {
            After(TimeSpan.FromMilliseconds(1), () => _members[target].Receive(copy));
        }
    }

    public void After(TimeSpan time, Action action) =>
        _events.Enqueue(action, (_now + time.Ticks, _sequence++));

    /// <summary>Lets time pass, or less if that many packets were sent meanwhile.</summary>
    public void Run(TimeSpan time, int mostPackets = 10_000)
    {
        var end = _now + time.Ticks;
        var most = Sent + mostPackets;

        while (_events.TryPeek(out var action, out var due) && due.Item1 <= end && Sent < most)
        {
            _events.Dequeue();
            _now = due.Item1;
            action();
        }

        _now = end;
    }
}

/// <summary>A member of either kind.</summary>
internal interface IMember
{
    FocaIdentity Identity { get; }

    IEnumerable<FocaIdentity> Active { get; }

    void Receive(byte[] data);

    void Announce(FocaIdentity to);

    void Leave();

    void Reuse();
}
