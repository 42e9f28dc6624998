namespace Swim.Partitioning.Tests.Simulated;

/// <summary>A job without a lease stays at one member while the whole network is down.</summary>
public sealed class BlackoutTests
{
    private readonly VirtualCluster _cluster = new();
    private readonly VirtualJob _job;

    public BlackoutTests() => _job = new VirtualJob(_cluster, new() { RunOnEachSide = true });

    [Theory]
    [InlineData(3, 20)]
    [InlineData(5, 20)]
    [InlineData(5, 110)]
    [InlineData(12, 30)]
    [InlineData(40, 60)]
    [Trait("Tier", "Slow")]
    public void A_blackout_begins_no_second_run(int size, int seconds)
    {
        var all = Form(size);

        for (var blackout = 0; blackout < 2; blackout++)
        {
            _cluster.Network.Split([
                .. all.Select(one => Microsoft.FSharp.Collections.ListModule.Singleton(one.Number)),
            ]);
            _cluster.Run(seconds);
            Assert.All(all, one => Assert.True(one.Sees()));
            _cluster.Network.Heal();
            _cluster.Within(30, () => _cluster.IsWhole);
            _cluster.Run(30);
        }

        Assert.Equal(1, Assert.Single(_job.Runs).Machine);
    }

    [Fact]
    public void The_oldest_member_keeps_its_schedule_in_a_blackout()
    {
        var job = new VirtualJob(
            _cluster,
            new()
            {
                Name = "report",
                Schedule = "5s",
                RunOnEachSide = true,
            }
        )
        {
            RunSeconds = 1,
        };
        var all = _cluster.Form(5, prepare: one => one.Job = job);
        Array.ForEach(all, one => one.HasRoute = false);
        _cluster.Run(60);
        Assert.All(job.Runs, run => Assert.Equal(1, run.Machine));
        Assert.InRange(job.Runs.Count, 9, 12);
    }

    [Fact]
    public void A_survivor_of_silent_machines_begins_after_two_minutes_and_says_why_it_waits()
    {
        var all = Form(5);
        _cluster.Split(all[4]);
        Array.ForEach(all[..4], one => one.Crash());
        Assert.InRange(_cluster.Within(200, () => _job.Runners is [_]), 120, 135);
        Assert.Contains(_job.Log.Entries(), entry => entry.Message.Contains("fell silent at once"));
    }

    [Fact]
    public void A_survivor_whose_peers_refuse_connections_waits_half_a_minute()
    {
        var all = Form(5);
        Array.ForEach(all[..4], one => one.Crash());
        Assert.InRange(_cluster.Within(200, () => _job.Runners is [_]), 30, 45);
    }

    [Fact]
    public void The_settle_time_begins_anew_when_a_younger_member_is_back_first()
    {
        var all = Form(4);
        Array.ForEach(all, one => one.HasRoute = false);
        _cluster.Run(30);
        Array.ForEach(all[1..], one => one.HasRoute = true);
        _cluster.Within(30, () => all[1].Member.Snapshot.Members.Count > 0);
        Assert.InRange(_cluster.Within(30, () => _job.Runs.Count == 2), 9, 11);
    }

    private VirtualMachine[] Form(int size)
    {
        var all = _cluster.Form(size, prepare: one => one.Job = _job);
        _cluster.Within(20, () => _job.Runners is [_]);
        return all;
    }
}
