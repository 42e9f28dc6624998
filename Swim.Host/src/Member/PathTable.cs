namespace Swim.Host;

/// <summary>R16.11: what trials have shown of the long TCP packets to a member.</summary>
internal enum LongPackets
{
    Pass,

    /// <summary>A long packet is overdue. That is enough to avoid long packets, which costs little.</summary>
    SeemLost,

    /// <summary>Neither random loss nor a slow link explains it, so the operator is told.</summary>
    AreLost,
}

/// <summary>What is known of the path to one address. Only <see cref="PeerPaths"/> and its parts use it.</summary>
internal sealed class PeerPath(NodeIdentity peer)
{
    /// <summary>So many fallbacks in a row show that UDP is blocked. Random loss rarely causes them, because a Ping follows each.</summary>
    public const int TcpFallbacksOfBlock = 3;

    private long _nextFallbackAt;
    private long _nextWarningAt;

    /// <summary>The latest process that is known at the address.</summary>
    public NodeIdentity Peer { get; private set; } = peer;

    /// <summary>How often the peer has sent over a stream what usually is a datagram, since it last answered a datagram.</summary>
    public int TcpFallbacks { get; private set; }

    /// <summary>Whether the peer has left a request unanswered, and has answered no datagram since.</summary>
    public bool IsSilent { get; private set; }

    public FailedDials Dials { get; } = new();

    /// <summary>Whether the latest dial that has failed got no answer, and so was not refused.</summary>
    public bool WasIgnored { get; private set; }

    /// <summary>When a frame was last given to the transport.</summary>
    public long FrameSentAt { get; private set; } = -1;

    /// <summary>When a packet last came over a stream.</summary>
    public long FrameHeardAt { get; private set; } = -1;

    /// <summary>When the peer's machine last refused a connection.</summary>
    public long RefusedAt { get; private set; } = -1;

    public LongPackets LongPackets { get; private set; }

    /// <summary>The earliest time of another trial of long packets.</summary>
    public long NextTrialAt { get; private set; }

    /// <summary>Forgets the faults of the former process if a newer process has the address.</summary>
    public void Meet(NodeIdentity process)
    {
        if (process.Generation > Peer.Generation)
        {
            Peer = process;
            (TcpFallbacks, _nextFallbackAt, _nextWarningAt) = (0, 0, 0);
            Dials.Clear();
        }
    }

    /// <summary>The caller will repeat its request over a stream, so the next dial must not wait for a backoff.</summary>
    public void OnUnansweredRequest()
    {
        IsSilent = true;
        Dials.EndBackoff();
    }

    /// <param name="quietUntil">A fallback before this time was sent before the answer, and does not count.</param>
    public void OnDatagramAnswer(long quietUntil) =>
        (TcpFallbacks, IsSilent, _nextFallbackAt) = (0, false, quietUntil);

    /// <summary>Returns false if the fallback follows the last one or the last answer too closely to count.</summary>
    public bool TryCountFallback(long now, TimeSpan interval)
    {
        if (now < _nextFallbackAt)
        {
            return false;
        }

        TcpFallbacks = Math.Min(TcpFallbacks + 1, TcpFallbacksOfBlock);
        _nextFallbackAt = now + interval.Ticks;
        return true;
    }

    public void OnFrameSent(long now) => FrameSentAt = now;

    public void OnFrameHeard(long now)
    {
        FrameHeardAt = now;
        Dials.Clear();
    }

    public void OnRefusal(long now) => RefusedAt = now;

    public void OnFailedDial(long now, bool isRefusal)
    {
        Dials.Add(now);
        WasIgnored = !isRefusal;
    }

    /// <summary>Returns whether a failed dial may be logged now, which is so once a minute.</summary>
    public bool TryWarn(long now)
    {
        var isDue = now >= _nextWarningAt;
        _nextWarningAt = isDue ? now + TimeSpan.TicksPerMinute : _nextWarningAt;
        return isDue;
    }

    public void OnVerdict(LongPackets verdict) => LongPackets = verdict;

    public void OnTrialEnded(long nextTrialAt) => NextTrialAt = nextTrialAt;
}

/// <summary>The paths that have shown a fault. A path that has shown none has no entry, so a healthy cluster needs no memory here.</summary>
internal sealed class PathTable
{
    /// <summary>Beyond so many paths, the earliest is forgotten.</summary>
    public const int MaxPaths = 1024;

    private readonly Dictionary<(UInt128 Address, int Port), PeerPath> _paths = [];
    private readonly Queue<(UInt128 Address, int Port)> _order = [];

    public bool IsEmpty => _paths.Count == 0;

    public PeerPath? Find(NodeIdentity other)
    {
        var path = IsEmpty ? null : _paths.GetValueOrDefault((other.AddressBits, other.Port));
        path?.Meet(other);
        return path;
    }

    public PeerPath FindOrAdd(NodeIdentity other)
    {
        if (Find(other) is { } known)
        {
            return known;
        }

        if (_paths.Count == MaxPaths)
        {
            _paths.Remove(_order.Dequeue());
        }

        _order.Enqueue((other.AddressBits, other.Port));
        return _paths[(other.AddressBits, other.Port)] = new PeerPath(other);
    }
}
