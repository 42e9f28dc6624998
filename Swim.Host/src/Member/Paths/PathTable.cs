namespace Swim.Host;

/// <summary>What is known of the path to one address. Only <see cref="PeerPaths"/> and its parts use this class.</summary>
internal sealed class PeerPath(NodeIdentity peer)
{
    /// <summary>How many TCP fallbacks in a row show that UDP is blocked. Random loss rarely causes that many, because a Ping follows each fallback.</summary>
    public const int TcpFallbacksOfBlock = 3;

    private long _nextFallbackAt;
    private long _nextWarningAt;

    /// <summary>The latest process that is known at the address.</summary>
    public NodeIdentity Peer { get; private set; } = peer;

    /// <summary>The TCP fallbacks (packets sent over a stream instead of as datagrams) of the peer since it last answered a datagram.</summary>
    public int TcpFallbacks { get; private set; }

    /// <summary>Whether the peer has left a request unanswered, and has answered no datagram since.</summary>
    public bool IsSilent { get; private set; }

    public FailedDials Dials { get; } = new();

    /// <summary>When a frame was last given to the transport.</summary>
    public long FrameSentAt { get; private set; } = -1;

    /// <summary>When a packet last came over a stream.</summary>
    public long FrameHeardAt { get; private set; } = -1;

    /// <summary>When the peer's machine last refused a connection.</summary>
    public long RefusedAt { get; private set; } = -1;

    /// <summary>
    /// Whether the latest answer to a dial was a firewall's rejection. A dial without an answer does not change this, because a firewall limits its ICMP
    /// errors, and so leaves most packets of a busy sender unanswered.
    /// </summary>
    public bool IsTcpRejected { get; private set; }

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

    /// <summary>Marks the peer as silent, and ends the backoff of dials, because the caller will repeat its request over a stream.</summary>
    public void OnUnansweredRequest()
    {
        IsSilent = true;
        Dials.EndBackoff();
    }

    /// <param name="quietUntil">A fallback before this time was sent before the answer, and does not count.</param>
    public void OnDatagramAnswer(long quietUntil) =>
        (TcpFallbacks, IsSilent, _nextFallbackAt) = (0, false, quietUntil);

    /// <summary>Counts a TCP fallback. Returns false if the fallback follows the previous fallback or the last answer too closely to count.</summary>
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

    public void OnDialAnswer(bool isRejection) => IsTcpRejected = isRejection;

    /// <summary>Returns whether a failed dial may be logged now, and allows that at most once a minute.</summary>
    public bool TryWarn(long now)
    {
        var isDue = now >= _nextWarningAt;
        _nextWarningAt = isDue ? now + TimeSpan.TicksPerMinute : _nextWarningAt;
        return isDue;
    }
}

/// <summary>The paths that have shown a fault. A path that has shown none has no entry, so a healthy cluster needs no memory here.</summary>
internal sealed class PathTable
{
    /// <summary>Limits the entries. When the table is full, the oldest entry is evicted.</summary>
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
