namespace Swim.Host.Tests.Simulated;

/// <summary>What members report to the doctor, and whom their hints blame.</summary>
public sealed class CheckupTests : ChannelTest
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Members_that_reach_each_other_report_no_failure_at_once(bool isEncrypted)
    {
        var all = Cluster.Form(4, Defaults with { Keys = isEncrypted ? [Cluster.DrawKey()] : [] });

        var reports = Examine(all, seconds: 2);

        Assert.All(reports.Values, report => Assert.Equal((3, 0, 0), Counts(report)));
    }

    [Fact]
    public void A_member_tries_sixteen_others_and_is_tried_by_as_many()
    {
        var all = Cluster.Form(20);
        all[7].RejectsTcp = true;

        var reports = Examine(all);

        Assert.All(reports.Values, report => Assert.Equal(16, report.Tried));
        Assert.Equal(
            16,
            reports.Values.Count(report => report.Failures.Contains((all[7].Identity, FailedCarriers.Tcp)))
        );
    }

    [Fact]
    public void Advice_is_reported_and_is_no_finding()
    {
        var all = Cluster.Form(2);
        all[1].Process.Context.Checks.Set(ProductionCheck.NoAffinity, "Call it.");

        var report = Examine(all)[all[1].Identity];

        Assert.Empty(report.Findings);
        Assert.Equal([new("no-affinity", false, "Call it.")], report.Advice);
    }

    [Fact]
    public void Blocked_TCP_and_blocked_UDP_are_told_apart()
    {
        var all = Cluster.Form(2);
        Cluster.Network.HasStreams = false;
        Assert.Equal([(all[1].Identity, FailedCarriers.Tcp)], Examine(all)[all[0].Identity].Failures);

        Cluster.Network.HasStreams = true;
        Cluster.BlocksDatagrams = true;
        var own = Examine([all[0]])[all[0].Identity];
        Assert.Equal([(all[1].Identity, FailedCarriers.Udp)], own.Failures);
    }

    [Fact]
    public void A_report_fits_into_a_datagram_with_the_ids_of_all_findings()
    {
        var findings = Enumerable
            .Range(0, 12)
            .Select(number => new CheckupFinding($"check-{number}", number == 0, new('é', 150)));
        var member = new NodeIdentity(IPEndPoint.Parse("[fd00::1]:7946"), ulong.MaxValue / 2);
        var report = new CheckupReport(
            16,
            [.. Enumerable.Repeat((member, FailedCarriers.Tcp), 16)],
            [.. findings]
        );

        var bytes = report.Encode();
        var read = CheckupReport.Decode(bytes.Span)!;

        Assert.InRange(bytes.Length, 700, 1000);
        Assert.Equal(report.Failures, read.Failures);
        Assert.Equal(report.Findings[0], read.Findings[0]);
        Assert.Equal(report.Findings.Select(one => one.Id), read.Findings.Select(one => one.Id));
    }

    [Fact]
    public void A_report_that_is_cut_off_or_changed_is_refused_or_read_but_never_throws()
    {
        var member = new NodeIdentity(IPEndPoint.Parse("10.0.0.1:7946"), 1);
        var bytes = new CheckupReport(1, [(member, FailedCarriers.Udp)], [new("no-key", false, "text")])
            .Encode()
            .ToArray();

        Assert.Null(CheckupReport.Decode(bytes.AsSpan(..^1)));
        Assert.Null(CheckupReport.Decode([2, .. bytes[1..]]));

        for (var index = 0; index < bytes.Length * 256; index++)
        {
            var changed = bytes.ToArray();
            changed[index / 256] = (byte)index;
            Assert.InRange(CheckupReport.Decode(changed)?.Findings.Count ?? 0, 0, bytes.Length / 5);
        }
    }

    [Fact]
    public void All_members_blame_the_one_whose_TCP_is_blocked_until_it_passes_again()
    {
        var all = Cluster.Form(3);
        all[2].RejectsTcp = true;
        Array.ForEach(all, one => one.Messages.Subscribe(Topic));
        Array.ForEach(all, one => one.Messages.AddPublication(Topic));

        Cluster.Run(400);
        Assert.All(all, one =>
            Assert.Equal(
                (SwimHintKind.TcpBlocked, all[2].EndPoint),
                Assert.Single(one.Hints.Select(hint => (hint.Kind, hint.Member)))
            )
        );

        all[2].RejectsTcp = false;
        Cluster.Within(12, () => all.All(one => one.Hints.Count == 0));
    }

    [Fact]
    public void Only_the_member_that_returns_with_a_wrong_key_is_told_to_change_its_keys()
    {
        var all = Cluster.Form(3, Defaults with { Keys = [Cluster.DrawKey()] });
        all[2].Crash();
        all[1].Crash();
        Cluster.Run(30);
        all[2].Options = all[2].Options with { Keys = [Cluster.DrawKey()] };
        all[2].Start();

        Cluster.Run(120);

        Assert.NotNull(all[2].Hint(SwimHintKind.Refused));
        Assert.Null(all[0].Hint(SwimHintKind.Refused));
        Assert.Equal(all[2].EndPoint, all[0].Hint(SwimHintKind.Stranger)!.Member);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Members_that_seed_each_other_blame_the_one_with_a_wrong_key_or_name_until_it_is_repaired(
        bool isName
    )
    {
        VirtualMachine[] all = [Cluster.Add(), Cluster.Add(), Cluster.Add()];
        var (healthy, culprit) = (all[0], all[2]);
        var right = Defaults with
        {
            Keys = [Cluster.DrawKey()],
            Seeds = [.. all.Select(one => SeedAddress.Parse($"{one.EndPoint}"))],
        };
        Array.ForEach(all, one => Start(one, right));
        Cluster.Within(10, () => Cluster.IsWhole);
        all[1].Crash();
        culprit.Crash();
        Cluster.Run(30);

        Start(
            culprit,
            isName ? right with { ClusterName = "staging" } : right with { Keys = [Cluster.DrawKey()] }
        );
        Cluster.Run(60);

        Assert.Equal(
            [SwimHintKind.Refused, SwimHintKind.NotAdmitted],
            culprit.Hints.Select(hint => hint.Kind)
        );
        var hint = Assert.Single(healthy.Hints, hint => !hint.IsOfIsolation);
        Assert.Equal((SwimHintKind.Stranger, culprit.EndPoint), (hint.Kind, hint.Member));
        Assert.True(hint.IsCauseAtOther(healthy.Member.Snapshot));

        culprit.Crash();
        Start(culprit, right);
        Cluster.Within(10, () => healthy.Hints.Count + culprit.Hints.Count == 0);

        static void Start(VirtualMachine machine, SwimNodeOptions options)
        {
            machine.Options = machine.Options with
            {
                Keys = options.Keys,
                Seeds = options.Seeds,
                ClusterName = options.ClusterName,
            };
            machine.Start();
        }
    }

    [Fact]
    public void Both_ends_name_MaxConnections_when_the_receiver_has_reached_it()
    {
        var all = Cluster.Form(3, Defaults with { Messaging = new() { MaxConnections = 1 } });
        all[0].Messages.Subscribe(Topic);
        Cluster.Run(3);
        all[1].Messages.Send(all[0].Identity, Topic, Payload(1));
        Cluster.Run(1);

        var call = all[2].Messages.Ask(all[0].Identity, Topic, Payload(2), seconds: 20);
        Cluster.Run(21);

        Assert.Contains("MaxConnections", call.Failure!.Message);
        Assert.Contains("MaxConnections", Assert.Single(all[2].Process.Log.Entries(90)).Message);
        Assert.Equal(1, all[0].Logged(89));
    }

    private static (int, int, int) Counts(CheckupReport report) =>
        (report.Tried, report.Failures.Count, report.Findings.Count);

    private Dictionary<NodeIdentity, CheckupReport> Examine(VirtualMachine[] asked, double seconds = 6)
    {
        var question = BeliefsFormat.EncodeAsked([.. asked.Select(one => one.Identity)]).ToArray();
        var answers = asked[0].Ask(QueryAnswering.CheckupQueryName, seconds, payload: question);
        Cluster.Within(seconds, () => answers.OfType<QueryAnswer>().Count() == asked.Length);
        return answers
            .OfType<QueryAnswer>()
            .ToDictionary(answer => answer.Member, answer => CheckupReport.Decode(answer.Payload.Span)!);
    }
}
