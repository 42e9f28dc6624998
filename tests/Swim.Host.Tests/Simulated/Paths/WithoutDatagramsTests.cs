namespace Swim.Host.Tests.Simulated;

/// <summary>R16.8: packets take streams where datagrams do not pass, and only there.</summary>
public sealed class WithoutDatagramsTests : PathTest
{
    public static MatrixTheoryData<string, bool, bool> Blocks =>
        new([Dropped, Rejected, Forwarded], [false, true], [false, true]);

    [Theory, MemberData(nameof(Blocks))]
    public void R16_8_A_query_of_any_member_gets_all_answers(string how, bool isAtAll, bool hasKeys)
    {
        var all = Form(8, how, isAtAll, hasKeys);

        var asked = Array.ConvertAll(all, one => one.Ask(SwimNodeOptions.PingQuery, seconds: 2));
        Cluster.Run(2.1);

        Assert.All(asked, answers => Assert.Equal(all.Length, answers.OfType<QueryAnswer>().Count()));
    }

    [Theory, MemberData(nameof(Blocks))]
    public void R16_8_A_stop_hands_over_its_last_write_and_is_seen_as_a_leave(
        string how,
        bool isAtAll,
        bool hasKeys
    )
    {
        var all = Form(3, how, isAtAll, hasKeys);
        Cluster.Network.Quality = Delayed(milliseconds: 15);

        // UDP is blocked at the last member, and at the first member only if it is blocked at all members.
        foreach (var leaver in new[] { all[0], all[2] })
        {
            leaver.SetState($"{leaver.Number}", 1);
            Assert.InRange(Stop(leaver), 0, 0.5);
            Assert.True(Has(all[1], $"{leaver.Number}"));
            Assert.Equal(Standing.Left, all[1].Member.Snapshot.StandingOf(leaver.Identity));
            Assert.Empty(leaver.Process.Log.Entries(65));
        }
    }

    [Theory]
    [InlineData(Dropped)]
    [InlineData(Rejected)]
    [InlineData(Forwarded)]
    public void R16_8_A_stop_in_the_moment_in_which_datagrams_end_hands_over_too(string how)
    {
        var all = Cluster.Form(2);
        BlockUdp(all[1], how);

        all[0].SetState("key", 1);

        Assert.InRange(Stop(all[0]), 0, 0.1);
        Assert.True(Has(all[1], "key"));
    }

    [Theory]
    [InlineData(Dropped)]
    [InlineData(Rejected)]
    public void R16_8_A_member_that_stops_before_it_has_met_its_seed_hands_over_to_it(string how)
    {
        var seed = Cluster.Start();
        BlockUdp(seed, how);
        Cluster.Run(5);
        var tool = Cluster.Start(null, seed);

        tool.SetState("key", 1);
        Stop(tool);

        Assert.True(Has(seed, "key"));
    }

    [Theory]
    [InlineData(Dropped)]
    [InlineData(Rejected)]
    public void R16_8_A_crash_is_known_to_all_in_the_usual_time(string how)
    {
        var all = Form(5, how, isAtAll: true, hasKeys: false);
        Cluster.Run(10);

        all[2].Crash();

        Cluster.Within(8, () => Cluster.IsWhole);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R16_8_A_member_behind_NAT_with_a_port_for_TCP_alone_joins_and_hands_over(bool hasKeys)
    {
        var options = OptionsOf(hasKeys);
        var seed = Cluster.Start(options);
        var hidden = Cluster.Add(
            options with
            {
                AdvertiseEndPoint = IPEndPoint.Parse("10.9.9.9:7946"),
            },
            seed
        );
        (hidden.OwnsAdvertised, hidden.ForwardsOnlyTcp) = (true, true);
        hidden.Start();
        Cluster.Within(3, () => Cluster.IsWhole);

        hidden.SetState("key", 1);
        Stop(hidden);

        Assert.True(Has(seed, "key"));
    }

    [Fact]
    public void R16_8_A_member_that_has_left_stops_copying_when_a_reply_comes_as_a_datagram()
    {
        var leaver = Cluster.Form(2)[1];
        Cluster.Run(10);
        leaver.Process.Frames.Clear();
        leaver.DropsUdp = true;
        Cluster.Happened = () =>
        {
            if (leaver.Process.Frames.Count > 0 && !leaver.Process.IsStopping)
            {
                leaver.Process.Stop(finishSeconds: 20);
            }
        };
        Cluster.Within(5, () => leaver.Member.IsDefunct);

        leaver.DropsUdp = false;
        leaver.SetState("first", 1);
        Cluster.Run(4);
        leaver.Process.Frames.Clear();

        foreach (var number in Enumerable.Range(0, 10))
        {
            leaver.SetState($"late {number}", 1);
            Cluster.Run(1);
        }

        Assert.DoesNotContain(StreamPurpose.Copy, leaver.Process.Frames);
    }

    [Fact]
    public void R16_8_No_packet_is_copied_while_datagrams_pass_and_copies_end_when_they_pass_again()
    {
        var all = Cluster.Form(4);
        Assert.Equal(0, CopiesInAMinute());

        all[3].DropsUdp = true;
        Assert.NotEqual(0, CopiesInAMinute());
        Assert.False(all[0].Member.Paths.PassesDatagrams(all[3].Identity));
        Assert.True(all[0].Member.Paths.PassesDatagrams(all[1].Identity));

        all[3].DropsUdp = false;
        Cluster.Run(8);
        Assert.Equal(0, CopiesInAMinute());
        Assert.True(all[0].Member.Paths.PassesDatagrams(all[3].Identity));

        int CopiesInAMinute()
        {
            var before = Frames(StreamPurpose.Copy, all);

            for (var second = 0; second < 60; second++, Cluster.Run(1))
            {
                all[second % all.Length].SetState("key", 1);
            }

            return Frames(StreamPurpose.Copy, all) - before;
        }
    }

    [Fact]
    public void R16_8_A_doubt_that_one_lost_probe_has_raised_ends_within_a_round_trip()
    {
        var all = Cluster.Form(12);
        Cluster.BlocksDatagrams = true;
        Cluster.Happened = () => Cluster.BlocksDatagrams &= Frames(StreamPurpose.Probe, all) == 0;
        Cluster.Run(3);
        Assert.False(Cluster.BlocksDatagrams);
        var before = Frames(StreamPurpose.Copy, all);

        Array.ForEach(all, one => one.SetState($"{one.Number}", 1));
        Cluster.Run(3);

        Assert.Equal(before, Frames(StreamPurpose.Copy, all));
    }

    private static Swim.Simulation.Quality Delayed(int milliseconds) =>
        new(
            Swim.Simulation.Latency.NewFixed(TimeSpan.FromMilliseconds(milliseconds)),
            0,
            null,
            0,
            0,
            default,
            0
        );

    /// <summary>UDP is blocked at all members, or at the last one.</summary>
    private VirtualMachine[] Form(int size, string how, bool isAtAll, bool hasKeys) =>
        Cluster.Form(size, OptionsOf(hasKeys), one =>
            BlockUdp(one, isAtAll || one.Number == size ? how : "")
        );
}
