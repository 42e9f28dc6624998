namespace Swim.Host.Tests.Simulated;

/// <summary>R16.11: a tunnel silently drops long packets.</summary>
public sealed class LongPacketTests : PathTest
{
    private const int UsesDatagrams = 99;
    private const int RetrialSeconds = 10;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R16_11_A_new_member_gets_short_and_long_values_and_a_hint_names_the_MTU(bool hasKeys)
    {
        var options = OptionsOf(hasKeys);
        var all = Cluster.Form(2, options);
        all[0].SetState("short", 1);
        all[0].SetState("long", new byte[30_000]);
        Cluster.Run(5);
        Cluster.MaxPacketBytes = Disturbances.TunnelBytes;

        var next = Cluster.Start(options, all);

        Cluster.Within(3, () => Has(next, "short") && Has(next, "long"));
        Cluster.Within(3 + RetrialSeconds, () => next.Hint(SwimHintKind.LongPacketsLost) is not null);
        Assert.Contains("MTU", Assert.Single(next.Process.Log.Entries(TestLog.Hint)).Message);
    }

    /// <summary>The tunnel exists only until datagrams have taken over. A firewall that cuts one connection looks the same.</summary>
    [Fact]
    public void R16_11_One_stall_gives_no_hint()
    {
        var seed = Cluster.Start();
        seed.SetState("long", new byte[30_000]);
        Cluster.MaxPacketBytes = Disturbances.TunnelBytes;
        var next = Cluster.Start(null, seed);
        Cluster.Within(1, () => next.Member.Paths.Carriers.OnDatagrams == 1);
        Cluster.Run(4.9);

        Cluster.MaxPacketBytes = null;
        Cluster.Run(2 * RetrialSeconds);

        Assert.Equal(0, next.Member.Paths.Carriers.OnDatagrams);
        Assert.All([seed, next], one => Assert.Empty(one.Process.Log.Entries(TestLog.Hint)));
    }

    [Fact]
    public void R16_11_A_long_value_arrives_if_only_the_answers_meet_a_tunnel()
    {
        var seed = Cluster.Start();
        seed.SetState("long", new byte[30_000]);
        seed.MaxSentBytes = Disturbances.TunnelBytes;

        var next = Cluster.Start(null, seed);

        Cluster.Within(8, () => Has(next, "long"));
        Cluster.Within(3 + RetrialSeconds, () => seed.Hint(SwimHintKind.LongPacketsLost) is not null);

        // The connection on which the first answer hangs must not hold up later values.
        for (var count = 0; count < 3; count++, Cluster.Run(2))
        {
            seed.SetState($"{count}", new byte[30_000]);
            Cluster.Within(0.5, () => Has(next, $"{count}"));
        }
    }

    [Fact]
    public void R16_11_A_stop_hands_over_a_long_value_through_a_tunnel_that_is_new()
    {
        var all = Cluster.Form(2);
        Cluster.MaxPacketBytes = Disturbances.TunnelBytes;

        all[0].SetState("long", new byte[30_000]);
        Stop(all[0]);

        Assert.True(Has(all[1], "long"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R16_11_Calls_continue_after_a_long_one_and_return_to_TCP_when_the_tunnel_is_gone(bool hasKeys)
    {
        var segments = 0;
        Cluster.CarriesSegment = (_, _) => ++segments > 0;
        var all = Cluster.Form(2, OptionsOf(hasKeys));
        all[1].Messages.Subscribe("work").Handler = call => call.Reply(call.Payload);
        Cluster.Run(2);
        Cluster.MaxPacketBytes = Disturbances.TunnelBytes;

        AssertCallsSucceed(all);
        Assert.NotNull(all[0].Hint(SwimHintKind.LongPacketsLost));

        Cluster.MaxPacketBytes = null;
        Cluster.Run(20);
        segments = 0;
        AssertCallsSucceed(all);
        Assert.Equal(0, segments);
        Assert.All(all, one => Assert.Equal(0, one.Logged(UsesDatagrams)));
    }

    [Fact]
    public void R16_11_A_member_that_knows_nothing_of_the_tunnel_does_not_move_the_channel_back_to_TCP()
    {
        var all = Cluster.Form(2);
        all[1].Messages.Subscribe("work").Handler = call => call.Reply(call.Payload);
        Cluster.Run(2);
        Cluster.MaxPacketBytes = Disturbances.TunnelBytes;
        AssertCallsSucceed(all);

        all[1].Messages.Call(messenger => messenger.Dialer.AvoidTcp(all[0].Identity, avoidsTcp: false));

        for (var second = 0; second < 20; second++)
        {
            var call = all[0].Messages.Ask(all[1].Identity, "work", new byte[3000]);
            Cluster.Run(0.005);
            Assert.True(call is { HasEnded: true, Failure: null });
            Cluster.Run(1);
        }

        Assert.InRange(all[0].Messages.Dials, 1, 2);
        Assert.Empty(all[0].Messages.Sockets);
    }

    [Theory]
    [InlineData("nothing")]
    [InlineData("stall")]
    [InlineData("slow link")]
    [InlineData("loss")]
    public void R16_11_No_other_fault_is_taken_for_a_tunnel(string fault)
    {
        var all = Cluster.Form(3, prepare: one => one.BitsPerSecond = fault == "slow link" ? 2e6 : null);
        Cluster.Degrade(fault == "loss" ? 10 : 0);

        for (var round = 0; round < 20; round++, Cluster.Run(6))
        {
            Array.ForEach([.. "abcdef"], key => all[0].SetState($"{key}", new byte[60_000]));
            Cluster.After(0.004, () => all[0].Process.Pause(fault == "stall" ? 1.5 : 0));
        }

        Assert.All(all, one => Assert.Null(one.Hint(SwimHintKind.LongPacketsLost)));
        Assert.All(all, one =>
            Assert.DoesNotContain(one.Process.Log.Entries(TestLog.Hint), entry =>
                entry.Message.Contains("MTU")
            )
        );
        Assert.All(all, one => Assert.Equal(0, one.Member.Paths.Carriers.OnDatagrams));
    }

    /// <summary>One long call, and then two short ones a second for a minute. Each has five seconds.</summary>
    private void AssertCallsSucceed(VirtualMachine[] all)
    {
        List<Transmission> calls = [];

        for (var count = 0; count <= 120; count++, Cluster.Run(0.5))
        {
            calls.Add(
                all[0].Messages.Ask(all[1].Identity, "work", new byte[count == 0 ? 3000 : 10], seconds: 5)
            );
        }

        Assert.All(calls, call => Assert.True(call is { HasEnded: true, Failure: null }, $"{call.Failure}"));
    }
}
