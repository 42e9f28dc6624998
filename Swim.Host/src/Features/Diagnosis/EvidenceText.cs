using System.Globalization;

namespace Swim.Host;

/// <summary>What a member noticed, in words that follow its name; and how members and times are written.</summary>
internal static class EvidenceText
{
    // Timers fire that much late without a reason worth telling.
    private static readonly TimeSpan Lateness = TimeSpan.FromMilliseconds(50);

    /// <param name="piece">What it noticed.</param>
    /// <param name="lasted">Of a suspicion that expired, how long it lasted, if that is known.</param>
    public static string Of(SwimEvidence piece, TimeSpan? lasted)
    {
        var member = piece.Member.EndPoint;

        return piece.Kind switch
        {
            EvidenceKind.ProbeFailed => $"got no answer from {member}{Helpers(piece)}",
            EvidenceKind.ProbedThroughHelpers => $"reached {member} only {Way(piece)}",
            EvidenceKind.Suspected => $"suspects {member}{AccusedBy(piece)}",
            EvidenceKind.Confirmed
                when piece.Witnesses is [.., var last] && !last.HasSameAddress(piece.Observer) =>
                $"learns that {last.EndPoint} suspects {member} too",
            EvidenceKind.Confirmed => $"confirms the suspicion of {member} by a probe of its own",
            EvidenceKind.Refuted => $"hears {member} refute that",
            EvidenceKind.Expired when piece.Silent.Count > 0 =>
                $"declares {member} down in its own view only, because no member answers",
            EvidenceKind.Expired => $"declares {member} down{Length(piece, lasted)}",
            EvidenceKind.ToldDown => $"hears that {member} is down",
            EvidenceKind.Left => $"hears that {member} left",
            EvidenceKind.Joined => $"sees that {member} is up",
            EvidenceKind.Renamed => $"sees a new process at {member}",
            EvidenceKind.SpokeAsOlder => $"hears {member} under an identity older than the one that it knows",
            EvidenceKind.SpokeWhileDown => $"hears {member}, although it is down",
            EvidenceKind.OwnRefutation => "learns that it is suspected, and refutes",
            EvidenceKind.OwnRenewal => "learns that others declared it down, and renews its identity",
            EvidenceKind.AddressConflict => "notices that another process uses its address",
            EvidenceKind.OwnImpairment =>
                "notices that its own process runs late, and accuses no other member meanwhile",
            EvidenceKind.OwnRecovery => "keeps up again",
            EvidenceKind.OwnPoorHealth => "gets few answers from the others",
            EvidenceKind.OwnIsolation => "gets no answer from any member",
            EvidenceKind.OwnContact when piece.Witnesses.Count > 0 => $"hears {Names(piece.Witnesses)}",
            EvidenceKind.OwnContact => "stops waiting for an answer",
            EvidenceKind.OwnConnectionRefused => $"is refused a connection to {Names(piece.Witnesses)}",
            EvidenceKind.OwnClosedPortReport => $"finds the port of {Names(piece.Witnesses)} closed",
            EvidenceKind.OwnSendFailure =>
                "cannot send to a member, because its operating system has no route or forbids it",
            var other => other.ToString(),
        };
    }

    private static string Helpers(SwimEvidence piece) =>
        (Names(piece.Witnesses), Names(piece.Silent)) switch
        {
            ("", "") => "",
            (var failed, "") => $"; an indirect probe by {failed} failed too",
            ("", var silent) => $"; {silent} did not report back on an indirect probe",
            var (failed, silent) =>
                $"; an indirect probe by {failed} failed too, and {silent} did not report back",
        };

    /// <summary>R16.5: without helpers, the member answered over a stream.</summary>
    private static string Way(SwimEvidence piece) =>
        piece.Witnesses.Count > 0 ? $"by way of {Names(piece.Witnesses)}" : "over TCP";

    private static string AccusedBy(SwimEvidence piece) =>
        piece.Witnesses.Count > 0 && !piece.Witnesses[0].HasSameAddress(piece.Observer)
            ? $", as {piece.Witnesses[0].EndPoint} does"
            : "";

    /// <summary>R14.2: why the suspicion lasted as long as it did.</summary>
    private static string Length(SwimEvidence piece, TimeSpan? lasted)
    {
        if (piece.Allowed == TimeSpan.Zero)
        {
            return "";
        }

        var seconds = (lasted ?? piece.Allowed).TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture);
        var agreed = Math.Max(0, piece.Witnesses.Count - 1);

        // A confirmation came late, or the observer judged no member for a while.
        var isLonger = lasted - piece.Allowed > Lateness;
        var reason = (agreed, piece.Wanted) switch
        {
            (_, 0) => "",
            (0, _) when isLonger => ", though no other member agreed",
            (1, _) when isLonger => ", when 1 other had agreed",
            _ when isLonger => $", when {agreed} others had agreed",
            (0, _) => ", the longest timeout, because no other member agreed",
            var (some, wanted) when some >= wanted => ", the shortest timeout, because enough others agreed",
            _ => $", with {agreed} of the {piece.Wanted} confirmations that the shortest timeout needs",
        };

        return $" after {(lasted is null ? "at least " : "")}{seconds} s without a refutation{reason}";
    }

    /// <summary>The time of the day.</summary>
    public static string Time(DateTimeOffset time) =>
        time.UtcDateTime.ToString("HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    /// <summary>The addresses of these members, or of the first of many.</summary>
    public static string Few(IEnumerable<NodeIdentity> members)
    {
        var names = members.Select(member => member.EndPoint.ToString()).Distinct().ToList();
        return Listed(names.Count <= 4 ? names : [.. names[..3], $"{names.Count - 3} others"]);
    }

    private static string Names(IEnumerable<NodeIdentity> members) =>
        Listed([.. members.Select(member => member.EndPoint.ToString())]);

    /// <summary>As in <c>a, b and c</c>.</summary>
    public static string Listed(List<string> names) =>
        names.Count < 2 ? string.Concat(names) : $"{string.Join(", ", names.SkipLast(1))} and {names[^1]}";
}
