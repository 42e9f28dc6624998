using Swim.Core;

namespace Swim.Host;

/// <summary>
/// Stores the pieces of an <see cref="EvidenceLog"/>, and drops the oldest when it is full.
/// <para>
/// Most pieces say only that some member has joined or left, and there is one for each member of the cluster. So a piece is kept as its time, its member
/// and a pattern with the other fields, which it shares with the last piece of its kind if those fields are equal.
/// </para>
/// </summary>
/// <param name="strangersShare">
/// The number of pieces about strangers, which are members that never answered a probe, above which those pieces are dropped first.
/// </param>
internal sealed class EvidenceRing(int capacity, int strangersShare)
{
    // The pieces about members that never answered a probe. One packet can make up dozens of those (R18.4).
    // Refused connections and failed sends are kept here too, because they may concern such members.
    private readonly Queue<Piece> _strangers = [];
    private readonly Queue<Piece> _others = [];
    private readonly Dictionary<EvidenceKind, SwimEvidence> _patterns = [];
    private long _added;

    /// <summary>Returns all pieces, the oldest first.</summary>
    public SwimEvidence[] Read() =>
        [.. _strangers.Concat(_others).OrderBy(piece => piece.Number).Select(piece => piece.Expand())];

    /// <summary>Stores a piece. A full ring first drops its oldest piece, or its oldest piece about a stranger if strangers exceed their share.</summary>
    public void Add(SwimEvidence evidence)
    {
        if (_strangers.Count + _others.Count == capacity)
        {
            var dropsStranger =
                _strangers.Count > strangersShare
                || (_strangers.TryPeek(out var oldest) && oldest.Number < _others.Peek().Number);
            (dropsStranger ? _strangers : _others).Dequeue();
        }

        var piece = new Piece(_added++, evidence.Time.UtcTicks, evidence.Member, PatternOf(evidence));
        (IsAboutStranger(evidence) ? _strangers : _others).Enqueue(piece);
    }

    private static bool IsAboutStranger(SwimEvidence evidence) =>
        evidence.Kind
            is < EvidenceKind.OwnRefutation
                or EvidenceKind.OwnConnectionRefused
                or EvidenceKind.OwnSendFailure
        && !evidence.HasAnswered;

    private SwimEvidence PatternOf(SwimEvidence evidence)
    {
        if (evidence.Previous != evidence.Member || evidence.Witnesses.Count + evidence.Silent.Count > 0)
        {
            return evidence;
        }

        var pattern = evidence with
        {
            Time = default,
            Member = default,
            Previous = default,
            Witnesses = [],
            Silent = [],
        };

        if (_patterns.GetValueOrDefault(evidence.Kind) != pattern)
        {
            _patterns[evidence.Kind] = pattern;
        }

        return _patterns[evidence.Kind];
    }

    private readonly record struct Piece(
        long Number,
        long UtcTicks,
        NodeIdentity Member,
        SwimEvidence Pattern
    )
    {
        public SwimEvidence Expand() =>
            Pattern with
            {
                Time = new(UtcTicks, TimeSpan.Zero),
                Member = Member,
                Previous = Pattern.Previous == Pattern.Member ? Member : Pattern.Previous,
            };
    }
}
