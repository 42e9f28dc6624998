using Swim.Core.Leases;
using Swim.Host;
using Verdict = Swim.Core.Leases.Verdict<Swim.NodeIdentity>;

namespace Swim.Partitioning;

/// <summary>Says why this member does not hold a lease, for the log and for hints.</summary>
internal static class LeaseReasons
{
    public static readonly LeaseStatus NotJoined = new(null, "this member has not joined the cluster yet");

    /// <summary>The status while the first polls are unanswered, as in each healthy start. If no answer comes, another reason replaces this status.</summary>
    public static readonly LeaseStatus Asking = new(
        null,
        "this member is asking the others who holds its lease"
    );

    public static LeaseStatus Of(Verdict verdict, LeaseSettings settings, LeaseMembers members) =>
        verdict switch
        {
            { IsSeedsSilent: true } when !members.View.Permit.MayFoundLease => NotAdmitted(members.View),

            // The verdict dates from before the admission, and the next poll replaces it.
            { IsSeedsSilent: true } when !members.Surroundings.MayBeUnheard() => Asking,
            Verdict.Holds holds => new(holds.number, "this member holds its lease"),
            Verdict.Lost lost => new(null, TextOf(lost.loss)),
            Verdict.HeldBy held => new(
                null,
                $"it runs at {members.Snapshot.Describe(held.holder)}, which holds its lease"
            ),
            Verdict.StillRunning running => new(
                null,
                $"it is still running at {members.Snapshot.Describe(running.at)}"
            ),
            Verdict.VotersSilent { silent: var silent } => new(
                null,
                $"it may be running at {NamesOf([.. silent], members.Snapshot)}, which this member cannot reach. {Outlook(settings, members, silent)}",
                IsStuck: true
            ),
            Verdict.VotersCutOff { running: var running } => CutOffFrom([.. running], members.Snapshot),
            Verdict.AwaitsWitness { reserving: { IsEmpty: false } reserving } => CutOffFrom(
                [.. reserving],
                members.Snapshot
            ),
            Verdict.SeedsUnmet { seeds: var seeds } => new(
                null,
                $"it may be running at {string.Join(", ", seeds.Take(3).Select(seed => seed.EndPoint))}, which its seeds name but this member has never reached. Restore the network to those instances, or take them out of the seeds if they do not run",
                IsStuck: true
            ),
            { IsSeedsSilent: true } => new(
                null,
                $"it may be running at other members, which do not answer. {Outlook(settings, members, members.View.Silences.Keys)}",
                IsStuck: true
            ),
            { IsVotersUnknown: true } => new(
                null,
                $"most voters have ended while this member heard no holder, so it may be running at their successors. {SuccessorOutlook(settings)}",
                IsStuck: true
            ),
            { IsHeldElsewhere: true } => new(null, "another member holds its lease"),
            { IsAsking: true } or { IsAwaitsWitness: true } => Asking,
            { IsNotChosen: true } => new(null, "its Filter does not choose this member"),
            { IsSettling: true } => new(
                null,
                $"the oldest member takes it {SecondsOf(settings.Times.SettleTime)} s after joining (SettleTime)"
            ),
            { IsPassing: true } => new(null, "its lease is passing to another member"),
            _ => NotJoined,
        };

    /// <summary>R17.12: the status of work at a member that is not admitted. It is stuck only once the wait is no longer that of a normal start.</summary>
    public static LeaseStatus NotAdmitted(MemberView view) =>
        view.Permit.Obstacle is { } obstacle
            ? new(null, $"it may be running at the seeds. {obstacle.TrimEnd('.')}", IsStuck: true)
            : NotJoined;

    private static LeaseStatus CutOffFrom(NodeIdentity[] running, SwimSnapshot<NodeIdentity> snapshot) =>
        new(
            null,
            $"it may be running at {NamesOf(running, snapshot)}, which this member cannot reach. The witness shows that it is no crash, so it waits for an answer{SharedTableAdvice(running, snapshot)}",
            IsStuck: true
        );

    private static string TextOf(Loss loss) =>
        loss switch
        {
            Loss.NoQuorum => "too few members have answered this one within LeaseTime",
            Loss.Rejected => "the machines of the other members reject its packets",
            Loss.Stopped => "this member no longer runs it",
            Loss.Failed => "it has failed here repeatedly",
            Loss.Moved => "it is moving to another member, which spreads the load",
            Loss.TakenOver => "another member has taken its lease over",
            Loss.HolderRevived => "its former holder has not ended after all",
            _ => "this member has taken a new identity",
        };

    private static string NamesOf(NodeIdentity[] members, SwimSnapshot<NodeIdentity> snapshot)
    {
        var names = string.Join(", ", members.Take(3).Select(member => snapshot.Describe(member)));
        return members.Length > 3 ? $"{names} and {members.Length - 3} more" : names;
    }

    private static string RemovalAdvice(
        IEnumerable<NodeIdentity> silent,
        SwimSnapshot<NodeIdentity> snapshot
    ) =>
        silent.Where(one => snapshot.StandingOf(one) != Standing.Active).ToList() is [_, ..] inactive
            ? $". If those processes have ended, and no other instance runs where this member cannot reach it, run: {ProcessEnds.RemovalCommands(inactive.Take(Electorate.MaxVoters))}"
            : "";

    /// <summary>
    /// Returns advice if one of the processes is unknown, because the row of an unknown process may belong to another cluster that shares the table.
    /// </summary>
    private static string SharedTableAdvice(
        IEnumerable<NodeIdentity> running,
        SwimSnapshot<NodeIdentity> snapshot
    ) =>
        running.Any(one => snapshot.StandingOf(one) == Standing.Unknown)
            ? ". If another cluster shares the table of the witness instead, give each cluster its own ClusterName"
            : "";

    private static string Outlook(
        LeaseSettings settings,
        LeaseMembers members,
        IEnumerable<NodeIdentity> silent
    ) =>
        settings switch
        {
            _ when members.Surroundings.IsStrict =>
                $"With StrictGuarantees it waits for a quorum{RemovalAdvice(silent, members.Snapshot)}",
            { Times.MaxPartitionTime.Value: var ticks } =>
                $"It continues without them after {SecondsOf(ticks)} s (MaxPartitionTime), or later if further members fall silent",
            { WaitsForEvidence: true } =>
                $"It waits until they answer, or the seeds, their machines or a witness show for two minutes that they have ended{RemovalAdvice(silent, members.Snapshot)}",
            _ =>
                $"It waits until they answer, or an operator removes them{RemovalAdvice(silent, members.Snapshot)}",
        };

    private static string SuccessorOutlook(LeaseSettings settings) =>
        settings.Times.MaxPartitionTime is { Value: var ticks }
            ? $"It continues after {Math.Max(120, SecondsOf(ticks))} s"
            : "It continues after two minutes, once it has met the new instances that its seeds list";

    private static double SecondsOf(long ticks) => TimeSpan.FromTicks(ticks).TotalSeconds;
}
