using System.Net;
using System.Text.Json.Serialization;

namespace Swim.Host;

/// <summary>
/// A diagnosis of why a member most recently went Down or was suspected, derived from what members observed.
/// </summary>
/// <remarks>
/// Evidence from several members, including the affected one, gives a more complete result than that of one.
/// The cause is inferred from its symptoms, so it is the most likely one and not a proven one.
/// </remarks>
public sealed class SwimExplanation
{
    private SwimExplanation(
        IPEndPoint member,
        Trouble trouble,
        List<SwimHint> hints,
        IReadOnlyList<ExplainedStep> steps
    ) => (Member, Cause, Summary, Hints, Steps) = (member, trouble.Cause, trouble.Text, hints, steps);

    /// <summary>The address of the member that the explanation is about.</summary>
    [JsonConverter(typeof(SwimValueJsonConverterFactory))]
    public IPEndPoint Member { get; }

    /// <summary>The most likely cause of the member's latest failure or suspicion.</summary>
    public SwimCause Cause { get; }

    /// <summary>
    /// A description of the cause in one or two sentences. If the member has not failed, this is the text of
    /// the first hint.
    /// </summary>
    public string Summary { get; }

    /// <summary>The member's current problems and how to fix them, oldest first.</summary>
    public IReadOnlyList<SwimHint> Hints { get; }

    /// <summary>
    /// The observations before and after the failure, in chronological order. The list is empty if the member
    /// has not failed.
    /// </summary>
    public IReadOnlyList<ExplainedStep> Steps { get; }

    /// <summary>Explains why a member most recently went Down or was suspected.</summary>
    /// <param name="member">The address of the member.</param>
    /// <param name="evidence">
    /// The <see cref="ISwimCluster.Evidence"/> of one or more members, in any order.
    /// </param>
    /// <param name="hints">The <see cref="ISwimCluster.Hints"/> of those members, in any order.</param>
    public static SwimExplanation Of(
        IPEndPoint member,
        IEnumerable<SwimEvidence> evidence,
        IEnumerable<SwimHint>? hints = null
    ) => OfSources(member, evidence, hints, sources: []);

    /// <summary>Explains the same for an operator. If nothing is wrong, the summary names the sources, which are addresses of members and files of recordings.</summary>
    internal static SwimExplanation OfSources(
        IPEndPoint member,
        IEnumerable<SwimEvidence> evidence,
        IEnumerable<SwimHint>? hints,
        IReadOnlyList<string> sources
    )
    {
        ArgumentNullException.ThrowIfNull(member);
        ArgumentNullException.ThrowIfNull(evidence);
        var now = (hints ?? [])
            .Where(hint => hint.Member.Equals(member) && hint.Kind != SwimHintKind.NoSeeds)
            .OrderBy(hint => hint.Since)
            .DistinctBy(hint => hint.Text)
            .ToList();

        var all = evidence.OrderBy(piece => piece.Time).ToList();
        var incident = Incident.Last(member, all);

        // Of a member that was alone, others may have noticed nothing.
        if (
            Isolation.Last(member, all, DateTimeOffset.MaxValue) is { } own
            && (own.IsTelling || !own.IsOver)
            && incident?.About.Any(piece => Incident.IsTrouble(piece) && piece.Time >= own.Since) != true
        )
        {
            return new(member, own.Trouble, now, ExplainedSteps.Of(own));
        }

        if (incident is null)
        {
            return new(
                member,
                new(SwimCause.None, now.Count > 0 ? now[0].Text : NothingKnown(member, all, sources)),
                now,
                []
            );
        }

        var trouble = Trouble.Of(incident);
        return new(member, trouble, now, ExplainedSteps.Of(trouble.Cause, incident));
    }

    /// <summary>Returns the summary, the hints and the steps as text of several lines.</summary>
    public override string ToString()
    {
        var steps = Steps.Select(step =>
            FormattableString.Invariant($"{step.Time.UtcDateTime:HH:mm:ss.fff}  {step.Text}")
        );
        var texts = Hints.Select(hint => hint.Text).Prepend(Summary).Distinct();
        return string.Join(Environment.NewLine, texts.Concat(steps));
    }

    /// <summary>Says why, if the only witness is alone; and otherwise where there was trouble, the latest first.</summary>
    private static string NothingKnown(
        IPEndPoint member,
        List<SwimEvidence> all,
        IReadOnlyList<string> sources
    )
    {
        if (
            all.FindLast(piece => piece.Kind is EvidenceKind.OwnIsolation or EvidenceKind.OwnContact)
                is { Kind: EvidenceKind.OwnIsolation } alone
            && all.TrueForAll(piece => piece.Observer.HasSameAddress(alone.Observer))
        )
        {
            return $"Nothing is known of {member} itself. {new Isolation(alone, all).Trouble.Text}";
        }

        var others = all.Where(piece => piece.Kind < EvidenceKind.OwnRefutation && Incident.IsTrouble(piece))
            .OrderByDescending(piece => piece.Time)
            .Select(piece => piece.Member.EndPoint)
            .Distinct();
        var elsewhere = others.Any() ? $" There was trouble with {string.Join(", ", others.Take(5))}." : "";
        return sources.Count == 0
            ? $"The given observations show no problem with {member}.{elsewhere}"
            : $"The observations of {EvidenceText.Listed([.. sources])} show no problem with {member}.{elsewhere} "
                + "A member knows only what it has observed since it started, so run 'swim doctor' to check the whole cluster.";
    }
}

/// <summary>
/// One entry in the timeline of a <see cref="SwimExplanation"/>: an observation, and the members that made
/// it.
/// </summary>
/// <param name="Time">The time at which the observation was first made.</param>
/// <param name="Observers">The members that made the observation, earliest first.</param>
/// <param name="Kind">The kind of the observation.</param>
/// <param name="Text">A description of the observation, with the names of the members.</param>
public sealed record ExplainedStep(
    DateTimeOffset Time,
    IReadOnlyList<NodeIdentity> Observers,
    EvidenceKind Kind,
    string Text
);
