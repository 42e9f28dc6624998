namespace Swim.Host;

/// <summary>
/// Tells the causes of trouble from each other by what they leave behind. The order matters: the first that fits is taken, and
/// those that leave the clearest signs come first.
/// </summary>
internal static class CauseFinder
{
    /// <summary>A member that speaks while it is Down is told so, and has refuted within this time if it can be reached.</summary>
    public static readonly TimeSpan Refutation = TimeSpan.FromSeconds(2);

    // A packet of an identity that was replaced may still be on its way for that long.
    private static readonly TimeSpan OnItsWay = TimeSpan.FromMilliseconds(300);

    private static readonly (SwimCause Cause, Func<Incident, bool> Fits)[] Signs =
    [
        (
            SwimCause.AddressConflict,
            incident => incident.Noticed(EvidenceKind.AddressConflict) || IsTakenTwice(incident)
        ),
        (SwimCause.Left, HasLeft),
        (SwimCause.ClockBehind, incident => incident.Of(EvidenceKind.SpokeAsOlder).Any()),
        (SwimCause.Restarted, IsBackAsAnother),
        (SwimCause.WrongAddress, IsOutOfReach),
        (SwimCause.Partition, incident => incident.CutOff is not null),
        (SwimCause.Paused, incident => incident.LoneAccuser?.Cause == SwimCause.Paused && incident.IsBack),
        (SwimCause.StarvedAccuser, IsAccusedByTheSick),
        (SwimCause.Partition, IsSplit),
        (SwimCause.Restarted, incident => incident.LastChange?.Kind == EvidenceKind.Renamed),
        (SwimCause.Paused, incident => incident.Downs.Count > 0 && incident.IsBack),
        (
            SwimCause.Silence,
            incident =>
                incident.LoneAccuser is { Cause: SwimCause.Silence, IsTelling: true } && !incident.IsRefusing
        ),
        (SwimCause.Crashed, incident => incident.Downs.Count > 0),
        (
            SwimCause.Suspected,
            incident =>
                incident.LastChange?.Kind == EvidenceKind.Suspected
                && incident.About[^1].Kind != EvidenceKind.ProbedThroughHelpers
        ),
        (SwimCause.LostLink, incident => incident.Of(EvidenceKind.ProbedThroughHelpers).Any()),
    ];

    /// <summary>What most likely happened.</summary>
    public static SwimCause Find(Incident incident) =>
        Signs
            .Where(sign => sign.Fits(incident))
            .Select(sign => sign.Cause)
            .FirstOrDefault(SwimCause.SlowAnswers);

    /// <summary>A member that missed the farewell may accuse it afterwards.</summary>
    private static bool HasLeft(Incident incident) =>
        !incident.IsBack
        && incident.Of(EvidenceKind.Left).LastOrDefault() is { } left
        && left.Member == incident.LastChange!.Member;

    private static bool IsBackAsAnother(Incident incident) =>
        incident.IsBack
        && incident.Of(EvidenceKind.Expired, EvidenceKind.ToldDown, EvidenceKind.Left).LastOrDefault()
            is { } gone
        && !incident.Noticed(EvidenceKind.OwnRenewal)
        && !IsSameProcess(gone.Member, incident.LastChange!.Member);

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

    /// <summary>An identity still speaks after another one took its place, so both processes run.</summary>
    private static bool IsTakenTwice(Incident incident) =>
        incident
            .Of(EvidenceKind.SpokeAsOlder)
            .Any(older =>
                incident
                    .Of(EvidenceKind.Renamed)
                    .Any(renamed =>
                        renamed.Previous == older.Member
                        && renamed.Observer == older.Observer
                        && older.Time - renamed.Time > OnItsWay
                    )
            );

    /// <summary>
    /// It runs, and never answered. Neither did one that was not probed before its trouble, but that one is back as soon as it is
    /// heard.
    /// </summary>
    private static bool IsOutOfReach(Incident incident)
    {
        var staysDown = incident.Of(EvidenceKind.SpokeWhileDown).FirstOrDefault() is { } spoke
            ? !incident.Of(EvidenceKind.Joined).Any(back => (back.Time - spoke.Time).Duration() < Refutation)
            : incident.RanWhileDown && incident.CutOff is null && !incident.IsBack && !incident.IsMutual;
        return staysDown
            && incident.LoneAccuser is not { IsTelling: true }
            && incident.Of(EvidenceKind.ProbeFailed).LastOrDefault() is { } failed
            && !incident.About.Any(piece =>
                piece.HasAnswered && piece.Member == failed.Member && Incident.IsAccusation(piece)
            )
            && !incident.Of(EvidenceKind.ProbeFailed).Any(piece => piece.HasAnswered)
            && !incident.Of(EvidenceKind.ProbedThroughHelpers).Any();
    }

    /// <summary>It runs while others hold it to be down, or it went and came back together with others.</summary>
    private static bool IsSplit(Incident incident) =>
        incident.Downs.Count > 0
        && (
            incident.IsMutual
            || (
                incident.IsBack
                    ? incident.Around.Any(piece =>
                        piece.Kind is EvidenceKind.Joined or EvidenceKind.Refuted
                        && incident.Companions.Contains(piece.Member)
                    )
                    : incident.RanWhileDown
            )
        );

    /// <summary>One member alone accused it, which ran late or was heard by no other, and it proved to be alive.</summary>
    private static bool IsAccusedByTheSick(Incident incident)
    {
        var accusations = incident.Of(EvidenceKind.Suspected, EvidenceKind.Expired).ToList();
        var accusers = accusations.SelectMany(piece => piece.Witnesses).Distinct().ToList();
        return accusers.Count == 1
            && incident.IsBack
            && incident
                .Around.Concat(incident.About)
                .Any(piece =>
                    piece.Observer.HasSameAddress(accusers[0])
                    && piece
                        is { Kind: EvidenceKind.OwnImpairment or EvidenceKind.OwnPoorHealth }
                            // R14.7: silent helpers cost no health at first.
                            or { Kind: EvidenceKind.ProbeFailed, Witnesses.Count: 0, Silent.Count: > 1 }
                );
    }
}
