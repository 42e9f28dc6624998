using System.Net;

namespace Swim.Host;

/// <content>The signs by which <see cref="Trouble"/> tells causes from each other.</content>
internal sealed partial record Incident
{
    /// <summary>A member that speaks while it is Down is told so, and has refuted within this time if it can be reached.</summary>
    public static readonly TimeSpan Refutation = TimeSpan.FromSeconds(2);

    // A packet of an identity that was replaced may still be on its way for that long.
    private static readonly TimeSpan OnItsWay = TimeSpan.FromMilliseconds(300);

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
        About.LastOrDefault(piece =>
            IsSettling(piece) || (IsAccusation(piece) && piece.Kind != EvidenceKind.Confirmed)
        );

    /// <summary>Whether it is Alive again.</summary>
    public bool IsBack => LastChange?.Kind is EvidenceKind.Joined or EvidenceKind.Refuted;

    /// <summary>Whether the process that was declared Down ran after that. What it noticed before proves nothing.</summary>
    private bool RanWhileDown =>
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

    /// <summary>Whether it was suspected or declared Down because its port was closed (R14.12, R14.13).</summary>
    public bool HadClosedPort => Around.Any(IsClosedPort);

    /// <summary>Whether this piece says so.</summary>
    public bool IsClosedPort(SwimEvidence piece) =>
        piece.Kind == EvidenceKind.OwnClosedPortReport
        && Downs.Count > 0
        && About.Any(change => change.Time == piece.Time && piece.Witnesses.Contains(change.Member));

    /// <summary>The isolation of a member that holds it to be Down, if no member that does heard any other.</summary>
    public Isolation? LoneAccuser =>
        field ??=
            Downs.Count > 0 && Downs.All(down => Isolation.At(down.Observer, All, down.Time) is not null)
                ? Isolation.At(Downs[^1].Observer, All, Downs[^1].Time)
                : null;

    /// <summary>The isolation of the member that was cut off, if that explains the incident: this one, or its only accuser.</summary>
    public Isolation? CutOff =>
        OwnIsolation is { IsCutOff: true } own ? own
        : LoneAccuser is { IsCutOff: true } accuser && (IsBack || !accuser.IsOver) ? accuser
        : null;

    private Isolation? OwnIsolation =>
        About.LastOrDefault(IsAccusation) is { } last
            ? Isolation.At(last.Member, All, (Downs.Count > 0 ? Downs[0] : last).Time)
            : null;

    /// <summary>Of a member that was lost in a roll call, the first piece is the end of that.</summary>
    public DateTimeOffset Began =>
        About[0].Kind == EvidenceKind.Expired && LoneAccuser is { } alone ? alone.Since : About[0].Time;

    public IPEndPoint Accuser =>
        Of(EvidenceKind.Suspected)
            .SelectMany(piece => piece.Witnesses)
            .FirstOrDefault(About[0].Observer)
            .EndPoint;

    /// <summary>It noticed its rival; or an identity still speaks after another one took its place, so both processes run.</summary>
    public bool IsTakenTwice =>
        Noticed(EvidenceKind.AddressConflict)
        || (
            from older in Of(EvidenceKind.SpokeAsOlder)
            from renamed in Of(EvidenceKind.Renamed)
            where renamed.Previous == older.Member && renamed.Observer == older.Observer
            select older.Time - renamed.Time
        ).Any(later => later > OnItsWay);

    /// <summary>A member that missed the farewell may accuse it afterwards.</summary>
    public bool HasLeft =>
        !IsBack && Of(EvidenceKind.Left).LastOrDefault() is { } left && left.Member == LastChange!.Member;

    /// <summary>Whether the process before the latest one at this address announced that it was leaving.</summary>
    public bool HasPredecessorLeft
    {
        get
        {
            var latest = LastChange!.Member;
            var predecessor = About
                .Select(piece => piece.Member)
                .Concat(Of(EvidenceKind.Renamed).Select(piece => piece.Previous))
                .Where(identity =>
                    identity.Generation < latest.Generation && !IsSameProcess(identity, latest)
                )
                .DefaultIfEmpty()
                .MaxBy(identity => identity.Generation);
            return Of(EvidenceKind.Left).Any(piece => piece.Member == predecessor);
        }
    }

    public bool IsBackAsAnother =>
        IsBack
        && Of(EvidenceKind.Expired, EvidenceKind.ToldDown, EvidenceKind.Left).LastOrDefault() is { } gone
        && !Noticed(EvidenceKind.OwnRenewal)
        && !IsSameProcess(gone.Member, LastChange!.Member);

    /// <summary>
    /// It runs, and never answered. Neither did one that was not probed before its trouble, but that one is back as soon as it is
    /// heard.
    /// </summary>
    public bool IsOutOfReach =>
        StaysDown
        && LoneAccuser is not { IsTelling: true }
        && Of(EvidenceKind.ProbeFailed).LastOrDefault() is { } failed
        && !About.Any(piece => piece.HasAnswered && piece.Member == failed.Member && IsAccusation(piece))
        && !Of(EvidenceKind.ProbeFailed).Any(piece => piece.HasAnswered)
        && !Of(EvidenceKind.ProbedThroughHelpers).Any();

    private bool StaysDown =>
        Of(EvidenceKind.SpokeWhileDown).FirstOrDefault() is { } spoke
            ? !Of(EvidenceKind.Joined).Any(back => (back.Time - spoke.Time).Duration() < Refutation)
            : RanWhileDown && CutOff is null && !IsBack && !IsMutual;

    /// <summary>It runs while others hold it to be down, or it went and came back together with others.</summary>
    public bool IsSplit => Downs.Count > 0 && (IsMutual || (IsBack ? IsCompanionBack : RanWhileDown));

    private bool IsCompanionBack =>
        Around.Any(piece =>
            piece.Kind is EvidenceKind.Joined or EvidenceKind.Refuted && Companions.Contains(piece.Member)
        );

    /// <summary>One member alone accused it, which ran late or was heard by no other, and it proved to be alive.</summary>
    public bool IsAccusedByTheSick =>
        IsBack
        && Of(EvidenceKind.Suspected, EvidenceKind.Expired)
            .SelectMany(piece => piece.Witnesses)
            .Distinct()
            .ToList()
            is [var accuser]
        && Around.Concat(About).Any(piece => piece.Observer.HasSameAddress(accuser) && ShowsWeakness(piece));

    /// <summary>R14.7: silent helpers cost no health at first.</summary>
    private static bool ShowsWeakness(SwimEvidence piece) =>
        piece.Kind is EvidenceKind.OwnImpairment or EvidenceKind.OwnPoorHealth
        || piece is { Kind: EvidenceKind.ProbeFailed, Witnesses.Count: 0, Silent.Count: > 1 };

    /// <summary>
    /// A process that renews its identity adds one to its generation; a new one takes it from the clock (R12.12). The small
    /// generations of a simulation grow by one either way.
    /// </summary>
    public static bool IsSameProcess(NodeIdentity earlier, NodeIdentity later) =>
        later == earlier
        || (
            earlier.Generation > uint.MaxValue
            && later.HasSameAddress(earlier)
            && later.Generation == earlier.Generation + 1
        );

    /// <summary>Whether the member noticed this of itself.</summary>
    public bool Noticed(EvidenceKind kind) => Own.Any(piece => piece.Kind == kind);
}
