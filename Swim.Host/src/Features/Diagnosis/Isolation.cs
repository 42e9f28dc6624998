using System.Net;
using static Swim.Host.EvidenceText;

namespace Swim.Host;

/// <summary>
/// A time in which no other member answered one. That one was cut off, or they were gone, and silence looks the same either way:
/// only what its sockets say, what others noticed, and who comes back tell the two apart.
/// </summary>
internal sealed class Isolation
{
    // So long after the first member is back, those that come with it are.
    private static readonly TimeSpan Return = TimeSpan.FromSeconds(15);

    private readonly SwimEvidence _noticed;
    private readonly SwimEvidence? _contact;

    /// <param name="noticed">The piece by which the member noticed it.</param>
    /// <param name="all">All evidence, in order of time.</param>
    public Isolation(SwimEvidence noticed, IReadOnlyList<SwimEvidence> all)
    {
        _noticed = noticed;
        var own = all.Where(piece =>
                piece.Time >= Since && Incident.IsSameProcess(noticed.Observer, piece.Observer)
            )
            .ToList();
        _contact = all.FirstOrDefault(piece =>
            piece.Kind == EvidenceKind.OwnContact
            && piece.Time >= noticed.Time
            && piece.Observer.EndPoint.Equals(Member)
        );
        Evidence = own.FindAll(piece =>
            Covers(piece.Time) || (piece.Kind == EvidenceKind.Joined && piece.Time - _contact!.Time < Return)
        );

        // An accusation at the very beginning may be the last act of a member that is gone.
        var accusers = all.Where(piece =>
            Incident.IsAccusation(piece)
            && piece.Member == noticed.Observer
            && piece.Time > noticed.Time - (noticed.Allowed / 2)
            && Covers(piece.Time)
        );

        // A process that stood still notices that when it runs again, just before it answers.
        var woken = all.Where(piece =>
            piece.Kind == EvidenceKind.OwnImpairment
            && (piece.Time - _contact?.Time)?.Duration() < Incident.Refutation
        );
        Trouble = Judge([.. accusers.Select(piece => piece.Observer)], woken.Select(piece => piece.Observer));
    }

    /// <summary>The address of the member that was alone.</summary>
    public IPEndPoint Member => _noticed.Observer.EndPoint;

    /// <summary>When the silence began.</summary>
    public DateTimeOffset Since => _noticed.Time - _noticed.Allowed;

    /// <summary>Whether it has ended.</summary>
    public bool IsOver => _contact is not null;

    /// <summary>What the member noticed meanwhile, and who came back.</summary>
    public IReadOnlyList<SwimEvidence> Evidence { get; }

    /// <summary>Partition if the member was cut off, Paused if the others were, OthersGone, or Silence if nothing tells.</summary>
    public SwimCause Cause => Trouble.Cause;

    public Trouble Trouble { get; }

    public bool IsCutOff => Cause == SwimCause.Partition && IsTelling;

    /// <summary>Whether it says more than that one other member stopped answering, as each does that crashes or is paused.</summary>
    public bool IsTelling =>
        _noticed.Wanted > 1 || Of(EvidenceKind.Expired).Count() > 1 || Of(EvidenceKind.OwnSendFailure).Any();

    /// <summary>The last isolation of a member that began by that time; null if there is none.</summary>
    public static Isolation? Last(IPEndPoint member, IReadOnlyList<SwimEvidence> all, DateTimeOffset by) =>
        all.LastOrDefault(piece =>
            piece.Kind == EvidenceKind.OwnIsolation
            && piece.Time - piece.Allowed <= by
            && piece.Observer.EndPoint.Equals(member)
        )
            is { } noticed
            ? new Isolation(noticed, all)
            : null;

    /// <summary>The isolation that a member was in at that time; null if it was in none.</summary>
    public static Isolation? At(NodeIdentity member, IReadOnlyList<SwimEvidence> all, DateTimeOffset time) =>
        Last(member.EndPoint, all, time) is { } last && last._noticed.Observer == member && last.Covers(time)
            ? last
            : null;

    private bool Covers(DateTimeOffset time) => _contact is null || time <= _contact.Time;

    private IEnumerable<SwimEvidence> Of(EvidenceKind kind) => Evidence.Where(piece => piece.Kind == kind);

    /// <summary>The surest sign decides.</summary>
    private Trouble Judge(List<NodeIdentity> accusers, IEnumerable<NodeIdentity> woken)
    {
        var (isOrWas, areOrWere) = IsOver ? ("was", "were") : ("is", "are");
        var silence = _contact is null
            ? $"no other member has answered it since {Time(Since)}"
            : $"no other member answered it from {Time(Since)} to {Time(_contact.Time)}";
        var unsent = Of(EvidenceKind.OwnSendFailure).SelectMany(piece => piece.Witnesses).ToList();

        // A firewall of this machine that rejects packets refuses connections too.
        var refusing = Of(EvidenceKind.OwnConnectionRefused)
            .SelectMany(piece => piece.Witnesses)
            .Except(unsent)
            .ToList();
        var (same, restarted) = Returned();

        return (unsent, refusing, accusers, same, restarted) switch
        {
            { unsent.Count: > 0, refusing.Count: 0 } => CutOff(
                "and its operating system could not send its packets. Check the network interface, the routes and the firewall of its machine."
            ),
            { same.Count: > 0 } when same.Concat(accusers).All(woken.Contains) => new(
                SwimCause.Paused,
                $"{Member} was left alone while {Few(same)} stopped running for a time: {silence}. Look for machines that were suspended or overloaded."
            ),
            { accusers.Count: > 0 } => CutOff(
                $"while {Few(accusers)} kept running and could not reach it. Check its network."
            ),
            { same.Count: > 0 } => CutOff(
                $"and then {Few(same)} answered again without a restart. Check its network, unless all others were paused."
            ),
            _ when _noticed.Witnesses.Count > 0 => CutOff(
                $"although packets of {Few(_noticed.Witnesses)} still arrived. Check what drops the packets that it sends."
            ),
            { refusing.Count: > 0 } => OthersGone(
                $"and connections to {Few(refusing)} were refused, so the network works and no process listened there. Find out why they stopped. If they are still running, a firewall rejects the packets."
            ),
            { restarted.Count: > 0 } => OthersGone(
                $"and then {Few(restarted)} started again. Check the last log entries of the old processes."
            ),
            _ => new(
                SwimCause.Silence,
                $"Either {Member} {isOrWas} cut off, or all others {areOrWere} gone: {silence}, and this member cannot tell which. Check whether its machine reaches theirs, and whether their processes run."
            ),
        };

        Trouble CutOff(string sign) =>
            new(SwimCause.Partition, $"{Member} {isOrWas} cut off: {silence}, {sign}");

        Trouble OthersGone(string sign) =>
            new(
                SwimCause.OthersGone,
                $"{Member} {isOrWas} left alone, because the others most likely stopped: {silence}, {sign}"
            );
    }

    /// <summary>The members that came back as the processes that they were, and those that came back as new ones.</summary>
    private (List<NodeIdentity> Same, List<NodeIdentity> Restarted) Returned()
    {
        var lost = Of(EvidenceKind.Expired).ToLookup(piece => piece.Member.EndPoint, piece => piece.Member);
        var arrived = Of(EvidenceKind.Joined)
            .Concat(Of(EvidenceKind.Renamed))
            .Select(piece => piece.Member)
            .ToList();
        var back = arrived
            .Where(member => lost.Contains(member.EndPoint))
            .ToLookup(member => Incident.IsSameProcess(lost[member.EndPoint].Last(), member));

        // In a large cluster a member may answer before it is declared Down.
        var stayed = _contact?.Observer == _noticed.Observer ? _contact.Witnesses.Except(arrived) : [];
        return ([.. back[true], .. stayed], [.. back[false]]);
    }
}
