using System.Text.Json.Serialization;

namespace Swim.AspNetCore;

/// <summary>A member as the JSON has it.</summary>
/// <param name="Identity">Endpoint and generation, as in <c>10.0.0.1:7946#1764000000000000</c>.</param>
/// <param name="EndPoint">The endpoint at which it is reached; one row per endpoint.</param>
/// <param name="Generation">Distinguishes this generation of the member from earlier ones at the endpoint.</param>
/// <param name="Status">alive, suspect, down or left.</param>
/// <param name="Incarnation">
/// How often it refuted under this identity; of one that is down, the incarnation at which it was declared Down.
/// </param>
/// <param name="ChangedAt">The time of the last change of its status, identity or incarnation here.</param>
/// <param name="IsSelf">Whether this is the member that serves the dashboard.</param>
/// <param name="Name">What it calls itself; null if it has no name.</param>
/// <param name="Tags">What else it says of itself.</param>
/// <param name="IsRemoved">Whether its status is left because an operator has removed it.</param>
internal sealed record MemberView(
    string Identity,
    [property: JsonPropertyName("endpoint")] string EndPoint,
    ulong Generation,
    string Status,
    int Incarnation,
    DateTime ChangedAt,
    bool IsSelf,
    string? Name,
    IReadOnlyDictionary<string, string> Tags,
    bool IsRemoved
);

/// <summary>An event of the member.</summary>
/// <param name="Number">Counts the events of this process from 1.</param>
/// <param name="Time">The time at which it was observed here.</param>
/// <param name="Kind">
/// member-up, member-suspected, member-refuted, member-down or member-renamed; of this member itself active, idle,
/// defunct, rejoined, self-refuted or address-conflict; of its link to another, link-impaired or link-restored.
/// </param>
/// <param name="Identity">The member that it is about, by its identity after the event.</param>
/// <param name="Previous">The identity before, if it was another at the same endpoint.</param>
/// <param name="Cause">
/// probe, gossip, refutation, timer, leave or identity-change; null for what was found by comparison, after the
/// dashboard had lost events.
/// </param>
internal sealed record EventView(
    long Number,
    DateTime Time,
    string Kind,
    string Identity,
    string? Previous,
    string? Cause
);

/// <summary>
/// The member that serves the dashboard. Its local health (R14.1) is from 0, which is good, to 7, and it is impaired while
/// its process runs late (R14.4). The counts of members by status include itself. The hints are those about itself.
/// The last trouble is the time of the latest event that a healthy cluster does not have; null if there was none.
/// The hints about others are those that name another member as a cause of trouble. The dashboard has seen no event before its start.
/// </summary>
internal sealed record StatusView(
    string Identity,
    [property: JsonPropertyName("endpoint")] string EndPoint,
    string BoundTo,
    ulong Generation,
    int Incarnation,
    string Connection,
    int LocalHealth,
    bool IsImpaired,
    bool HasLeft,
    int Alive,
    int Suspect,
    int Down,
    int Left,
    int UpdatesBacklog,
    int CustomBroadcastBacklog,
    bool AllowsControl,
    StatisticsView Statistics,
    IReadOnlyList<HintView> Hints,
    DateTime? LastTroubleAt,
    IReadOnlyList<HintView> HintsAboutOthers,
    DateTime? StartedAt
);

/// <summary>The figures of the member since it started.</summary>
internal sealed record StatisticsView(
    long PacketsReceived,
    long BytesReceived,
    long PacketsSent,
    long BytesSent,
    IReadOnlyDictionary<string, long> PacketsRefused,
    long ReceiveQueueDrops,
    long SendFailures,
    long ReceiveFailures,
    long ProbeCyclesIncomplete,
    long ProbesAnswered,
    long ProbesAnsweredIndirectly,
    long ProbesFailed
);

/// <summary>A probe that ended.</summary>
/// <param name="Target">The member that was probed.</param>
/// <param name="StartedAt">The time at which its Ping was sent.</param>
/// <param name="RoundTripMilliseconds">The time to the answer; null if there was none.</param>
/// <param name="WasIndirect">Whether a helper forwarded the answer.</param>
internal sealed record ProbeView(
    string Target,
    DateTime StartedAt,
    double? RoundTripMilliseconds,
    bool WasIndirect
);

/// <summary>The packets of one kind that were sent and received since the start.</summary>
internal sealed record MessageView(
    string Kind,
    long PacketsSent,
    long BytesSent,
    long PacketsReceived,
    long BytesReceived
);

/// <summary>Counters of the member since it started, as they were at one moment.</summary>
/// <param name="Time">That moment.</param>
/// <param name="PacketsSent">The packets of all kinds that it sent.</param>
/// <param name="PacketsReceived">The packets of all kinds that it received.</param>
/// <param name="Alarms">
/// Those that stand still while all is well, by name, such as probes-failed; none that is 0. Suspicions and link faults are
/// counted since the dashboard started.
/// </param>
internal sealed record CounterView(
    DateTime Time,
    long PacketsSent,
    long PacketsReceived,
    IReadOnlyDictionary<string, long> Alarms
);

/// <summary>All that a browser needs to begin, or to begin again.</summary>
/// <param name="Time">The time of this view.</param>
/// <param name="RefreshSeconds">The longest silence of the stream.</param>
/// <param name="Status">The current state of the member.</param>
/// <param name="Members">All rows, this member first.</param>
/// <param name="Events">The latest events that are kept, the latest last.</param>
/// <param name="Probes">The latest probes that ended.</param>
/// <param name="Messages">The current counts of all kinds.</param>
/// <param name="Counters">The counters of the last minutes, one for each second, the latest last.</param>
internal sealed record SnapshotView(
    DateTime Time,
    double RefreshSeconds,
    StatusView Status,
    IReadOnlyList<MemberView> Members,
    IReadOnlyList<EventView> Events,
    IReadOnlyList<ProbeView> Probes,
    IReadOnlyList<MessageView> Messages,
    IReadOnlyList<CounterView> Counters
);

/// <summary>What changed since the snapshot or the update before.</summary>
/// <param name="Time">The time of this view.</param>
/// <param name="Status">The current state of the member.</param>
/// <param name="Members">The rows that changed.</param>
/// <param name="Forgotten">The endpoints of rows that were dropped.</param>
/// <param name="Events">What happened, the latest last.</param>
/// <param name="Probes">The probes that ended.</param>
/// <param name="Messages">The current counts of all kinds.</param>
/// <param name="Counters">The counters of the seconds that passed, the latest last.</param>
internal sealed record UpdateView(
    DateTime Time,
    StatusView Status,
    IReadOnlyList<MemberView> Members,
    IReadOnlyList<string> Forgotten,
    IReadOnlyList<EventView> Events,
    IReadOnlyList<ProbeView> Probes,
    IReadOnlyList<MessageView> Messages,
    IReadOnlyList<CounterView> Counters
);

/// <summary>The answer of a member to a query.</summary>
/// <param name="Identity">The member that answered.</param>
/// <param name="Name">What it calls itself; null if it has no name.</param>
/// <param name="Milliseconds">The time from the question to the answer.</param>
/// <param name="Payload">The answer, in Base64.</param>
/// <param name="Text">The answer as text; null if it is not UTF-8.</param>
internal sealed record AnswerView(
    string Identity,
    string? Name,
    double Milliseconds,
    byte[] Payload,
    string? Text
);

/// <summary>A key of the cluster (R18.3): who accepts it, and who sends with it.</summary>
/// <param name="Id">Names the key without telling it.</param>
/// <param name="IsInstalled">Whether all members are to accept it; otherwise it is being removed.</param>
/// <param name="Accepting">The members that accept it.</param>
/// <param name="Sending">The members that send with it.</param>
/// <param name="Members">All active members.</param>
internal sealed record KeyView(string Id, bool IsInstalled, int Accepting, int Sending, int Members);

/// <summary>The keys of the cluster.</summary>
/// <param name="Keys">The keys that members accept; the one that all are to use first.</param>
/// <param name="Awaited">The members that a change of keys waits for.</param>
/// <param name="UnableToSave">The members that cannot save new keys.</param>
internal sealed record KeysView(
    IReadOnlyList<KeyView> Keys,
    IReadOnlyList<string> Awaited,
    IReadOnlyList<string> UnableToSave
);

/// <summary>The key that a step was about.</summary>
internal sealed record KeyStepView(string Key);

/// <summary>That an event was published.</summary>
internal sealed record PublishedView(string Published);

/// <summary>That the member left.</summary>
internal sealed record LeftView(string Left, string? Name);

/// <summary>Why a request was refused, and what would be right.</summary>
internal sealed record ErrorView(string Error);
