namespace Swim.Host.Tests.Simulated;

/// <summary>A member stops waiting for its seeds when it has an answer that none runs. Only silence makes it wait.</summary>
public sealed class SeedPortCheckTests
{
    private readonly VirtualCluster _cluster = new();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_first_instance_is_alone_within_seconds_and_joins_later(bool hasStreams)
    {
        var later = _cluster.Add();
        var first = _cluster.Start(
            VirtualCluster.Defaults with
            {
                Streams = hasStreams,
            },
            later,
            _cluster.Add()
        );
        Assert.InRange(WaitOf(first), 1.5, 2);
        later.Start();
        _cluster.Within(6, () => _cluster.IsWhole);
    }

    [Theory]
    [InlineData(50, 0)]
    [InlineData(75, 1)]
    public void The_first_instance_warns_of_its_seeds_only_if_no_other_starts_within_a_minute(
        int seconds,
        int warnings
    )
    {
        var later = _cluster.Add();
        var first = _cluster.Start(null, later);
        _cluster.Run(10);
        var hint = first.Hint(SwimHintKind.NoAnswer);

        _cluster.Run(seconds - 10);
        Assert.Equal(hint!.Since, first.Hint(SwimHintKind.NoAnswer)!.Since);
        later.Start();
        _cluster.Within(10, () => _cluster.IsWhole);

        Assert.Equal(warnings, first.Logged(TestLog.Hint));
    }

    [Fact]
    public void Without_a_SeedWarningDelay_a_seed_at_which_no_process_listens_is_warned_of_within_seconds()
    {
        var first = _cluster.Start(Defaults with { SeedWarningDelay = TimeSpan.Zero }, _cluster.Add());
        _cluster.Within(10, () => first.Logged(TestLog.Hint) == 1);
    }

    [Fact]
    public void A_silent_seed_is_warned_of_within_seconds()
    {
        var silent = _cluster.Add();
        _cluster.Split(silent);
        var one = _cluster.Start(null, silent);
        _cluster.Within(10, () => one.Logged(TestLog.Hint) == 1);
    }

    [Fact]
    public void A_seed_that_has_left_is_waited_for_only_until_its_process_ends()
    {
        var seed = _cluster.Start();
        _cluster.Run(5);
        seed.Process.Stop(finishSeconds: 8);
        _cluster.Run(2);

        Assert.InRange(WaitOf(_cluster.Start(null, seed)), 6, 8);
    }

    [Fact]
    public void One_silent_seed_makes_it_wait()
    {
        var silent = _cluster.Add();
        _cluster.Split(silent);
        Assert.InRange(WaitOf(_cluster.Start(null, _cluster.Add(), silent)), 30, 30.5);
    }

    [Fact]
    public void A_machine_that_becomes_reachable_is_asked_again()
    {
        var seed = _cluster.Add();
        seed.HasRoute = false;
        _cluster.After(5, () => seed.HasRoute = true);
        Assert.InRange(WaitOf(_cluster.Start(null, seed)), 5, 7);
    }

    [Fact]
    public void A_seed_that_refuses_this_member_makes_it_wait()
    {
        var seed = _cluster.Start(VirtualCluster.Defaults with { Keys = [_cluster.DrawKey()] });
        var refused = _cluster.Start(null, seed);
        Assert.InRange(WaitOf(refused), 30, 30.5);
    }

    [Theory]
    [InlineData(true, 1.5)]
    [InlineData(false, 30)]
    public void Every_name_must_have_records(bool hasRecords, double wait)
    {
        if (hasRecords)
        {
            _cluster.Names["web"] = [_cluster.Add().EndPoint];
        }

        var options = VirtualCluster.Defaults with { Seeds = [SeedAddress.Parse("web")] };
        Assert.InRange(WaitOf(_cluster.Start(options, _cluster.Add())), wait, wait + 0.5);
    }

    [Theory]
    [InlineData(1, 0, 1.5)]
    [InlineData(0, 0, 30)]
    [InlineData(1, 100, 30)]
    public void Every_provider_must_have_named_a_seed(int seeds, double delay, double wait)
    {
        var provider = new StaticSeedProvider(Enumerable.Repeat(_cluster.Add().Seed, seeds));
        var first = _cluster.Add(VirtualCluster.Defaults with { SeedProviders = [provider] }, _cluster.Add());
        first.HandlerSeconds = delay;
        Assert.InRange(WaitOf(first.Start()), wait, wait + 0.5);
    }

    private double WaitOf(VirtualMachine machine) =>
        _cluster.Within(40, () => machine.Member.Life.Now.Stage != LifeStage.Seeking);
}
