using System.Net;
using Swim.Host;

namespace Swim.AspNetCore;

/// <summary>Whether a cluster is ready for production.</summary>
/// <param name="IsReady">Whether there is no problem.</param>
/// <param name="Members">The active members, with the one that asked.</param>
/// <param name="Reports">How many of them have reported.</param>
/// <param name="LinksTried">How often one of them has tried to reach another.</param>
/// <param name="IsOnLoopback">Whether the member that asked has a loopback address, so that the cluster is on one machine.</param>
/// <param name="Problems">What is wrong, with the causes before their symptoms.</param>
internal sealed record DoctorView(
    bool IsReady,
    int Members,
    int Reports,
    int LinksTried,
    bool IsOnLoopback,
    IReadOnlyList<ProblemView> Problems
);

/// <summary>One thing that is wrong.</summary>
/// <param name="Id">The id of a production check, the kind of a hint, <c>tcp-blocked</c>, <c>udp-blocked</c> or <c>no-report</c>.</param>
/// <param name="At">The members that have it or have noticed it, each by its name and address.</param>
/// <param name="Text">The mistake and its cure.</param>
/// <param name="Links">The pairs that fail, if it is about the network.</param>
internal sealed record ProblemView(
    string Id,
    IReadOnlyList<string> At,
    string Text,
    IReadOnlyList<FailedLinkView> Links
);

/// <summary>The addresses of a member, and of one that it cannot reach.</summary>
internal sealed record FailedLinkView(string From, string To);

/// <summary>Turns the reports of members into a short list of problems.</summary>
/// <param name="snapshot">What the member that asked knows now.</param>
/// <param name="asked">The members that were asked.</param>
/// <param name="reports">The answers.</param>
internal sealed class DoctorVerdict(
    SwimSnapshot<NodeIdentity> snapshot,
    IReadOnlyList<NodeIdentity> asked,
    IReadOnlyDictionary<NodeIdentity, CheckupReport> reports
)
{
    private const int MaxNamed = 5;

    public DoctorView View()
    {
        List<ProblemView> links =
        [
            .. LinkProblems(FailedCarriers.Udp, "udp-blocked", "UDP"),
            .. LinkProblems(FailedCarriers.Tcp, "tcp-blocked", "TCP"),
        ];
        List<ProblemView> problems = [.. links, .. Findings(links), .. MissingReports()];

        return new DoctorView(
            problems.Count == 0,
            snapshot.Members.Count + 1,
            reports.Count,
            reports.Values.Sum(report => report.Tried),
            IPAddress.IsLoopback(snapshot.Identity.EndPoint.Address),
            problems
        );
    }

    /// <summary>One firewall fails many pairs, so the member that is part of the most gets one problem for all of them, and so on.</summary>
    private IEnumerable<ProblemView> LinkProblems(FailedCarriers carrier, string id, string protocol)
    {
        List<(NodeIdentity From, NodeIdentity To)> open =
        [
            .. from report in reports
            from failure in report.Value.Failures
            where failure.Carriers.HasFlag(carrier)
            orderby report.Key.AddressBits, report.Key.Port
            select (report.Key, failure.Member),
        ];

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
            var pairs = inward
                .Concat(outward)
                .Select(link => new FailedLinkView($"{link.From.EndPoint}", $"{link.To.EndPoint}"));
            yield return new(
                id,
                [name],
                string.Join(' ', sentences.Where(text => text.Length > 0)),
                [.. pairs]
            );
        }
    }

    /// <summary>Instances have the same settings, so each id is one problem, with the text of one member that has it.</summary>
    private IEnumerable<ProblemView> Findings(List<ProblemView> links) =>
        from report in reports
        from finding in report.Value.Findings
        where !links.Exists(link => link.Id == finding.Id)
        orderby finding.IsCause descending, report.Key != snapshot.Identity
        group (Member: report.Key, finding.Text) by finding.Id into same
        let text = same.Select(each => each.Text).FirstOrDefault(text => text.Length > 0)
        select new ProblemView(
            same.Key,
            [.. same.Select(each => snapshot.Describe(each.Member))],
            text ?? "The log and the dashboard of that member have the details.",
            []
        );

    private IEnumerable<ProblemView> MissingReports()
    {
        var silent = asked
            .Where(member => !reports.ContainsKey(member) && snapshot.StandingOf(member) == Standing.Active)
            .Select(snapshot.Describe)
            .ToList();

        if (silent.Count > 0)
        {
            const string Text =
                "There was no answer in time. Such a member is overloaded or hard to reach, or runs a release that has no doctor.";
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
}
