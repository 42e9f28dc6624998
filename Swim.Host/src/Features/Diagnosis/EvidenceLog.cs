using Swim.Core;

namespace Swim.Host;

/// <summary>
/// The latest evidence of a node. Only steps in which something went wrong, or right again, leave any, so what is kept reaches
/// back for hours in a quiet cluster. The loop of the node writes it; any thread may read it.
/// </summary>
/// <param name="clock">The clock of the node.</param>
/// <param name="judge">
/// Gets the pieces by which an isolation begins or ends; and at most once a minute that of a member which still speaks as Down although
/// it was told so, and had the time to refute.
/// </param>
internal sealed class EvidenceLog(TimeProvider clock, Action<SwimEvidence> judge)
    : IEvidenceReader<NodeIdentity>
{
    /// <summary>The pieces that are kept: at most about 1 MiB.</summary>
    public const int Capacity = 4096;

    /// <summary>How many pieces about strangers stay when others need room.</summary>
    private const int StrangersShare = Capacity / 8;

    private readonly Lock _lock = new();
    private readonly LinkedList<SwimEvidence> _kept = new();

    // The pieces about members that never answered a probe. One packet can make up dozens of those (R18.4).
    // What sockets tell is among them, as it may be about such members.
    private readonly Queue<LinkedListNode<SwimEvidence>> _strangers = new();

    // Repeated evidence would displace the rest.
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(1);
    private readonly Dictionary<(EvidenceKind, NodeIdentity), Repeat> _repeats = [];

    // What the sockets told of late. Each counts once in a silence, and otherwise once in this time.
    private static readonly TimeSpan SocketPause = TimeSpan.FromSeconds(3);
    private readonly HashSet<(EvidenceKind, NodeIdentity)> _noted = [];
    private long _notedSince;
    private long _heardAt = clock.GetTimestamp();

    /// <summary>Keeps what a socket tells of the way to a member.</summary>
    public void Note(EvidenceKind kind, NodeIdentity self, NodeIdentity member)
    {
        lock (_lock)
        {
            if (_heardAt > _notedSince && clock.GetElapsedTime(_notedSince) > SocketPause)
            {
                _noted.Clear();
                _notedSince = clock.GetTimestamp();
            }

            if (_noted.Count < StrangersShare && _noted.Add((kind, member)))
            {
                Keep(new(clock.GetUtcNow(), self, kind, self, self, 0, 0, [member], [], 0, default, false));
            }
        }
    }

    /// <summary>A copy, the latest last.</summary>
    public SwimEvidence[] Read()
    {
        lock (_lock)
        {
            return [.. _kept];
        }
    }

    public void Heard() => _heardAt = clock.GetTimestamp();

    public void Showed(NodeIdentity self, IEnumerable<Evidence<NodeIdentity>> evidence)
    {
        var time = clock.GetUtcNow();

        lock (_lock)
        {
            foreach (var piece in evidence)
            {
                var staysDown = StaysDown(piece, time);

                if (!IsKnown(piece, time))
                {
                    Take(SwimEvidence.Of(time, self, piece));
                }

                if (staysDown)
                {
                    judge(SwimEvidence.Of(time, self, piece));
                }
            }
        }
    }

    private void Take(SwimEvidence piece)
    {
        // The core has no clock, and can only count the periods of its last roll call.
        if (
            piece.Kind == EvidenceKind.OwnIsolation
            && clock.GetElapsedTime(_heardAt) is var silence
            && silence > piece.Allowed
        )
        {
            piece = piece with { Allowed = silence };
        }

        Keep(piece);

        if (piece.Kind is EvidenceKind.OwnIsolation or EvidenceKind.OwnContact)
        {
            judge(piece);
        }
    }

    /// <summary>Keeps a piece in place of the oldest one, or of the oldest about a stranger if those are too many.</summary>
    internal void Keep(SwimEvidence piece)
    {
        if (_kept.Count == Capacity)
        {
            var oldest = _strangers.Count > StrangersShare ? _strangers.Peek() : _kept.First!;

            if (_strangers.TryPeek(out var stranger) && stranger == oldest)
            {
                _strangers.Dequeue();
            }

            _kept.Remove(oldest);
        }

        var kept = _kept.AddLast(piece);

        if (
            piece.Kind
                is < EvidenceKind.OwnRefutation
                    or EvidenceKind.OwnConnectionRefused
                    or EvidenceKind.OwnSendFailure
            && !piece.HasAnswered
        )
        {
            _strangers.Enqueue(kept);
        }
    }

    /// <summary>A member that was paused or cut off speaks while it is Down too, but only until it is told so.</summary>
    private bool StaysDown(Evidence<NodeIdentity> piece, DateTimeOffset time)
    {
        var key = (piece.Kind, piece.Identity);

        if (
            piece.Kind != EvidenceKind.SpokeWhileDown
            || !_repeats.TryGetValue(key, out var last)
            || last.IsReported
            || last.Incarnation != piece.Incarnation
            || time - last.KeptAt < CauseFinder.Refutation
        )
        {
            return false;
        }

        _repeats[key] = last with { IsReported = true };
        return true;
    }

    private bool IsKnown(Evidence<NodeIdentity> piece, DateTimeOffset time)
    {
        if (piece.Kind is not (EvidenceKind.SpokeWhileDown or EvidenceKind.SpokeAsOlder))
        {
            return false;
        }

        if (_repeats.TryGetValue((piece.Kind, piece.Identity), out var last) && time - last.KeptAt < Pause)
        {
            return true;
        }

        if (_repeats.Count >= Capacity)
        {
            _repeats.Clear();
        }

        _repeats[(piece.Kind, piece.Identity)] = new Repeat(time, piece.Incarnation, IsReported: false);
        return false;
    }

    private readonly record struct Repeat(DateTimeOffset KeptAt, ushort Incarnation, bool IsReported);
}
