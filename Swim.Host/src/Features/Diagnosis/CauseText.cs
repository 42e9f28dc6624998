using System.Globalization;

namespace Swim.Host;

/// <summary>Causes in words, for readers who know nothing of the protocol.</summary>
internal static class CauseText
{
    public const string OpenLink = "Let UDP through between the two, in both directions.";

    public static string Of(SwimCause cause, Incident incident)
    {
        var member = incident.Member;
        var accuser = Accuser(incident);

        return cause switch
        {
            SwimCause.Left =>
                $"{member} left the cluster, as it said itself. That is how a service stops in order: nothing is wrong.",
            SwimCause.Crashed when incident.IsRefusing =>
                $"{member} crashed: it stopped answering at {Began(incident)}, and its machine refused a connection, so most likely the machine runs and the process is gone. Look at what it logged last.{Company(incident)}",
            SwimCause.Silence => HeldDownBy(incident.LoneAccuser!, incident),
            SwimCause.Partition when incident.CutOff is { } cutOff => cutOff.Member.Equals(member)
                ? cutOff.Summary
                : HeldDownBy(cutOff, incident),
            SwimCause.Crashed =>
                $"{member} crashed, or its machine or network did: it stopped answering all others at {Began(incident)}, and nothing was heard of it since.{Company(incident)} Look at its machine, and at what it logged last.",
            SwimCause.Restarted =>
                $"{member} ended and started again: a new process answers at its address. If no deployment did that, look at what the old process logged last.",
            SwimCause.Paused when incident.Noticed(EvidenceKind.OwnImpairment) =>
                $"{member} was paused: it did not answer from {Began(incident)} on, and noticed itself that it stood still. Look for a machine that was suspended or overloaded, or a long garbage collection.",
            SwimCause.Paused =>
                $"{member} was paused, or cut off from all others: it did not answer from {Began(incident)} on, and came back as the process that it was. Look for a machine that was suspended, or a network that was gone.",
            SwimCause.Partition when !incident.IsBack && !incident.IsMutual =>
                $"{member} still ran when it was held to be down: {OtherSide(incident)} could not reach it from {Began(incident)} on. Look at the network between them, in both directions.",
            SwimCause.Partition =>
                $"The network was split: {member} could not reach {OtherSide(incident)}, and each side held the other to be down. Look at the network between them.",
            SwimCause.LostLink =>
                $"The network between {member} and {accuser} loses their packets, while others reach both. {OpenLink}",
            SwimCause.StarvedAccuser => $"{accuser} accused {member} falsely: {Weakness(incident)}.",
            SwimCause.ClockBehind =>
                $"{member} started again with a clock that was behind: the others took it for an earlier start of itself, until it renewed its identity. Set the clock of its machine.",
            SwimCause.WrongAddress =>
                $"{member} can be heard, but no member ever reached it at that address: it advertises a wrong one, or a firewall or NAT is in the way. Set Advertise to where the others reach it, and let UDP through to its port.",
            SwimCause.AddressConflict =>
                $"Two processes use the address {member}, and each takes the other for an earlier start of itself. End one, or give it another address.",
            SwimCause.Suspected =>
                $"{member} has not answered since {Began(incident)}, and is suspected: it is declared down unless it answers soon. Ask again in a few seconds.",
            _ when !incident.IsBack =>
                $"{member} missed a probe at {Began(incident)}, and nothing more is known. A single time needs no action.",
            _ =>
                $"{member} answered too late, and refuted the suspicion in time: it, or the network to it, was slow. A single time needs no action.",
        };
    }

    /// <summary>The time of the day.</summary>
    public static string Time(DateTimeOffset time) =>
        time.UtcDateTime.ToString("HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    /// <summary>Of a member that was lost in a roll call, the first piece is the end of that.</summary>
    private static string Began(Incident incident) =>
        Time(
            incident is { About: [{ Kind: EvidenceKind.Expired }, ..], LoneAccuser: { } alone }
                ? alone.Since
                : incident.About[0].Time
        );

    private static string HeldDownBy(Isolation accuser, Incident incident) =>
        $"{incident.Member} was declared down by {accuser.Member}, which heard no member at all. {accuser.Summary}";

    /// <summary>Who went with it, and whether the fault may be with the member that tells of it.</summary>
    private static string Company(Incident incident)
    {
        var together =
            incident.Companions.Count == 0
                ? ""
                : $" {Few(incident.Companions)} went down at about the same time.";
        var accusers = incident
            .About.SelectMany(piece => piece.Witnesses.Prepend(piece.Observer))
            .Except(incident.Companions)
            .ToList();

        return incident switch
        {
            { IsRefusing: true } => together,
            { LoneAccuser: { Cause: not SwimCause.OthersGone } alone } =>
                $"{together} {alone.Member} heard no other member, so the fault may be in its own network too.",
            { Companions.Count: > 0, LoneAccuser: null } when accusers.Count > 1 =>
                $"{together} {Few(accusers)} still heard each other: those that went are gone, or behind a split of the network.",
            _ => together,
        };
    }

    /// <summary>The members that held it to be down.</summary>
    private static string OtherSide(Incident incident) => Few(incident.Downs.Select(piece => piece.Observer));

    /// <summary>The addresses of these members, or of the first of many.</summary>
    public static string Few(IEnumerable<NodeIdentity> identities)
    {
        const int Named = 4;
        var members = identities.Select(member => member.EndPoint.ToString()).Distinct().ToList();
        return EvidenceText.Listed(
            members.Count <= Named
                ? members
                :
                [
                    .. members.Take(Named - 1),
                    string.Create(CultureInfo.InvariantCulture, $"{members.Count - Named + 1} others"),
                ]
        );
    }

    /// <summary>Why the accuser was wrong, and where to look.</summary>
    private static string Weakness(Incident incident) =>
        incident.Around.Any(piece =>
            piece.Kind == EvidenceKind.OwnImpairment
            && piece.Observer.EndPoint.ToString() == Accuser(incident)
        )
            ? "its own process ran late, and no other member agreed. Look at the processor time on its machine"
            : "packets between it and the others got lost, and no other member agreed. Look at its network";

    private static string Accuser(Incident incident) =>
        (
            incident
                .Of(EvidenceKind.Suspected)
                .FirstOrDefault(piece => piece.Witnesses.Count > 0)
                ?.Witnesses[0]
            ?? incident.About[0].Observer
        ).EndPoint.ToString();
}
