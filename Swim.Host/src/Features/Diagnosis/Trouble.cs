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
                $"{member} left the cluster, as it said itself. That is how a service stops in order: nothing is wrong."
            ),
            _ when incident.Of(EvidenceKind.SpokeAsOlder).Any() => ClockBehind(
                $"{member} started again with a clock that was behind: the others took it for an earlier start of itself, until it renewed its identity"
            ),
            { IsBackAsAnother: true } => Restarted(member),
            { IsOutOfReach: true } => WrongAddress(
                $"{member} can be heard, but no member ever reached it at that address"
            ),
            { CutOff: { } alone } => alone.Member.Equals(member) ? alone.Trouble : HeldDown(member, alone),
            { LoneAccuser.Cause: SwimCause.Paused, IsBack: true } => Paused(incident),
            { IsAccusedByTheSick: true } => StarvedAccuser(incident),
            { IsSplit: true } => Split(incident),
            { LastChange.Kind: EvidenceKind.Renamed } => Restarted(member),
            { Downs.Count: > 0, IsBack: true } => Paused(incident),
            { LoneAccuser: { Cause: SwimCause.Silence, IsTelling: true } alone, IsRefusing: false } =>
                HeldDown(member, alone),
            { Downs.Count: > 0 } => Crashed(incident),
            {
                LastChange.Kind: EvidenceKind.Suspected,
                About: [.., { Kind: not EvidenceKind.ProbedThroughHelpers }]
            } => new(
                SwimCause.Suspected,
                $"{member} has not answered since {Time(incident.Began)}, and is suspected: it is declared down unless it answers soon. Ask again in a few seconds."
            ),
            _ when incident.Of(EvidenceKind.ProbedThroughHelpers).Any() => LostLink(member, incident.Accuser),
            _ => new(
                SwimCause.SlowAnswers,
                incident.IsBack
                    ? $"{member} answered too late, and refuted the suspicion in time: it, or the network to it, was slow. A single time needs no action."
                    : $"{member} missed a probe at {Time(incident.Began)}, and nothing more is known. A single time needs no action."
            ),
        };
    }

    public static Trouble AddressConflict(IPEndPoint member) =>
        new(
            SwimCause.AddressConflict,
            $"Two processes use the address {member}, and each takes the other for an earlier start of itself. End one, or give it another address with Bind or Advertise."
        );

    public static Trouble LostLink(IPEndPoint member, IPEndPoint other) =>
        new(
            SwimCause.LostLink,
            $"The network between {member} and {other} loses their packets: they reach each other only through other members, or over TCP. Let UDP through between the two, in both directions."
        );

    // The member itself and the others see different signs of these two.
    public static Trouble ClockBehind(string sign) =>
        new(SwimCause.ClockBehind, $"{sign}. Set the clock of its machine, and let NTP keep it right.");

    public static Trouble WrongAddress(string sign) =>
        new(
            SwimCause.WrongAddress,
            $"{sign}: it advertises a wrong one, or a firewall or NAT is in the way. Set Advertise to where the others reach it, and let UDP through to its port."
        );

    private static Trouble Restarted(IPEndPoint member) =>
        new(
            SwimCause.Restarted,
            $"{member} ended and started again: a new process answers at its address. If no deployment did that, look at what the old process logged last."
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
                ? $"{incident.Member} was paused: it did not answer from {Time(incident.Began)} on, and noticed itself that it stood still. Look for a machine that was suspended or overloaded, or a long garbage collection."
                : $"{incident.Member} was paused, or cut off from all others: it did not answer from {Time(incident.Began)} on, and came back as the process that it was. Look for a machine that was suspended, or a network that was gone."
        );

    private static Trouble StarvedAccuser(Incident incident) =>
        new(
            SwimCause.StarvedAccuser,
            incident.Around.Any(piece =>
                piece.Kind == EvidenceKind.OwnImpairment && piece.Observer.EndPoint.Equals(incident.Accuser)
            )
                ? $"{incident.Accuser} accused {incident.Member} falsely: its own process ran late, and no other member agreed. Look at the processor time on its machine."
                : $"{incident.Accuser} accused {incident.Member} falsely: packets between it and the others got lost, and no other member agreed. Look at its network."
        );

    private static Trouble Split(Incident incident)
    {
        var otherSide = Few(incident.Downs.Select(piece => piece.Observer));
        var text =
            incident.IsBack || incident.IsMutual
                ? $"The network was split: {incident.Member} could not reach {otherSide}, and each side held the other to be down. Look at the network between them."
                : $"{incident.Member} still ran when it was held to be down: {otherSide} could not reach it from {Time(incident.Began)} on. Look at the network between them, in both directions.";
        return new(SwimCause.Partition, text);
    }

    /// <summary>Says who went with it, and whether the fault may be with the member that tells of it.</summary>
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
                $" {Few(accusers)} still heard each other: those that went are gone, or behind a split of the network.",
            _ => "",
        };
        var text = incident.IsRefusing
            ? $"{member} crashed: it stopped answering at {began}, and its machine refused a connection, so most likely the machine runs and the process is gone. Look at what it logged last.{together}"
            : $"{member} crashed, or its machine or network did: it stopped answering all others at {began}, and nothing was heard of it since.{together}{doubt} Look at its machine, and at what it logged last.";
        return new(SwimCause.Crashed, text);
    }
}
