using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;

namespace Swim.AspNetCore.Tests;

/// <summary>The verdict of the doctor, from made-up reports and from real members.</summary>
public sealed class DoctorTests
{
    private readonly FakeCluster _cluster = Scene.ClusterOf(members: 4);

    [Fact]
    public void One_firewall_is_one_problem_that_names_its_pairs_and_stands_before_other_findings()
    {
        var (own, others) = (
            _cluster.Identity,
            Enumerable.Range(1, 3).Select(number => FakeCluster.IdentityOf(number)).ToArray()
        );
        CheckupFinding[] findings = [new("no-key", false, ""), new("tcp-blocked", true, "A hint.")];
        var reports = new Dictionary<NodeIdentity, CheckupReport>
        {
            [own] = new(3, [(others[1], FailedCarriers.Tcp)], findings),
            [others[0]] = new(3, [(others[1], FailedCarriers.Tcp)], [new("no-key", false, "Set a key.")]),
            [others[1]] = new(3, [(own, FailedCarriers.Tcp)], []),
        };

        var view = new DoctorVerdict(_cluster.Snapshot, [own, .. others], reports).View();

        Assert.Equal((false, 4, 3, 9), (view.IsReady, view.Members, view.Reports, view.LinksTried));
        Assert.Equal(["tcp-blocked", "no-key", "no-report"], view.Problems.Select(problem => problem.Id));
        Assert.Matches(
            @"^api-1 \S+ and web-1 \S+ cannot reach web-2 \S+ over TCP\. web-2 \S+ cannot reach api-1",
            view.Problems[0].Text
        );
        Assert.Equal(3, view.Problems[0].Links.Count);
        Assert.Equal((2, "Set a key."), (view.Problems[1].At.Count, view.Problems[1].Text));
        Assert.StartsWith("web-3", Assert.Single(view.Problems[2].At));
    }

    [Fact]
    public void A_lost_machine_is_one_problem_before_and_after_it_is_declared_down()
    {
        var lost = FakeCluster.IdentityOf(1);
        var reports = Reports(_cluster.Identity, lost, FailedCarriers.Udp | FailedCarriers.Tcp);

        var problem = Assert.Single(Problems(reports));
        Assert.Equal(("unreachable", 1), (problem.Id, problem.Links.Count));

        _cluster.Publish(lost, MemberStatus.Down);
        problem = Assert.Single(Problems(reports));
        Assert.Equal("member-down", problem.Id);
        Assert.StartsWith("web-1", Assert.Single(problem.At));
    }

    [Fact]
    public void A_member_that_has_left_is_no_problem()
    {
        var left = FakeCluster.IdentityOf(1);
        _cluster.Publish(left, MemberStatus.Down, ushort.MaxValue);

        Assert.Empty(Problems(Reports(_cluster.Identity, left, FailedCarriers.Udp)));
    }

    [Fact]
    public void A_member_that_takes_no_part_does_not_blame_the_others_for_their_silence()
    {
        // A member with the highest generation can neither refute nor renew its identity.
        var cluster = new FakeCluster(generation: ulong.MaxValue);
        var other = FakeCluster.IdentityOf(1);
        cluster.Learn(other, MemberStatus.Alive);
        cluster.Learn(cluster.Identity, MemberStatus.Down, ushort.MaxValue - 1);

        var view = new DoctorVerdict(
            cluster.Snapshot,
            [other],
            new Dictionary<NodeIdentity, CheckupReport>()
        ).View();

        Assert.Equal("not-joined", Assert.Single(view.Problems).Id);
    }

    [Fact]
    public void A_member_that_only_peers_list_as_down_is_a_problem_until_it_is_removed()
    {
        var crashed = FakeCluster.IdentityOf(9);
        Assert.Contains($"{crashed.EndPoint}", Assert.Single(DownMembers()));

        _cluster.Remove(crashed);
        Assert.Empty(DownMembers());

        IEnumerable<string> DownMembers() =>
            new DoctorVerdict(_cluster.Snapshot, [], new Dictionary<NodeIdentity, CheckupReport>())
            {
                Missed = [new(crashed, 0, MemberStatus.Down, null)],
            }
                .View()
                .Problems.Where(problem => problem.Id == DoctorVerdict.MemberDown)
                .SelectMany(problem => problem.At);
    }

    [Fact]
    public void Blocked_UDP_explains_a_lost_link_and_a_missing_report()
    {
        var reports = Reports(
            _cluster.Identity,
            FakeCluster.IdentityOf(1),
            FailedCarriers.Udp,
            new CheckupFinding("lost-link", false, "")
        );

        Assert.Equal("udp-blocked", Assert.Single(Problems(reports)).Id);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_member_that_is_joining_or_has_left_does_not_call_the_cluster_ready()
    {
        using var silent = new System.Net.Sockets.UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var options = new SwimNodeOptions { BindEndPoint = new(IPAddress.Loopback, 0) };
        await using var left = SwimNode.Start(options);
        await using var joining = SwimNode.Start(
            options with
            {
                Seeds = [SeedAddress.Parse($"{silent.Client.LocalEndPoint}")],
                AloneAfter = TimeSpan.FromHours(1),
                JoinRetryMin = TimeSpan.FromMinutes(1),
                JoinRetryMax = TimeSpan.FromMinutes(1),
            }
        );
        await left.LeaveAsync(Deadline.Token);

        foreach (var node in new[] { joining, left })
        {
            var view = await new Doctor(node, TimeProvider.System)
                .ExamineAsync()
                .Within("the member reports");
            Assert.Equal((false, "not-joined"), (view.IsReady, Assert.Single(view.Problems).Id));
        }
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task The_tool_takes_a_member_that_is_down_for_replaced_if_as_many_run_as_expected()
    {
        var cluster = Scene.ClusterOf(members: 2);
        cluster.Publish(FakeCluster.IdentityOf(1), MemberStatus.Down);
        await using var server = await DashboardServer.StartAsync(cluster);

        var (code, output) = await server.SwimAsync("doctor");
        Assert.Contains("member-down at web-1", output);
        Assert.Equal(1, code);

        (code, _) = await server.SwimAsync("doctor", "--members", "1");
        Assert.Equal(0, code);
    }

    [Fact]
    public async Task The_advice_of_all_members_is_one_warning_and_no_problem()
    {
        await using var first = await TestHost.StartMemberAsync();
        await using var second = await TestHost.StartMemberAsync(first.Cluster);
        await Acquaintance.WaitAsync([first.Cluster, second.Cluster]);
        Array.ForEach([first, second], host =>
            host.Cluster.GetContext().Checks.Set(ProductionCheck.NoAffinity, "Call it.")
        );

        var view = await new Doctor(first.Cluster, TimeProvider.System)
            .ExamineAsync()
            .Within("the members report");

        var warning = Assert.Single(view.Warnings!);
        Assert.Equal(("no-affinity", 2, "Call it."), (warning.Id, warning.At.Count, warning.Text));
        Assert.DoesNotContain(view.Problems, problem => problem.Id == warning.Id);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task The_tool_ends_with_the_number_of_warnings_and_fails_on_them_only_if_asked()
    {
        await using var node = SwimNode.Start(new() { BindEndPoint = new(IPAddress.Loopback, 0) });
        node.GetContext().Checks.Set(ProductionCheck.DefaultName, "Name it.");
        await using var server = await DashboardServer.StartAsync(node);

        var (code, output) = await server.SwimAsync("doctor");
        Assert.Matches(
            @"(?s)^ready: no problem.*warning: default-name at .*\nready, but with 1 warning[^\n]*\s*$",
            output
        );
        Assert.Equal(0, code);

        (code, output) = await server.SwimAsync("doctor", "--fail-on-warnings", "--json");
        var json = JsonElement.Parse(output);
        Assert.Equal((1, false), (code, json.GetProperty("isReady").GetBoolean()));
        Assert.Equal("default-name", Assert.Single(json.Items("warnings")).Text("id"));
        Assert.Empty(json.Items("problems"));
    }

    [Fact]
    public async Task Callers_get_no_earlier_verdict_and_share_a_round_two_seconds_after_the_last()
    {
        await using var node = SwimNode.Start(new() { BindEndPoint = new(IPAddress.Loopback, 0) });
        var clock = new FakeTimeProvider();
        var doctor = new Doctor(node, clock);

        var first = await doctor.ExamineAsync().Within("the member reports");
        var next = doctor.ExamineAsync();
        Assert.False(next.IsCompleted);
        Assert.Same(next, doctor.ExamineAsync());

        clock.Advance(TimeSpan.FromSeconds(2));
        Assert.NotSame(first, await next.Within("the member reports again"));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task The_tool_exits_with_0_only_if_all_expected_members_reach_each_other()
    {
        await using var shop = await Shop.StartAsync(instances: 2, _ => { });
        var server = shop.Dashboards[^1];

        var (code, output) = await server.SwimAsync("doctor");
        Assert.StartsWith("ready: no problem among 3 members; 3 reported", output);
        Assert.Equal(0, code);

        (code, output) = await server.SwimAsync("doctor", "--members", "4", "--json");
        Assert.Equal(
            (1, "too-few-members"),
            (code, JsonElement.Parse(output).Items("problems").Single().Text("id"))
        );
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task The_tool_names_the_member_that_takes_no_TCP_connection()
    {
        await using var shop = await Shop.StartAsync(instances: 0);
        await using var closed = SwimNode.Start(
            new()
            {
                BindEndPoint = new(IPAddress.Loopback, 0),
                Seeds = [SeedAddress.Parse($"{shop.Bare.LocalEndPoint}")],
                Config = Nodes.Patient,
                Name = "closed",
                Streams = false,
            }
        );

        var (code, output) = await shop.Dashboards[0].SwimAsync("doctor", "--json");

        var problem = Assert.Single(JsonElement.Parse(output).Items("problems"));
        Assert.Equal((1, "tcp-blocked"), (code, problem.Text("id")));
        Assert.Equal($"{closed.LocalEndPoint}", Assert.Single(problem.Items("links")).Text("to"));
    }

    private static Dictionary<NodeIdentity, CheckupReport> Reports(
        NodeIdentity from,
        NodeIdentity to,
        FailedCarriers carriers,
        params CheckupFinding[] findings
    ) => new() { [from] = new(3, [(to, carriers)], findings) };

    private IReadOnlyList<ProblemView> Problems(Dictionary<NodeIdentity, CheckupReport> reports) =>
        new DoctorVerdict(_cluster.Snapshot, [_cluster.Identity, FakeCluster.IdentityOf(1)], reports)
            .View()
            .Problems;
}
