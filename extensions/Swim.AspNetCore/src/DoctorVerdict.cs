using System.Net;
using Swim.Host;

namespace Swim.AspNetCore;

/// <summary>Whether a cluster is ready for production.</summary>
/// <param name="IsReady">Whether there is no problem.</param>
/// <param name="Members">The active members, with the one that asked.</param>
/// <param name="Reports">How many members have sent a report.</param>
/// <param name="LinksTried">How many links from one member to another were tested.</param>
/// <param name="IsOnLoopback">Whether the member that asked has a loopback address, so that the cluster is on one machine.</param>
/// <param name="Problems">What is wrong, with the causes before their symptoms.</param>
/// <param name="Warnings">What the checks that are only advice have found.</param>
internal sealed record DoctorView(
    bool IsReady,
    int Members,
    int Reports,
    int LinksTried,
    bool IsOnLoopback,
    IReadOnlyList<ProblemView> Problems,
    IReadOnlyList<ProblemView> Warnings
);

/// <summary>One thing that is wrong.</summary>
/// <param name="Id">The id of a production check, the kind of a hint, or an id of the doctor, such as <c>tcp-blocked</c>.</param>
/// <param name="At">The members that have the problem or have noticed it, each by its name and address.</param>
/// <param name="Text">The mistake and its cure.</param>
/// <param name="Links">The pairs of members whose link fails, if the problem is about the network.</param>
internal sealed record ProblemView(
    string Id,
    IReadOnlyList<string> At,
    string Text,
    IReadOnlyList<FailedLinkView> Links
);

/// <summary>The address of a member, and the address of another member that the first cannot reach.</summary>
internal sealed record FailedLinkView(string From, string To);

/// <summary>Turns the checkup reports of members, which list failed links and findings, into a short list of problems.</summary>
/// <param name="snapshot">What the member that asked knows now.</param>
/// <param name="asked">The members that were asked.</param>
/// <param name="isJoining">Whether the member that asked still looks for its cluster.</param>
internal sealed class DoctorVerdict(
    SwimSnapshot<NodeIdentity> snapshot,
    IReadOnlyList<NodeIdentity> asked,
    IReadOnlyDictionary<NodeIdentity, CheckupReport> reports,
    bool isJoining = false
)
{
    /// <summary>The id of the problem that members are down. Only a caller who knows how many there should be can tell that they were replaced.</summary>
    public const string MemberDown = "member-down";

    // Limits the members that one sentence names.
    private const int MaxNamed = 5;
    private const int MaxDownListed = 32;
    private const FailedCarriers Both = FailedCarriers.Udp | FailedCarriers.Tcp;

    /// <summary>The members that only peers list as down.</summary>
    public IReadOnlyList<MemberRecord<NodeIdentity>> Missed { get; init; } = [];

    public DoctorView View()
    {
        // A failed link says nothing about firewalls if its target has since been declared down or has left.
        List<FailedLink> failed =
        [
            .. from report in reports
            from failure in report.Value.Failures
            where snapshot.StandingOf(failure.Member) is Standing.Active or Standing.Unknown
            orderby report.Key
            select new FailedLink(report.Key, failure.Member, failure.Carriers),
        ];
        var lost = failed.ToLookup(link => link.Carriers == Both && !reports.ContainsKey(link.To));
        List<ProblemView> problems =
        [
            .. OwnAbsence(),
            .. Unreachable(lost[true]),
            .. LinkProblems(lost[false], FailedCarriers.Udp, "udp-blocked", "UDP"),
            .. LinkProblems(lost[false], FailedCarriers.Tcp, "tcp-blocked", "TCP"),
            .. Findings(failed),
            .. DownMembers(),
            .. MissingReports(failed),
        ];

        return new DoctorView(
            problems.Count == 0,
            snapshot.Members.Count + 1,
            reports.Count,
            reports.Values.Sum(report => report.Tried),
            IPAddress.IsLoopback(snapshot.Identity.EndPoint.Address),
            problems,
            [.. Warnings()]
        );
    }

    /// <summary>Returns a problem if this member is not in the cluster. While the member is joining, a hint that names the cause is reported instead.</summary>
    private IEnumerable<ProblemView> OwnAbsence()
    {
        var knowsWhy = reports.GetValueOrDefault(snapshot.Identity)?.Findings.Any(one => one.IsCause) == true;
        var text =
            snapshot.ConnectionState == ConnectionState.Defunct
                ? "This member has left the cluster or was declared down. Restart it, or ask another member."
            : isJoining && !knowsWhy
                ? "This member is still looking for its cluster. Ask again in a few seconds."
            : null;
        return text is null ? [] : [new("not-joined", [snapshot.Describe(snapshot.Identity)], text, [])];
    }

    /// <summary>
    /// Returns a problem for each member that answers neither over UDP nor over TCP, because a stopped member is likelier than two missing firewall rules.
    /// </summary>
    private IEnumerable<ProblemView> Unreachable(IEnumerable<FailedLink> failed) =>
        from link in failed
        group link by link.To into same
        let name = snapshot.Describe(same.Key)
        select new ProblemView(
            "unreachable",
            [name],
            $"{name} answers {List(same.Select(link => link.From))} neither over UDP nor over TCP. Its process or machine has stopped, or the network drops all their packets. If 'swim members' keeps listing it as alive, other members reach it, and only these links are blocked.",
            [.. same.Select(link => link.View)]
        );

    /// <summary>
    /// Returns the problems of one protocol. One firewall fails many links, so the member with the most failed links gets one problem for all of them. That
    /// repeats with the remaining links.
    /// </summary>
    private IEnumerable<ProblemView> LinkProblems(
        IEnumerable<FailedLink> failed,
        FailedCarriers carrier,
        string id,
        string protocol
    )
    {
        var open = failed.Where(link => link.Carriers.HasFlag(carrier)).ToList();

        while (open.Count > 0)
        {
            // In a tie the member that cannot be reached is blamed, because firewalls mostly guard what comes in.
            var ends = open.Select(link => link.To).Concat(open.Select(link => link.From));
            var culprit = ends.CountBy(member => member).MaxBy(pair => pair.Value).Key;
            var inward = open.FindAll(link => link.To == culprit);
            var outward = open.FindAll(link => link.From == culprit && link.To != culprit);
            open.RemoveAll(link => link.To == culprit || link.From == culprit);

            var name = snapshot.Describe(culprit);
            string[] sentences =
            [
                inward.Count > 0
                    ? $"{List(inward.Select(link => link.From))} cannot reach {name} over {protocol}."
                    : "",
                outward.Count > 0
                    ? $"{name} cannot reach {List(outward.Select(link => link.To))} over {protocol}."
                    : "",
                $"Allow {protocol} between the ports of these members, in both directions.",
            ];
            var pairs = inward.Concat(outward).Select(link => link.View);
            yield return new(
                id,
                [name],
                string.Join(' ', sentences.Where(text => text.Length > 0)),
                [.. pairs]
            );
        }
    }

    private IEnumerable<ProblemView> Findings(List<FailedLink> failed) =>
        Merge(
            from report in reports
            from finding in report.Value.Findings
            where !failed.Exists(link => link.Explains(finding, report.Key))
            select (report.Key, finding),
            "The log and the dashboard of that member have the details."
        );

    private IEnumerable<ProblemView> Warnings() =>
        Merge(
            from report in reports
            from finding in report.Value.Advice
            select (report.Key, finding),
            "The log of that member has the details, in entry 62."
        );

    /// <summary>Merges the findings that have the same id into one problem, with the text of one member, because instances have the same settings.</summary>
    private IEnumerable<ProblemView> Merge(
        IEnumerable<(NodeIdentity Member, CheckupFinding Finding)> findings,
        string withoutText
    ) =>
        from one in findings
        orderby one.Finding.IsCause descending, one.Member != snapshot.Identity
        group (one.Member, one.Finding.Text) by one.Finding.Id into same
        let text = same.Select(each => each.Text).FirstOrDefault(text => text.Length > 0)
        select new ProblemView(
            same.Key,
            [.. same.Select(each => snapshot.Describe(each.Member))],
            text ?? withoutText,
            []
        );

    private IEnumerable<ProblemView> DownMembers()
    {
        var down = snapshot
            .MembershipState.Select(record => record.Identity)
            .Where(member => snapshot.StandingOf(member) == Standing.Silent)
            .Concat(
                Missed.Where(record => !snapshot.IsCoveredByRemoval(record)).Select(record => record.Identity)
            )
            .Take(MaxDownListed)
            .Select(snapshot.Describe)
            .ToList();

        if (down.Count > 0)
        {
            const string Text =
                "Such a member stopped answering without leaving: its process or machine has stopped, or the network has cut it off. Start it again, or use 'swim remove' if it is gone for good.";
            yield return new(MemberDown, down, Text, []);
        }
    }

    private IEnumerable<ProblemView> MissingReports(List<FailedLink> failed)
    {
        // A report travels by datagram, so a failed link to its member explains why it is missing.
        var silent = asked
            .Where(member =>
                !failed.Exists(link => link.To == member && link.Carriers.HasFlag(FailedCarriers.Udp))
            )
            .Where(member => !reports.ContainsKey(member) && snapshot.StandingOf(member) == Standing.Active)
            .Select(snapshot.Describe)
            .ToList();

        // A defunct member has sent no query, so it can expect no reports.
        if (silent.Count > 0 && snapshot.ConnectionState != ConnectionState.Defunct)
        {
            const string Text = "There was no answer in time. Such a member is overloaded or hard to reach.";
            yield return new("no-report", silent, Text, []);
        }
    }

    private string List(IEnumerable<NodeIdentity> members)
    {
        var names = members.Select(snapshot.Describe).ToList();
        return names.Count switch
        {
            1 => names[0],
            <= MaxNamed => $"{string.Join(", ", names[..^1])} and {names[^1]}",
            _ => $"{string.Join(", ", names[..MaxNamed])} and {names.Count - MaxNamed} more",
        };
    }

    private sealed record FailedLink(NodeIdentity From, NodeIdentity To, FailedCarriers Carriers)
    {
        public FailedLinkView View => new($"{From.EndPoint}", $"{To.EndPoint}");

        /// <summary>Whether this failed link already explains a member's finding, which is then not listed separately.</summary>
        public bool Explains(CheckupFinding finding, NodeIdentity at) =>
            finding.Id switch
            {
                "tcp-blocked" => Carriers.HasFlag(FailedCarriers.Tcp),
                "lost-link" => Carriers.HasFlag(FailedCarriers.Udp) && (at == From || at == To),
                _ => false,
            };
    }
}
