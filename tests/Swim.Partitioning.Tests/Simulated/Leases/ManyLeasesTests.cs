namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.11, R22.12: members with more leases than an offer has names, and than an exchange has requests.</summary>
public sealed class ManyLeasesTests
{
    private const int Many = 700;

    private readonly VirtualCluster _cluster = new();
    private readonly List<VirtualJob> _jobs = [];

    [Fact]
    [Trait("Tier", "Slow")]
    public void Each_job_gets_a_lease_and_the_application_keeps_its_names()
    {
        var all = Form(3, Many);
        var room = MessagingOptions.MaxNames - 2;

        foreach (var number in Enumerable.Range(0, room))
        {
            all[0].Messages.Subscribe($"topic-{number}");
        }

        _cluster.Run(30);

        Assert.All(_jobs, job => Assert.Null(Assert.Single(job.History).CancelledAt));
        Assert.All(_jobs, job => Assert.Empty(job.Log.Entries(31)));
        Assert.Equal(room, OfferOf(all[0], at: all[1]).Keys.Count(name => name.StartsWith("topic-")));
    }

    [Fact]
    public void Jobs_that_wait_for_the_same_reason_share_an_entry_of_the_log()
    {
        var all = Form(3, 60);
        _cluster.Run(30);
        var waits = _jobs.SelectMany(job => job.Log.Entries(5)).Select(entry => entry.Message).ToList();
        Assert.InRange(waits.Count, all.Length, 3 * all.Length);
        Assert.All(waits, text => Assert.Contains("The same holds for 59 more jobs", text));
        Assert.DoesNotContain(waits, text => text.Contains("passing") || text.Contains("Filter"));

        _cluster.Split(all[2]);
        _cluster.Run(60 + Permit.NormalWait.TotalSeconds);

        Assert.Contains("59 more jobs", Assert.Single(_jobs.SelectMany(job => job.Log.Entries(6))).Message);
    }

    [Fact]
    public void The_names_of_leases_yield_to_the_tags()
    {
        var all = Form(2, 200);
        all[0].Tag(("routes", new string('x', SharedItem.MaxLength - 500)));
        _cluster.Run(60);

        Assert.Equal(["swim:jobs", "swim:leases"], OfferOf(all[0], at: all[1]).Keys.Order());
        Assert.All(_jobs, job => Assert.Null(Assert.Single(job.History).CancelledAt));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void Idle_leases_cost_as_many_bytes_as_one()
    {
        var one = new ManyLeasesTests().IdleBytes(1);

        Assert.InRange(one, 1, 200);
        Assert.InRange(IdleBytes(Many), 1, 1.1 * one);
    }

    [Theory]
    [InlineData("stop", 1)]
    [InlineData("crash", 6)]
    [InlineData("partition", 24)]
    [Trait("Tier", "Slow")]
    public void All_jobs_move_as_soon_as_one_would(string fault, int seconds)
    {
        var holder = Form(3, Many)[0];
        _jobs.ForEach(job => job.CancelSeconds = 0.5);

        Action begin = fault switch
        {
            "stop" => () => holder.Process.Stop(),
            "crash" => holder.Crash,
            _ => () => _cluster.Split(holder),
        };
        begin();

        _cluster.Within(seconds, () => _jobs.TrueForAll(job => job.History.Count == 2));
        _jobs.ForEach(job => JobHistory.CheckStrictly(job.History));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void Lost_exchanges_cancel_no_run()
    {
        var holder = Form(3, Many)[0];

        for (var round = 0; round < 3; round++)
        {
            _cluster.Split(holder);
            _cluster.Run(6);
            _cluster.Network.Heal();
            _cluster.Run(20);
        }

        Assert.All(_jobs, job => Assert.Null(Assert.Single(job.History).CancelledAt));
    }

    [Fact]
    public void A_voter_that_stops_a_job_is_not_named_as_its_successor()
    {
        var job = new VirtualJob(_cluster, new() { Name = "report" });
        var all = _cluster.Form(3, null, one => one.Job = job);
        _cluster.Run(30);
        all[2].Process.Job!.End();
        _cluster.Run(3);
        all[0].Process.Stop();

        _cluster.Within(0.3, () => job.Runners is [{ Number: 2 }]);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_member_with_other_jobs_shares_the_leases_that_it_has_too()
    {
        var first = Form(1, Many)[0];
        var shared = _jobs[^300..];
        var second = _cluster.Add(null, first);
        second.Attach = process => shared.ForEach(job => job.StartAt(second, process));
        second.Start();
        _cluster.Run(30);
        Assert.All(_jobs, job => Assert.Single(job.History));

        first.Process.Stop();
        _cluster.Within(1, () => shared.TrueForAll(job => job.History.Count == 2));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_member_with_other_jobs_does_not_hold_up_a_lease_that_it_lacks()
    {
        var first = Form(1, Many)[0];
        var second = _cluster.Add(null, first);
        second.Attach = process => _jobs[^300..].ForEach(job => job.StartAt(second, process));
        second.Start();
        _cluster.Run(30);
        var later = new VirtualJob(_cluster, new() { Name = "later" })
        {
            Identity = JobIdentity.Named("later"),
        };

        later.StartAt(first, first.Process);

        _cluster.Within(15, () => later.History.Count > 0);
    }

    [Fact]
    public void A_job_is_left_to_a_member_that_cannot_know_of_its_lease()
    {
        var member = Form(1, Many)[0];
        var old = _cluster.Start(null, member);
        old.Process.Context.AddCapability(_jobs[^1].Identity.TurnName);
        _cluster.Run(60);
        Assert.NotNull(Assert.Single(_jobs[^1].History).EndedAt);
        Assert.Null(Assert.Single(_jobs[^2].History).EndedAt);

        old.Process.Stop();
        Assert.InRange(_cluster.Within(30, () => _jobs[^1].History.Count == 2), 10, 13);
    }

    private static IReadOnlyDictionary<string, uint> OfferOf(VirtualMachine member, VirtualMachine at) =>
        at.Member.Snapshot.GetMetadata(member.Identity).Offer.Subscriptions;

    private VirtualMachine[] Form(int size, int jobs)
    {
        _jobs.AddRange(
            from number in Enumerable.Range(0, jobs)
            let name = $"tenant-{number}"
            select new VirtualJob(_cluster, new() { Name = name }) { Identity = JobIdentity.Named(name) }
        );
        var all = _cluster.Form(size, null, one =>
            one.Attach = process => _jobs.ForEach(job => job.StartAt(one, process))
        );
        _cluster.Within(15, () => _jobs.TrueForAll(job => job.History.Count > 0));
        _cluster.Run(5);
        return all;
    }

    /// <summary>The bytes that the holder sends over its channels in a second.</summary>
    private double IdleBytes(int jobs)
    {
        var holder = Form(3, jobs)[0];
        holder.Messages.BytesSent = 0;
        _cluster.Run(60);
        return holder.Messages.BytesSent / 60.0;
    }
}
