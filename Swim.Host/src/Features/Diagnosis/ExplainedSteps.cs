namespace Swim.Host;

/// <summary>The steps of an explanation: the evidence that matters, with what several members noticed alike in one.</summary>
internal static class ExplainedSteps
{
    /// <summary>The steps of an incident, in order of time.</summary>
    public static IReadOnlyList<ExplainedStep> Of(SwimCause cause, Incident incident)
    {
        var accusers = incident.About.Select(piece => piece.Observer).ToHashSet();
        var around = incident.Around.Where(piece =>
            piece.Kind switch
            {
                EvidenceKind.OwnContact => false,
                EvidenceKind.OwnConnectionRefused => incident.IsRefusal(piece),
                EvidenceKind.OwnClosedPortReport => incident.IsClosedPort(piece),
                >= EvidenceKind.OwnImpairment => accusers.Contains(piece.Observer),
                _ => IsOfSplit(piece),
            }
        );
        // Packets that a member sent before it left may arrive after its farewell.
        var about = incident.About.Where(piece =>
            cause != SwimCause.Left || piece.Kind != EvidenceKind.SpokeWhileDown
        );
        var own = incident.Own.Where(piece =>
            piece.Kind
                is >= EvidenceKind.OwnRefutation
                    and not (
                        EvidenceKind.OwnContact
                        or EvidenceKind.OwnConnectionRefused
                        or EvidenceKind.OwnClosedPortReport
                    )
            || IsOfSplit(piece)
        );

        // A closed port and the Down that it causes have the same time.
        var pieces = about
            .Concat(own)
            .Concat(around)
            .OrderBy(piece => (piece.Time, piece.Kind != EvidenceKind.OwnClosedPortReport));

        // A hiccup before the trouble must not stand for the pause that caused it.
        var alike = pieces.GroupBy(piece => (KeyOf(piece), piece.Time < incident.About[0].Time));
        return Steps(alike, [.. incident.About, .. incident.Own, .. incident.Around]);

        // A roll call ends with all members Down, which one step says.
        bool IsOfSplit(SwimEvidence piece) =>
            cause == SwimCause.Partition && piece is { Kind: EvidenceKind.Expired, Silent.Count: 0 };
    }

    /// <summary>The steps of an isolation, in order of time. The same happens with every member, so the first few stand for all.</summary>
    public static IReadOnlyList<ExplainedStep> Of(Isolation isolation)
    {
        const int OfKind = 4;
        var kinds = isolation.Evidence.GroupBy(piece => piece.Kind);
        return Steps(kinds.SelectMany(kind => kind.GroupBy(KeyOf).Take(OfKind)), isolation.Evidence);
    }

    private static IReadOnlyList<ExplainedStep> Steps(
        IEnumerable<IEnumerable<SwimEvidence>> groups,
        IReadOnlyList<SwimEvidence> all
    ) => [.. groups.Select(alike => Step([.. alike], all)).OrderBy(step => step.Time)];

    /// <summary>
    /// News reaches many members, and a member may probe often: the first of each is told, and how many followed.
    /// </summary>
    private static object KeyOf(SwimEvidence piece) =>
        piece.Kind switch
        {
            EvidenceKind.Confirmed => (
                piece.Member,
                piece.Incarnation,
                piece.Witnesses is [.., var last] ? last : default
            ),
            EvidenceKind.ProbeFailed or EvidenceKind.ProbedThroughHelpers => (
                piece.Kind,
                piece.Observer,
                piece.Member
            ),
            // Others hear of a suspicion; the one that raised it is the first.
            EvidenceKind.Suspected => (piece.Kind, piece.Member, piece.Incarnation),
            < EvidenceKind.OwnRefutation => (piece.Kind, piece.Member),
            // A loaded machine is late again and again.
            EvidenceKind.OwnImpairment or EvidenceKind.OwnRecovery => (piece.Kind, piece.Observer),
            EvidenceKind.OwnConnectionRefused or EvidenceKind.OwnClosedPortReport => (
                piece.Kind,
                piece.Witnesses is [var first, ..] ? first : default
            ),
            EvidenceKind.OwnSendFailure => (piece.Kind, piece.Observer),
            // What members notice of themselves.
            _ => piece,
        };

    private static ExplainedStep Step(List<SwimEvidence> alike, IReadOnlyList<SwimEvidence> all)
    {
        var (first, observers) = (alike[0], alike.Select(piece => piece.Observer).Distinct().ToList());
        var more = observers.Count switch
        {
            1 => alike.Count > 1 ? $", {alike.Count} times in all" : "",
            2 => " (and so does 1 other)",
            var count => $" (and so do {count - 1} others)",
        };
        var lasted =
            first.Kind == EvidenceKind.Expired ? first.Time - all.LastOrDefault(IsStart)?.Time : null;
        var text = $"{first.Observer.EndPoint} {EvidenceText.Of(first, lasted)}{more}";
        return new ExplainedStep(first.Time, observers, first.Kind, text);

        // Of the suspicion that expired.
        bool IsStart(SwimEvidence piece) =>
            piece.Kind == EvidenceKind.Suspected
            && piece.Time <= first.Time
            && (piece.Observer, piece.Member, piece.Incarnation)
                == (first.Observer, first.Member, first.Incarnation);
    }
}
