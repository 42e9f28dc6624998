using System.Globalization;
using System.Net;

namespace Swim.Host;

/// <summary>Why a member went down, or was suspected: the last trouble that it had, made out of what members noticed.</summary>
/// <remarks>
/// One member's evidence tells a part of it; that of several, and of the member itself, tells more. Causes are told from
/// each other by what they leave behind, so they are the most likely ones, not proven ones.
/// </remarks>
public sealed class SwimExplanation
{
    private SwimExplanation(
        IPEndPoint member,
        SwimCause cause,
        string summary,
        IReadOnlyList<SwimHint> hints,
        IReadOnlyList<ExplainedStep> steps
    )
    {
        Member = member;
        Cause = cause;
        Summary = summary;
        Hints = hints;
        Steps = steps;
    }

    /// <summary>The address of the member.</summary>
    public IPEndPoint Member { get; }

    /// <summary>What most likely happened to it.</summary>
    public SwimCause Cause { get; }

    /// <summary>The same in a sentence or two; if nothing went wrong with it, the first of the hints.</summary>
    public string Summary { get; }

    /// <summary>What is wrong with it now, and what to do about it; the oldest first.</summary>
    public IReadOnlyList<SwimHint> Hints { get; }

    /// <summary>What led to it and what followed, in order of time; empty if nothing went wrong.</summary>
    public IReadOnlyList<ExplainedStep> Steps { get; }

    /// <summary>Explains the last trouble of a member.</summary>
    /// <param name="member">The address of the member.</param>
    /// <param name="evidence">
    /// What one or several members noticed (<see cref="ISwimCluster.Evidence"/>), in any order.
    /// </param>
    /// <param name="hints">What the same members say is wrong now (<see cref="ISwimCluster.Hints"/>), in any order.</param>
    public static SwimExplanation Of(
        IPEndPoint member,
        IEnumerable<SwimEvidence> evidence,
        IEnumerable<SwimHint>? hints = null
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
            && (
                incident is null
                || !incident.About.Any(piece => Incident.IsTrouble(piece) && piece.Time >= own.Since)
            )
        )
        {
            return new SwimExplanation(member, own.Cause, own.Summary, now, ExplainedSteps.Of(own));
        }

        if (
            incident is null
            && all.FindLast(piece => piece.Kind is EvidenceKind.OwnIsolation or EvidenceKind.OwnContact)
                is { Kind: EvidenceKind.OwnIsolation } alone
            && now.Count == 0
            && all.TrueForAll(piece => piece.Observer.HasSameAddress(alone.Observer))
        )
        {
            return new SwimExplanation(
                member,
                SwimCause.None,
                $"Nothing is known of {member} itself. {new Isolation(alone, all).Summary}",
                now,
                []
            );
        }

        if (incident is null)
        {
            var others = Incident.Members(all).Take(5).ToList();
            var elsewhere = others.Count == 0 ? "" : $" There was trouble with {string.Join(", ", others)}.";
            var summary =
                now.Count == 0 ? $"Nothing is known that went wrong with {member}.{elsewhere}" : now[0].Text;
            return new SwimExplanation(member, SwimCause.None, summary, now, []);
        }

        var cause = CauseFinder.Find(incident);
        return new SwimExplanation(
            member,
            cause,
            CauseText.Of(cause, incident),
            now,
            ExplainedSteps.Of(cause, incident)
        );
    }

    /// <summary>The summary, and below it the hints and the steps.</summary>
    public override string ToString() =>
        string.Join(
            Environment.NewLine,
            Hints
                .Select(hint => hint.Text)
                .Prepend(Summary)
                .Distinct()
                .Concat(
                    Steps.Select(step =>
                        string.Create(
                            CultureInfo.InvariantCulture,
                            $"{step.Time.UtcDateTime:HH:mm:ss.fff}  {step.Text}"
                        )
                    )
                )
        );
}

/// <summary>A step of an explanation.</summary>
/// <param name="Time">When it was first noticed.</param>
/// <param name="Observers">The members that noticed it, the first one first.</param>
/// <param name="Kind">What they noticed.</param>
/// <param name="Text">The same in words, with the names of members.</param>
public sealed record ExplainedStep(
    DateTimeOffset Time,
    IReadOnlyList<NodeIdentity> Observers,
    EvidenceKind Kind,
    string Text
);
