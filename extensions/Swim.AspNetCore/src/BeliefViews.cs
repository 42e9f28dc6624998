using System.Text.Json.Serialization;

namespace Swim.AspNetCore;

/// <summary>What several members believe, where they disagree, and who cannot reach whom.</summary>
/// <param name="Time">When the last answer arrived.</param>
/// <param name="Observers">The members that were asked, the one that serves the dashboard first.</param>
/// <param name="Differing">The number of members on which they disagree.</param>
/// <param name="Members">
/// The first of those, at most 100. Where the request names a member, that one comes first, whether they disagree or not.
/// </param>
/// <param name="Links">Who cannot reach whom, at most 400; those of the member that the request names come first.</param>
/// <param name="Active">The number of members that could be asked: this one, and those that it holds to be alive or suspect.</param>
/// <param name="Missed">The members that others list as down, and of which this one has no record.</param>
internal sealed record BeliefsView(
    DateTime Time,
    IReadOnlyList<ObserverView> Observers,
    int Differing,
    IReadOnlyList<MemberBeliefsView> Members,
    IReadOnlyList<LinkView> Links,
    int Active,
    IReadOnlyList<MissedView>? Missed = null
);

/// <summary>A member that others list as down, and of which this one has no record.</summary>
/// <param name="Identity">The latest identity that they know at its address.</param>
/// <param name="EndPoint">Its address.</param>
/// <param name="Incarnation">The incarnation at which it was declared Down.</param>
/// <param name="IsRemoved">Whether an operator has removed it.</param>
internal sealed record MissedView(
    string Identity,
    [property: JsonPropertyName("endpoint")] string EndPoint,
    int Incarnation,
    bool IsRemoved
);

/// <summary>A member that was asked what it believes.</summary>
/// <param name="EndPoint">Its address.</param>
/// <param name="Name">What it calls itself; null if it has no name.</param>
/// <param name="IsSelf">Whether this is the member that serves the dashboard.</param>
/// <param name="HasAnswered">Whether it answered; if not, the figures are 0.</param>
/// <param name="Alive">The members that it believes to be alive, itself included.</param>
/// <param name="Suspect">Those that it suspects.</param>
/// <param name="Down">Those that it believes to have crashed.</param>
/// <param name="Left">Those that it believes to have left.</param>
/// <param name="LocalHealth">Its view of its own health; 0 is good.</param>
/// <param name="IsImpaired">Whether its host runs late.</param>
/// <param name="Differing">The number of members of which it believes something else than most.</param>
/// <param name="IsComplete">Whether its answer lists all members that it knows.</param>
internal sealed record ObserverView(
    [property: JsonPropertyName("endpoint")] string EndPoint,
    string? Name,
    bool IsSelf,
    bool HasAnswered,
    int Alive,
    int Suspect,
    int Down,
    int Left,
    int LocalHealth,
    bool IsImpaired,
    int Differing,
    bool IsComplete = true
);

/// <summary>What the observers believe of a member.</summary>
/// <param name="EndPoint">Its address.</param>
/// <param name="Name">What it calls itself; null if it has no name.</param>
/// <param name="Beliefs">
/// The status at each observer, in their order: alive, suspect, down, left or unknown; null if that one did not answer, or cannot
/// say.
/// </param>
internal sealed record MemberBeliefsView(
    [property: JsonPropertyName("endpoint")] string EndPoint,
    string? Name,
    IReadOnlyList<string?> Beliefs
);

/// <summary>A member that cannot reach another as it should.</summary>
/// <param name="From">The address of the one that probes.</param>
/// <param name="FromName">What it calls itself; null if it has no name.</param>
/// <param name="To">The address of the one that it does not reach.</param>
/// <param name="ToName">What that one calls itself; null if it has no name.</param>
/// <param name="State">
/// helpers: it answers only through others. suspect: it gave no answer lately. down: it is held to be down, and others reach it.
/// </param>
internal sealed record LinkView(string From, string? FromName, string To, string? ToName, string State);
