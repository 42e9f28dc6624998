using System.Globalization;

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
                    and not (EvidenceKind.OwnContact or EvidenceKind.OwnConnectionRefused)
            || IsOfSplit(piece)
        );

        return
        [
            .. about
                .Concat(own)
                .Concat(around)
                .OrderBy(piece => piece.Time)
                // A hiccup before the trouble must not stand for the pause that caused it.
                .GroupBy(piece => (object)(KeyOf(piece), piece.Time < incident.About[0].Time))
                .Select(alike => Step(alike, incident))
                .OrderBy(step => step.Time),
        ];

        // A roll call ends with all members Down, which one step says.
        bool IsOfSplit(SwimEvidence piece) =>
            cause == SwimCause.Partition && piece is { Kind: EvidenceKind.Expired, Silent.Count: 0 };
    }

    /// <summary>The steps of an isolation, in order of time. The same happens with every member, so the first few stand for all.</summary>
    public static IReadOnlyList<ExplainedStep> Of(Isolation isolation)
    {
        const int OfKind = 4;
        var incident = new Incident(isolation.Member, [], isolation.Evidence, [], isolation.Evidence);
        return
        [
            .. isolation
                .Evidence.GroupBy(piece => piece.Kind)
                .SelectMany(alike => alike.GroupBy(KeyOf).Take(OfKind))
                .Select(alike => Step(alike, incident))
                .OrderBy(step => step.Time),
        ];
    }

    /// <summary>
    /// News reaches many members, and a member may probe often: the first of each is told, and how many followed.
    /// </summary>
    private static object KeyOf(SwimEvidence piece) =>
        piece.Kind switch
        {
            EvidenceKind.Confirmed => (piece.Member, piece.Incarnation, piece.Witnesses[^1]),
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
            EvidenceKind.OwnConnectionRefused => (piece.Kind, piece.Witnesses[0]),
            EvidenceKind.OwnSendFailure => (piece.Kind, piece.Observer),
            // What members notice of themselves.
            _ => piece,
        };

    private static ExplainedStep Step(IGrouping<object, SwimEvidence> alike, Incident incident)
    {
        var first = alike.First();
        var observers = alike.Select(piece => piece.Observer).Distinct().ToList();
        var others = observers.Count switch
        {
            1 => "",
            2 => " (and so does 1 other)",
            var count => string.Create(CultureInfo.InvariantCulture, $" (and so do {count - 1} others)"),
        };
        var again =
            observers.Count == 1 && alike.Count() > 1
                ? string.Create(CultureInfo.InvariantCulture, $", {alike.Count()} times in all")
                : "";
        var lasted = first.Kind == EvidenceKind.Expired ? incident.LengthOf(first) : null;
        return new ExplainedStep(
            first.Time,
            observers,
            first.Kind,
            $"{first.Observer.EndPoint} {EvidenceText.Of(first, lasted)}{again}{others}"
        );
    }
}
