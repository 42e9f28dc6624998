using System.Net;

namespace Swim.Host;

/// <summary>The evidence about one time of trouble of a member, and what was noticed around it.</summary>
/// <param name="Member">The address of the member.</param>
/// <param name="About">What other members noticed of it, in order of time.</param>
/// <param name="Own">What it noticed itself meanwhile.</param>
/// <param name="Around">What others noticed meanwhile that is not about it.</param>
/// <param name="All">All evidence, in order of time.</param>
internal sealed partial record Incident(
    IPEndPoint Member,
    IReadOnlyList<SwimEvidence> About,
    IReadOnlyList<SwimEvidence> Own,
    IReadOnlyList<SwimEvidence> Around,
    IReadOnlyList<SwimEvidence> All
)
{
    // A member that was well for this long has put an earlier trouble behind it. Repeated evidence is kept once a
    // minute, so this is longer.
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(90);

    // Two members that go down within this time most likely went for one reason.
    private static readonly TimeSpan Together = TimeSpan.FromSeconds(15);

    // The clocks of members differ a little, and what one causes another notices later.
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(15);

    /// <summary>The last trouble of the member; null if there was none.</summary>
    public static Incident? Last(IPEndPoint member, IReadOnlyList<SwimEvidence> evidence)
    {
        var all = WithHelpers(evidence).OrderBy(piece => piece.Time).ToList();
        var about = WithoutFalseSigns(all.Where(piece => IsAbout(piece, member)));
        var last = about.FindLastIndex(IsTrouble);

        if (last < 0)
        {
            return null;
        }

        var first = 0;
        var isOpen = false;

        // While the member is Suspect or Down, what follows belongs to the same trouble, however late.
        for (var index = 1; index <= last; index++)
        {
            var before = about[index - 1];
            isOpen =
                IsAccusation(before)
                || before.Kind == EvidenceKind.SpokeWhileDown
                || (isOpen && !IsSettling(before));
            first = !isOpen && about[index].Time - before.Time > Calm ? index : first;
        }

        // News that it is well belongs to the trouble before it, not to the next one.
        while (first < last && !IsTrouble(about[first]))
        {
            first++;
        }

        var silence = Math.Max(first, Math.Max(LastSilence(about), TroubleOfLatestProcess(about)));
        var chosen = about[silence..];
        var from = chosen[0].Time - Margin;

        if (silence > first && about[silence - 1].Time > from)
        {
            from = about[silence - 1].Time;
        }

        var until = chosen[^1].Time + Margin;
        var meanwhile = all.Where(piece => piece.Time >= from && piece.Time <= until)
            .Concat(Sick(all, from))
            .ToList();
        return new Incident(
            member,
            chosen,
            [.. meanwhile.Where(piece => piece.Observer.EndPoint.Equals(member))],
            [.. meanwhile.Where(piece => !piece.Observer.EndPoint.Equals(member) && !IsAbout(piece, member))],
            all
        );
    }

    /// <summary>Leaves out what looks like a sign of life, and is none.</summary>
    private static List<SwimEvidence> WithoutFalseSigns(IEnumerable<SwimEvidence> about)
    {
        var kept = new List<SwimEvidence>();

        foreach (var piece in about)
        {
            var accusations = kept.Where(earlier => IsAccusation(earlier) && earlier.Member == piece.Member);

            // A newcomer learns of a member that others accuse already.
            var isFalse =
                piece.Kind == EvidenceKind.Joined
                && accusations.Any(earlier => earlier.Incarnation >= piece.Incarnation)
                && accusations.All(earlier => earlier.Observer != piece.Observer);

            if (!isFalse)
            {
                kept.Add(piece);
            }
        }

        return kept;
    }

    /// <summary>
    /// Where the silence begins, if the member is accused and was not heard since; otherwise 0. What it got over before that, such
    /// as a restart or a suspicion, does not explain it.
    /// </summary>
    private static int LastSilence(List<SwimEvidence> about)
    {
        var heard = about.FindLastIndex(piece =>
            !IsAccusation(piece) && piece.Kind != EvidenceKind.ProbeFailed
        );
        var wasWell =
            heard >= 0
            && about[heard].Kind
                is not (EvidenceKind.Left or EvidenceKind.SpokeWhileDown or EvidenceKind.SpokeAsOlder);
        return wasWell && about.Skip(heard).Any(IsAccusation) ? heard + 1 : 0;
    }

    /// <summary>
    /// Where the trouble of the latest process at the address begins, if that process was accused itself; otherwise 0. The end
    /// of its predecessor does not explain that.
    /// </summary>
    private static int TroubleOfLatestProcess(List<SwimEvidence> about)
    {
        var latest = about[^1].Member;
        var afterOthers = about.FindLastIndex(piece => !IsSameProcess(piece.Member, latest)) + 1;
        var hasPredecessor = afterOthers > 0 || about[0].Kind == EvidenceKind.Renamed;

        return hasPredecessor && about.Skip(afterOthers).Any(IsAccusation)
            ? about.FindIndex(afterOthers, piece =>
                IsAccusation(piece) || piece.Kind == EvidenceKind.ProbeFailed
            )
            : 0;
    }

    /// <summary>Whether the observer holds the member to be Suspect or Down.</summary>
    public static bool IsAccusation(SwimEvidence piece) =>
        piece.Kind
            is EvidenceKind.Suspected
                or EvidenceKind.Confirmed
                or EvidenceKind.Expired
                or EvidenceKind.ToldDown;

    /// <summary>
    /// Puts helpers that forwarded an answer to the probe that needed them: which ones did is noticed at once, that the member
    /// was not heard directly only when the probe ends.
    /// </summary>
    private static IEnumerable<SwimEvidence> WithHelpers(IReadOnlyList<SwimEvidence> evidence)
    {
        var forwarded = evidence
            .Where(piece => piece.Kind == EvidenceKind.AckForwarded && piece.Witnesses.Count > 0)
            .ToLookup(
                piece => (piece.Observer, piece.Member, piece.ProbeNumber),
                piece => piece.Witnesses[0]
            );
        return evidence
            .Where(piece => piece.Kind != EvidenceKind.AckForwarded)
            .Select(piece =>
                piece.Kind == EvidenceKind.ProbedThroughHelpers
                    ? piece with
                    {
                        Witnesses = [.. forwarded[(piece.Observer, piece.Member, piece.ProbeNumber)]],
                    }
                    : piece
            );
    }

    /// <summary>What members had noticed of their own health before that time, if it was not over yet.</summary>
    private static IEnumerable<SwimEvidence> Sick(IEnumerable<SwimEvidence> all, DateTimeOffset before) =>
        all.Where(piece =>
                piece.Kind is >= EvidenceKind.OwnImpairment and <= EvidenceKind.OwnRecovery
                && piece.Time < before
            )
            .GroupBy(piece => piece.Observer)
            .Select(own => own.Last())
            .Where(last => last.Kind != EvidenceKind.OwnRecovery);

    /// <summary>Whether another member noticed this of the one at the address.</summary>
    private static bool IsAbout(SwimEvidence piece, IPEndPoint member) =>
        piece.Kind < EvidenceKind.OwnRefutation
        && piece.Member.EndPoint.Equals(member)
        && !piece.Observer.EndPoint.Equals(member);

    /// <summary>Whether a piece about a member tells of something that went wrong.</summary>
    public static bool IsTrouble(SwimEvidence piece) =>
        piece.Kind is not (EvidenceKind.Joined or EvidenceKind.Refuted or EvidenceKind.AckForwarded);

    /// <summary>Whether the member is neither Suspect nor Down after this, but for its farewell.</summary>
    private static bool IsSettling(SwimEvidence piece) =>
        piece.Kind
            is EvidenceKind.Refuted
                or EvidenceKind.Left
                or EvidenceKind.Joined
                or EvidenceKind.Renamed;
}
