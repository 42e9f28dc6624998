using System.Net;

namespace Swim.Host;

/// <summary>The evidence about one time of trouble of a member, and what was noticed around it.</summary>
/// <param name="Member">The address of the member.</param>
/// <param name="About">What other members noticed of it, in order of time.</param>
/// <param name="Own">What it noticed itself meanwhile.</param>
/// <param name="Around">What others noticed meanwhile that is not about it.</param>
/// <param name="All">All evidence, in order of time.</param>
internal sealed record Incident(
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
    public static Incident? Last(IPEndPoint member, IEnumerable<SwimEvidence> evidence)
    {
        var all = WithHelpers([.. evidence]).OrderBy(piece => piece.Time).ToList();
        var about = WithoutFalseSigns(all.Where(piece => IsAbout(piece, member)));
        var last = about.FindLastIndex(IsTrouble);

        if (last < 0)
        {
            return null;
        }

        var first = 0;
        var isOpen = false;

        for (var index = 1; index <= last; index++)
        {
            isOpen = IsOpen(about[index - 1], isOpen);

            if (!isOpen && about[index].Time - about[index - 1].Time > Calm)
            {
                first = index;
            }
        }

        // News that it is well belongs to the trouble before it, not to the next one.
        while (first < last && !IsTrouble(about[first]))
        {
            first++;
        }

        var silence = Math.Max(first, LastSilence(about));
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
            var isFalse = piece.Kind switch
            {
                // A newcomer learns of a member that others accuse already.
                EvidenceKind.Joined => accusations.Any(earlier => earlier.Incarnation >= piece.Incarnation)
                    && accusations.All(earlier => earlier.Observer != piece.Observer),
                // Members of the first release note this in the step in which they declare a member Down.
                EvidenceKind.SpokeWhileDown => accusations.Any(earlier =>
                    earlier.Observer == piece.Observer && earlier.Time == piece.Time
                ),
                _ => false,
            };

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

    /// <summary>The addresses of members that something went wrong with, the latest first.</summary>
    public static IEnumerable<IPEndPoint> Members(IEnumerable<SwimEvidence> evidence) =>
        evidence
            .Where(piece => piece.Kind < EvidenceKind.OwnRefutation && IsTrouble(piece))
            .OrderByDescending(piece => piece.Time)
            .Select(piece => piece.Member.EndPoint)
            .Distinct();

    /// <summary>Whether another member noticed this of the one at the address.</summary>
    private static bool IsAbout(SwimEvidence piece, IPEndPoint member) =>
        piece.Kind < EvidenceKind.OwnRefutation
        && piece.Member.EndPoint.Equals(member)
        && !piece.Observer.EndPoint.Equals(member);

    /// <summary>Whether a piece about a member tells of something that went wrong.</summary>
    public static bool IsTrouble(SwimEvidence piece) =>
        piece.Kind is not (EvidenceKind.Joined or EvidenceKind.Refuted or EvidenceKind.AckForwarded);

    /// <summary>Whether the member is Suspect or Down after this, so that what follows belongs to it, however late.</summary>
    private static bool IsOpen(SwimEvidence piece, bool wasOpen) =>
        piece.Kind switch
        {
            EvidenceKind.Suspected
            or EvidenceKind.Confirmed
            or EvidenceKind.Expired
            or EvidenceKind.ToldDown
            or EvidenceKind.SpokeWhileDown => true,
            EvidenceKind.Refuted or EvidenceKind.Left or EvidenceKind.Joined or EvidenceKind.Renamed => false,
            _ => wasOpen,
        };

    /// <summary>The pieces of these kinds about the member.</summary>
    public IEnumerable<SwimEvidence> Of(params EvidenceKind[] kinds) =>
        About.Where(piece => kinds.Contains(piece.Kind));

    /// <summary>The pieces by which it is Down.</summary>
    public IReadOnlyList<SwimEvidence> Downs =>
        field ??= [.. Of(EvidenceKind.Expired, EvidenceKind.ToldDown)];

    /// <summary>The other members that went down at about the same time.</summary>
    public IReadOnlySet<NodeIdentity> Companions =>
        field ??= Around
            .Where(piece =>
                piece.Kind is EvidenceKind.Expired or EvidenceKind.ToldDown
                && Downs.Count > 0
                && (piece.Time - Downs[0].Time).Duration() < Together
            )
            .Select(piece => piece.Member)
            .ToHashSet();

    /// <summary>The last change of its record.</summary>
    public SwimEvidence? LastChange =>
        Of(
                EvidenceKind.Joined,
                EvidenceKind.Suspected,
                EvidenceKind.Refuted,
                EvidenceKind.Renamed,
                EvidenceKind.Left,
                EvidenceKind.Expired,
                EvidenceKind.ToldDown
            )
            .LastOrDefault();

    /// <summary>Whether it is Alive again.</summary>
    public bool IsBack => LastChange?.Kind is EvidenceKind.Joined or EvidenceKind.Refuted;

    /// <summary>Whether the process that was declared Down ran after that. What it noticed before proves nothing.</summary>
    public bool RanWhileDown =>
        Of(EvidenceKind.SpokeWhileDown).Any()
        || (
            Downs.Count > 0
            && Own.Any(piece => piece.Observer == Downs[0].Member && piece.Time > Downs[0].Time)
        );

    /// <summary>Whether it declared one of those Down that hold it to be Down.</summary>
    public bool IsMutual =>
        Own.Where(piece => piece.Kind == EvidenceKind.Expired)
            .Select(piece => (piece.Observer, piece.Member))
            .Intersect(Downs.Select(piece => (piece.Member, piece.Observer)))
            .Any();

    /// <summary>Whether its machine refused a connection to the process that is Down, so that none listened.</summary>
    public bool IsRefusing => Around.Any(IsRefusal);

    /// <summary>Whether this piece says so.</summary>
    public bool IsRefusal(SwimEvidence piece) =>
        piece.Kind == EvidenceKind.OwnConnectionRefused
        && Downs.Count > 0
        && piece.Witnesses.Contains(Downs[^1].Member)
        && !Around.Any(own => own.Kind == EvidenceKind.OwnSendFailure && own.Observer == piece.Observer);

    /// <summary>The isolation of a member that holds it to be Down, if no member that does heard any other.</summary>
    public Isolation? LoneAccuser =>
        field ??=
            Downs.Count > 0 && Downs.All(down => Isolation.At(down.Observer, All, down.Time) is not null)
                ? Isolation.At(Downs[^1].Observer, All, Downs[^1].Time)
                : null;

    /// <summary>The isolation of the member that was cut off, if that explains the incident: this one, or its only accuser.</summary>
    public Isolation? CutOff =>
        About.LastOrDefault(IsAccusation) is { } last
        && Isolation.At(last.Member, All, (Downs.Count > 0 ? Downs[0] : last).Time)
            is { Cause: SwimCause.Partition, IsTelling: true } own
            ? own
        : LoneAccuser is { Cause: SwimCause.Partition, IsTelling: true } accuser
        && (IsBack || !accuser.IsOver)
            ? accuser
        : null;

    /// <summary>How long the suspicion lasted that ended with this piece; null if its beginning is not known.</summary>
    public TimeSpan? LengthOf(SwimEvidence expired) =>
        expired.Time
        - About
            .Concat(Own)
            .Concat(Around)
            .LastOrDefault(piece =>
                piece.Kind == EvidenceKind.Suspected
                && piece.Time <= expired.Time
                && (piece.Observer, piece.Member, piece.Incarnation)
                    == (expired.Observer, expired.Member, expired.Incarnation)
            )
            ?.Time;

    /// <summary>Whether the member noticed this of itself.</summary>
    public bool Noticed(EvidenceKind kind) => Own.Any(piece => piece.Kind == kind);
}
