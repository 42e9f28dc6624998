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
    private readonly EvidenceRing _kept = new(Capacity, StrangersShare);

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
            return _kept.Read();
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
                Take(SwimEvidence.Of(time, self, piece));
            }
        }
    }

    private void Take(SwimEvidence piece)
    {
        switch (piece.Kind)
        {
            case EvidenceKind.SpokeWhileDown or EvidenceKind.SpokeAsOlder:
                TakeRepeated(piece);
                return;
            // The core has no clock, and can only count the periods of its last roll call.
            case EvidenceKind.OwnIsolation when clock.GetElapsedTime(_heardAt) > piece.Allowed:
                piece = piece with { Allowed = clock.GetElapsedTime(_heardAt) };
                break;
        }

        Keep(piece);

        if (piece.Kind is EvidenceKind.OwnIsolation or EvidenceKind.OwnContact)
        {
            judge(piece);
        }
    }

    private void TakeRepeated(SwimEvidence piece)
    {
        var key = (piece.Kind, piece.Member);
        TimeSpan? age = _repeats.TryGetValue(key, out var last) ? clock.GetElapsedTime(last.KeptAt) : null;

        // A member that was paused or cut off speaks while it is Down too, but only until it is told so.
        var staysDown =
            piece.Kind == EvidenceKind.SpokeWhileDown
            && age >= Incident.Refutation
            && last.Incarnation == piece.Incarnation
            && !last.IsReported;

        if (age < Pause)
        {
            _repeats[key] = last with { IsReported = last.IsReported || staysDown };
        }
        else
        {
            if (_repeats.Count >= Capacity)
            {
                _repeats.Clear();
            }

            _repeats[key] = new Repeat(clock.GetTimestamp(), piece.Incarnation, IsReported: false);
            Keep(piece);
        }

        if (staysDown)
        {
            judge(piece);
        }
    }

    internal void Keep(SwimEvidence piece) => _kept.Add(piece);

    private readonly record struct Repeat(long KeptAt, ushort Incarnation, bool IsReported);
}
