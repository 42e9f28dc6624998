using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Swim.Host;
using static Swim.AspNetCore.EnumNames;

namespace Swim.AspNetCore;

/// <summary>Says why a member went down, with the evidence of the member that serves the dashboard.</summary>
internal static class Why
{
    public static Task AnswerAsync(HttpContext context, ISwimCluster cluster)
    {
        if (!MemberAddress.TryRead(context, out var member, out var refusal))
        {
            return refusal;
        }

        var evidence = cluster.Evidence;
        var explanation = SwimExplanation.OfSources(
            member,
            evidence,
            cluster.Hints,
            [$"{cluster.Identity.EndPoint}"]
        );

        // The page shows the explanation alone, which is much shorter.
        var isShort = context.Request.Query["evidence"] == "none";
        var view = ViewOf(explanation, isShort ? [] : evidence);
        return Answer.JsonAsync(context, StatusCodes.Status200OK, view, DashboardJson.Default.WhyView);
    }

    public static WhyView ViewOf(SwimExplanation explanation, IEnumerable<SwimEvidence> evidence) =>
        new(
            explanation.Member.ToString(),
            Hyphenated(explanation.Cause),
            explanation.Summary,
            [.. explanation.Hints.Select(ViewOf)],
            [
                .. explanation.Steps.Select(step => new StepView(
                    step.Time.UtcDateTime,
                    Hyphenated(step.Kind),
                    Names(step.Observers),
                    step.Text
                )),
            ],
            [.. evidence.Select(ViewOf)]
        );

    public static HintView ViewOf(SwimHint hint) =>
        new(
            hint.Since,
            hint.Observer.ToString(),
            Hyphenated(hint.Kind),
            hint.Text,
            $"{hint.Member}",
            hint.IsCause
        );

    private static EvidenceView ViewOf(SwimEvidence piece) =>
        new(
            piece.Time,
            piece.Observer.ToString(),
            Hyphenated(piece.Kind),
            piece.Member.ToString(),
            piece.Previous.ToString(),
            piece.Incarnation,
            piece.ProbeNumber,
            Names(piece.Witnesses),
            Names(piece.Silent),
            piece.Wanted,
            piece.Allowed.TotalSeconds,
            piece.HasAnswered
        );

    /// <summary>The evidence of an answer, without the kinds that this version lacks.</summary>
    public static IEnumerable<SwimEvidence> EvidenceOf(WhyView view) =>
        from piece in view.Evidence
        let kind = Parse<EvidenceKind>(piece.Kind)
        where kind.HasValue
        select new SwimEvidence(
            piece.Time,
            Identity(piece.Observer),
            kind.Value,
            Identity(piece.Member),
            Identity(piece.Previous),
            piece.Incarnation,
            piece.ProbeNumber,
            [.. piece.Witnesses.Select(Identity)],
            [.. piece.Silent.Select(Identity)],
            piece.Wanted,
            TimeSpan.FromSeconds(piece.AllowedSeconds),
            piece.HasAnswered
        );

    /// <summary>The hints of an answer about that member, without the kinds that this version lacks.</summary>
    public static IEnumerable<SwimHint> HintsOf(WhyView view, IPEndPoint member) =>
        from hint in view.Hints
        let kind = Parse<SwimHintKind>(hint.Kind)
        where kind.HasValue
        select new SwimHint(kind.Value, hint.Since, Identity(hint.Observer), member, hint.Text);

    private static NodeIdentity Identity(string text) =>
        NodeIdentity.TryParse(text, out var identity)
            ? identity
            : throw new JsonException($"'{text}' is no identity.");

    private static IReadOnlyList<string> Names(IEnumerable<NodeIdentity> members) =>
        [.. members.Select(member => member.ToString())];
}

/// <summary>Why a member went down.</summary>
/// <param name="Member">The address of the member.</param>
/// <param name="Cause">What most likely happened, such as crashed, paused or partition; none if nothing went wrong.</param>
/// <param name="Summary">The same in a sentence or two.</param>
/// <param name="Hints">What is wrong with it now, and what to do about it.</param>
/// <param name="Steps">What led to it and what followed.</param>
/// <param name="Evidence">
/// All that this member noticed of late, of any member. Those who ask several members put it together. Empty where the request
/// says <c>evidence=none</c>.
/// </param>
internal sealed record WhyView(
    string Member,
    string Cause,
    string Summary,
    IReadOnlyList<HintView> Hints,
    IReadOnlyList<StepView> Steps,
    IReadOnlyList<EvidenceView> Evidence
);

/// <summary>A <see cref="SwimHint"/> about the member at an address. A cause explains the troubles of features.</summary>
internal sealed record HintView(
    DateTimeOffset Since,
    string Observer,
    string Kind,
    string Text,
    string? Member = null,
    bool IsCause = false
);

/// <summary>A step of an explanation.</summary>
/// <param name="Time">When it was first noticed.</param>
/// <param name="Kind">What was noticed.</param>
/// <param name="Observers">The members that noticed it.</param>
/// <param name="Text">The same in words.</param>
internal sealed record StepView(DateTime Time, string Kind, IReadOnlyList<string> Observers, string Text);

/// <summary>What a member noticed; see <see cref="SwimEvidence"/>.</summary>
internal sealed record EvidenceView(
    DateTimeOffset Time,
    string Observer,
    string Kind,
    string Member,
    string Previous,
    ushort Incarnation,
    uint ProbeNumber,
    IReadOnlyList<string> Witnesses,
    IReadOnlyList<string> Silent,
    int Wanted,
    double AllowedSeconds,
    bool HasAnswered
);
