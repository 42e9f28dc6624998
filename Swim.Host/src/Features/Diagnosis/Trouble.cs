using System.Net;
using static Swim.Host.EvidenceText;

namespace Swim.Host;

/// <summary>
/// What is wrong with a member, and what to do about it, for readers who know nothing of the protocol. A hint gives it while it
/// lasts, and an explanation afterwards, in the same words.
/// </summary>
internal sealed record Trouble(SwimCause Cause, string Text)
{
    /// <summary>Of a trouble that a member notices while it lasts.</summary>
    public SwimHintKind HintKind =>
        Cause switch
        {
            SwimCause.AddressConflict => SwimHintKind.AddressConflict,
            SwimCause.ClockBehind => SwimHintKind.ClockBehind,
            SwimCause.LostLink => SwimHintKind.LostLink,
            SwimCause.WrongAddress => SwimHintKind.WrongAddress,
            SwimCause.Partition => SwimHintKind.CutOff,
            SwimCause.OthersGone => SwimHintKind.OthersGone,
            _ => SwimHintKind.Silence,
        };

    /// <summary>What most likely happened. The first that fits is taken, and those that leave the clearest signs come first.</summary>
    public static Trouble Of(Incident incident)
    {
        var member = incident.Member;

        return incident switch
        {
            { IsTakenTwice: true } => AddressConflict(member),
            { HasLeft: true } => new(
                SwimCause.Left,
                $"{member} announced that it was leaving. This is a normal shutdown."
            ),
            _ when incident.Of(EvidenceKind.SpokeAsOlder).Any() => ClockBehind(
                $"{member} restarted with a clock that was behind, so the other members ignored it as an older process until it renewed its identity"
            ),
            { IsBackAsAnother: true } => Restarted(incident),
            { HadClosedPort: true, IsBack: true } => new(
                SwimCause.Partition,
                $"{member} was declared down because its port was reported as closed, but the same process answered again. Look for a firewall that rejected its packets at {Time(incident.Around.Last(incident.IsClosedPort).Time)}, and let it drop packets instead, or turn FastCrashDetection off."
            ),
            { IsOutOfReach: true } => WrongAddress(
                $"{member} can send packets, but no member ever reached it at that address"
            ),
            { CutOff: { } alone } => alone.Member.Equals(member) ? alone.Trouble : HeldDown(member, alone),
            { LoneAccuser.Cause: SwimCause.Paused, IsBack: true } => Paused(incident),
            { IsAccusedByTheSick: true } => StarvedAccuser(incident),
            { IsSplit: true } => Split(incident),
            { LastChange.Kind: EvidenceKind.Renamed } => Restarted(incident),
            { Downs.Count: > 0, IsBack: true } => Paused(incident),
            { LoneAccuser: { Cause: SwimCause.Silence, IsTelling: true } alone, IsRefusing: false } =>
                HeldDown(member, alone),
            { Downs.Count: > 0 } => Crashed(incident),
            {
                LastChange.Kind: EvidenceKind.Suspected,
                About: [.., { Kind: not EvidenceKind.ProbedThroughHelpers }]
            } => new(
                SwimCause.Suspected,
                $"{member} has not answered since {Time(incident.Began)}, and is suspected. It will be declared down unless it answers soon. Ask again in a few seconds."
            ),
            _ when incident.Of(EvidenceKind.ProbedThroughHelpers).Any() => LostLink(member, incident.Accuser),
            _ => new(
                SwimCause.SlowAnswers,
                incident.IsBack
                    ? $"{member} answered too late, but refuted the suspicion in time. Its process or its network was slow. No action is needed unless this repeats."
                    : $"{member} missed a probe at {Time(incident.Began)}, and nothing more is known. No action is needed unless this repeats."
            ),
        };
    }

    public static Trouble AddressConflict(IPEndPoint member) =>
        new(
            SwimCause.AddressConflict,
            $"Two processes use the address {member}, and each keeps replacing the other in the cluster. Stop one, or give it another address with Bind or Advertise."
        );

    public static Trouble LostLink(IPEndPoint member, IPEndPoint other) =>
        new(
            SwimCause.LostLink,
            $"The network between {member} and {other} loses their packets: they reach each other only through other members, or over TCP. Allow UDP between the two, in both directions."
        );

    // The caller describes the symptom, because the member itself and the others observe different ones.
    public static Trouble ClockBehind(string sign) =>
        new(SwimCause.ClockBehind, $"{sign}. Correct the clock of its machine, and synchronize it with NTP.");

    public static Trouble WrongAddress(string sign) =>
        new(
            SwimCause.WrongAddress,
            $"{sign}: it advertises a wrong address, or a firewall or NAT blocks the packets. Set Advertise to an address that the others can reach, and allow UDP to its port."
        );

    private static Trouble Restarted(Incident incident) =>
        new(
            SwimCause.Restarted,
            incident.HasPredecessorLeft
                ? $"{incident.Member} restarted normally: the old process announced that it was leaving, and a new one answers at its address."
                : $"{incident.Member} crashed or was killed, and started again: a new process answers at its address, and no member heard the old one announce that it was leaving. Check the last log entries and the exit code of the old process."
        );

    private static Trouble HeldDown(IPEndPoint member, Isolation accuser) =>
        new(
            accuser.Cause,
            $"{member} was declared down by {accuser.Member}, which heard no member at all. {accuser.Trouble.Text}"
        );

    private static Trouble Paused(Incident incident) =>
        new(
            SwimCause.Paused,
            incident.Noticed(EvidenceKind.OwnImpairment)
                ? $"{incident.Member} was paused: it did not answer from {Time(incident.Began)} on, and detected the pause itself. Look for a machine that was suspended or overloaded, or a long garbage collection."
                : $"{incident.Member} was paused, or cut off from all others: it did not answer from {Time(incident.Began)} on, and then the same process answered again. Look for a suspended machine or a network outage."
        );

    private static Trouble StarvedAccuser(Incident incident) =>
        new(
            SwimCause.StarvedAccuser,
            incident.Around.Any(piece =>
                piece.Kind == EvidenceKind.OwnImpairment && piece.Observer.EndPoint.Equals(incident.Accuser)
            )
                ? $"{incident.Accuser} accused {incident.Member} falsely: its own process ran late, and no other member agreed. Check the CPU load of its machine."
                : $"{incident.Accuser} accused {incident.Member} falsely: packets between it and the others were lost, and no other member agreed. Check its network."
        );

    private static Trouble Split(Incident incident)
    {
        var otherSide = Few(incident.Downs.Select(piece => piece.Observer));
        var text =
            incident.IsBack || incident.IsMutual
                ? $"The network was split: {incident.Member} could not reach {otherSide}, and each side declared the other down. Check the network between them."
                : $"{incident.Member} was still running when it was declared down: {otherSide} could not reach it from {Time(incident.Began)} on. Check the network between them, in both directions.";
        return new(SwimCause.Partition, text);
    }

    /// <summary>Also names the members that went down with it, and says if the fault may be the observer's own.</summary>
    private static Trouble Crashed(Incident incident)
    {
        var (member, began, companions) = (incident.Member, Time(incident.Began), incident.Companions);
        var together = companions.Count == 0 ? "" : $" {Few(companions)} went down at about the same time.";
        var accusers = incident
            .About.SelectMany(piece => piece.Witnesses.Prepend(piece.Observer))
            .Except(companions);
        var doubt = incident.LoneAccuser switch
        {
            { Cause: not SwimCause.OthersGone } alone =>
                $" {alone.Member} heard no other member, so the fault may be in its own network too.",
            null when companions.Count > 0 && accusers.Count() > 1 =>
                $" {Few(accusers)} could still reach each other, so the missing members have stopped or are behind a network partition.",
            _ => "",
        };
        var text = incident switch
        {
            { HadClosedPort: true } =>
                $"{member} crashed: it stopped answering at {began}, and its machine reported its port as closed, so most likely the machine is up and the process has exited. Check its last log entries.{together}",
            { IsRefusing: true } =>
                $"{member} crashed: it stopped answering at {began}, and its machine refused a connection, so most likely the machine is up and the process has exited. Check its last log entries.{together}",
            _ =>
                $"{member} crashed, or its machine or network did: it stopped answering all others at {began}, and has not been heard from since. No closed port was seen, so its process may also be paused.{together}{doubt} Check its machine and its last log entries.",
        };
        return new(SwimCause.Crashed, text);
    }
}
