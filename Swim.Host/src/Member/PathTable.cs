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
    /// <summary>The latest process that is known at the address.</summary>
    public NodeIdentity Peer { get; private set; } = peer;

    /// <summary>How often it has sent over a stream what usually is a datagram, since it last answered a datagram.</summary>
    public int Detours { get; set; }

    /// <summary>Detours before this time belong to the last one, or to the last answer.</summary>
    public long NextDetourAt { get; set; }

    /// <summary>Whether it has left a request unanswered, and has answered no datagram since.</summary>
    public bool IsSilent { get; set; }

    public FailedDials Dials { get; } = new();

    /// <summary>Whether the last of the failed dials got no answer at all, so that the next one may take seconds too.</summary>
    public bool WasIgnored { get; set; }

    /// <summary>When a frame was last given to the transport.</summary>
    public long FrameSentAt { get; set; } = -1;

    /// <summary>When a packet last came over a stream.</summary>
    public long FrameHeardAt { get; set; } = -1;

    /// <summary>When its machine last refused a connection.</summary>
    public long RefusedAt { get; set; } = -1;

    /// <summary>From when on a failed dial is logged again.</summary>
    public long NextWarningAt { get; set; }

    public LongPackets LongPackets { get; set; }

    /// <summary>From when on a doubt begins another trial of long packets.</summary>
    public long NextTrialAt { get; set; }

    /// <summary>A new process is not blamed for the faults of the former one.</summary>
    public void Meet(NodeIdentity process)
    {
        if (process.Generation > Peer.Generation)
        {
            Peer = process;
            (Detours, NextDetourAt, NextWarningAt) = (0, 0, 0);
            Dials.Clear();
        }
    }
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
