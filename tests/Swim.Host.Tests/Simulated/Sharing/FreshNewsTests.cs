namespace Swim.Host.Tests.Simulated;

/// <summary>R8.8: whole members that pass on fresh news at once.</summary>
public sealed class FreshNewsTests
{
    // A tenth of the period of gossip, on a network without delays.
    private const double Seconds = 0.02;

    private readonly VirtualCluster _cluster = new() { ChecksSteps = true };

    [Theory]
    [InlineData(5)]
    [InlineData(8)]
    [InlineData(40)]
    public void R8_8_All_know_a_value_an_event_a_join_and_a_leave_without_periodic_gossip(int size)
    {
        var all = _cluster.Form(size);

        Check(() => all[1].SetState("key", 1), () => all.All(one => Has(one, "key")));
        Check(() => all[2].Publish("event"), () => all.All(one => Has(one, "event")));
        Check(() => _cluster.Start(Defaults, all[0]), () => _cluster.IsWhole);
        Check(all[3].Stop, () => _cluster.IsWhole);

        void Check(Action change, Func<bool> isKnown)
        {
            _cluster.Run(10);
            change();
            _cluster.Within(Seconds, isKnown);
        }
    }

    [Fact]
    public void R8_8_News_outlasts_an_outage_that_takes_all_packets_of_the_first_round()
    {
        var all = _cluster.Form(12);
        _cluster.Run(10);
        _cluster.BlocksDatagrams = true;
        _cluster.Network.HasStreams = false;
        all[0].SetState("key", 1);
        _cluster.Run(0.001);
        _cluster.BlocksDatagrams = false;

        _cluster.Within(0.2 + Seconds, () => all.All(one => Has(one, "key")));
    }

    [Fact]
    public void R8_8_Steady_change_is_sent_in_batches_and_does_not_delay_the_news_of_a_crash()
    {
        var all = _cluster.Form(20);
        var writes = 0;
        Write(seconds: 10);
        var packets = 0;
        _cluster.Tap = (from, _, _) => packets += from == all[1] ? 1 : 0;
        Write(seconds: 10);

        // Each second has two packets of probes, five periodic rounds to three members, and one round at once to four.
        Assert.InRange(packets / 10, 15, 23);

        all[19].Crash();
        _cluster.Within(0.06, () => _cluster.IsWhole);

        void Write(int seconds)
        {
            for (var count = 0; count < 20 * seconds; count++)
            {
                all[0].SetState($"key {writes++ % 10}", 1);
                _cluster.Run(0.05);
            }
        }
    }

    [Theory]
    [InlineData(5)]
    [InlineData(30)]
    public void R8_8_Each_of_ten_queries_a_second_is_answered_without_periodic_gossip(int size)
    {
        var all = _cluster.Form(size);
        _cluster.Run(10);

        for (var count = 0; count < 50; count++)
        {
            all[1].SetState("key", 1);
            var answers = all[0].Ask(SwimNodeOptions.PingQuery);
            _cluster.Run(Seconds);
            Assert.Equal(size, answers.Count(answer => answer is not null));
            _cluster.Run(0.097 - Seconds);
        }
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void R17_3_The_answers_of_a_large_cluster_do_not_arrive_all_at_once()
    {
        var cluster = new VirtualCluster { KeepsHistory = false };
        var all = cluster.Form(200);
        cluster.Run(10);

        var answers = all[0].Ask(SwimNodeOptions.PingQuery);
        cluster.Run(0.005);
        Assert.InRange(answers.Count, 1, 128);
        cluster.Run(0.02);
        Assert.Equal(200, answers.Count(answer => answer is not null));
    }

    private static bool Has(VirtualMachine machine, string key) =>
        machine.Process.Items.Exists(item => item.Key == key);
}
