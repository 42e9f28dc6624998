namespace Swim.Host.Tests.Simulated;

/// <summary>R17.8: a pause, a slow link or an outage delays the handover of a stop, and the log names what it could not deliver.</summary>
public sealed class SlowLeaveTests
{
    private readonly VirtualCluster _cluster = new();
    private readonly VirtualMachine _stays;
    private readonly VirtualMachine _leaver;

    public SlowLeaveTests()
    {
        var all = _cluster.Form(2);
        _stays = all[0];
        _leaver = all[1];
    }

    private int Arrived => _stays.Member.Snapshot.States.Count();

    private List<LogEntry> Warnings => [.. _leaver.Process.Log.Entries(TestLog.DataNotHandedOver)];

    [Fact]
    public void R17_8_a_stop_continues_while_its_successor_confirms()
    {
        _leaver.BitsPerSecond = 2e6;
        Write(count: 48, bytes: 60_000);

        _leaver.Process.DisposeNode();

        Assert.InRange(_cluster.Within(90, () => !_leaver.IsRunning), 10, 90);
        Assert.Equal((48, 0), (Arrived, Warnings.Count));
        Assert.Equal(Standing.Left, _stays.Member.Snapshot.StandingOf(_leaver.Identity));
    }

    [Theory]
    [InlineData(8e6, 60, 60_000)]
    [InlineData(1e6, 20, 60_000)]
    [InlineData(1e6, 1500, 500)]
    public void R17_8_a_slow_handover_knows_how_long_it_still_needs(
        double bitsPerSecond,
        int count,
        int bytes
    )
    {
        _leaver.BitsPerSecond = bitsPerSecond;
        Write(count, bytes);
        _leaver.Process.DisposeNode();
        _cluster.Run(2.1);

        var forecast = _leaver.Parts.Handovers.Leaving.TimeNeeded.TotalSeconds;
        var needed = _cluster.Within(90, () => !_leaver.IsRunning);

        Assert.InRange(forecast, 0.7 * needed, 1.5 * needed);
    }

    [Fact]
    public void R17_8_the_shutdown_token_of_the_host_ends_a_handover_and_the_log_counts_what_is_missing()
    {
        _leaver.BitsPerSecond = 1e6;
        Write(count: 400, bytes: 60_000);

        _leaver.Process.Stop();

        var limit = Leaving.MaxTime.TotalSeconds;
        Assert.InRange(_cluster.Within(limit + 1, () => !_leaver.IsRunning), limit, limit + 1);
        Assert.Contains($"values: {400 - Arrived},", Assert.Single(Warnings).Message);
    }

    [Fact]
    public void R17_8_a_pause_of_the_stopping_member_does_not_count_as_silence_of_its_successor()
    {
        _cluster.Split(_leaver);
        Write(count: 1, bytes: 2000);
        _leaver.Process.DisposeNode();
        _cluster.Run(0.7);

        _leaver.Process.Pause(4);
        _cluster.After(1, _cluster.Network.Heal);

        _cluster.Within(6, () => !_leaver.IsRunning);
        Assert.Equal((1, 0), (Arrived, Warnings.Count));
    }

    [Fact]
    public void R17_8_a_pause_for_the_whole_time_of_a_disposal_loses_nothing()
    {
        _cluster.Split(_leaver);
        Write(count: 1, bytes: 2000);
        _leaver.Process.Leave();
        _cluster.Run(0.7);

        _leaver.Process.DisposeNode();
        _leaver.Process.Pause(Defaults.LeaveTimeout.TotalSeconds);
        _cluster.After(1, _cluster.Network.Heal);

        _cluster.Within(6, () => !_leaver.IsRunning);
        Assert.Equal((1, 0), (Arrived, Warnings.Count));
    }

    [Fact]
    public void R17_8_a_successor_that_is_paused_for_the_whole_stop_finds_the_newest_values_afterwards()
    {
        _stays.Process.Pause(3);
        Write(count: 3, bytes: 60_000);

        _leaver.Process.DisposeNode();

        _cluster.Within(Defaults.LeaveTimeout.TotalSeconds, () => !_leaver.IsRunning);
        _cluster.Within(2, () => Arrived == 3);
    }

    [Theory]
    [InlineData(3, 60_000)]
    [InlineData(300, 900)]
    public void R17_8_values_reach_a_successor_without_TCP(int count, int bytes)
    {
        _stays.RejectsTcp = true;
        _cluster.Split(_leaver);
        Write(count, bytes);
        _cluster.Network.Heal();

        _leaver.Process.DisposeNode();

        _cluster.Within(4, () => !_leaver.IsRunning);
        Assert.Equal((count, 0), (Arrived, Warnings.Count));
        Assert.All(_stays.Member.Snapshot.States, state =>
            Assert.Equal(ValueOf(bytes), state.Content.ToArray())
        );
    }

    [Fact]
    public void R17_8_requests_that_a_stream_has_lost_are_repeated()
    {
        _cluster.BlocksDatagrams = true;
        _cluster.Run(30);
        _leaver.BitsPerSecond = 6e6;
        _leaver.Process.Stop(finishSeconds: 1);
        _cluster.Run(0.5);
        _cluster.After(0.5, () => _stays.RejectsTcp = true);
        _cluster.After(0.8, () => _stays.RejectsTcp = false);

        Write(count: 24, bytes: 60_000);

        _cluster.Within(6, () => !_leaver.IsRunning);
        Assert.Equal((24, 0), (Arrived, Warnings.Count));
    }

    // After 20 seconds each member holds the other Down.
    [Theory]
    [InlineData(2, true)]
    [InlineData(20, true)]
    [InlineData(20, false)]
    public void R17_8_a_member_that_begins_to_stop_while_it_is_cut_off_hands_over_once_the_network_heals(
        double secondsApart,
        bool writesBeforeHealing
    )
    {
        _cluster.Split(_leaver);
        _cluster.Run(secondsApart);
        _leaver.Process.Stop(finishSeconds: 25);
        _cluster.After(writesBeforeHealing ? 1 : 20, () => Write(count: 1, bytes: 2000));
        _cluster.After(8, _cluster.Network.Heal);

        _cluster.Within(25.5, () => !_leaver.IsRunning);

        Assert.Equal((1, 0), (Arrived, Warnings.Count));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(20)]
    public void R17_8_a_member_that_stays_cut_off_warns_once_and_does_not_delay_the_end_of_its_stop(
        double secondsApart
    )
    {
        _cluster.Split(_leaver);
        _cluster.Run(secondsApart);
        Write(count: 1, bytes: 10);

        _leaver.Process.Stop(finishSeconds: 10);

        _cluster.Within(11, () => !_leaver.IsRunning);
        Assert.Contains("values: 1,", Assert.Single(Warnings).Message);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void R17_8_a_member_that_has_looked_ended_for_a_moment_gets_the_later_writes(bool passesOnlyTcp)
    {
        _stays.ForwardsOnlyTcp = passesOnlyTcp;
        _cluster.Run(30);
        _stays.RejectsTcp = _stays.RejectsUdp = true;
        _cluster.After(0.3, () => _stays.RejectsTcp = _stays.RejectsUdp = false);
        Write(count: 1, bytes: 10);

        _leaver.Process.Stop(finishSeconds: passesOnlyTcp ? 0 : 5);
        _cluster.After(3, () => Write(count: passesOnlyTcp ? 0 : 2, bytes: 10));

        _cluster.Within(6, () => !_leaver.IsRunning);
        Assert.Equal((passesOnlyTcp ? 1 : 2, 0), (Arrived, Warnings.Count));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void R17_8_a_member_that_finds_only_closed_ports_ends_at_once_and_names_its_data(bool isFirewall)
    {
        _leaver.RejectsTcp = _leaver.RejectsUdp = isFirewall;

        if (!isFirewall)
        {
            _stays.Crash();
        }

        _cluster.Run(20);
        Write(count: 1, bytes: 10);

        _leaver.Process.DisposeNode();

        _cluster.Within(0.1, () => !_leaver.IsRunning);
        Assert.Contains("values: 1,", Assert.Single(Warnings).Message);
    }

    [Fact]
    public void R17_8_a_member_is_not_the_last_while_another_is_only_silent()
    {
        var third = _cluster.Start(Defaults, _leaver);
        _cluster.Run(2);
        _cluster.Split(_stays);
        _cluster.Run(20);
        Write(count: 1, bytes: 10);

        third.Process.DisposeNode();
        _leaver.Process.DisposeNode();

        _cluster.Within(1, () => !_leaver.IsRunning);
        Assert.Contains("values: 1,", Assert.Single(Warnings).Message);
    }

    private static byte[] ValueOf(int bytes) =>
        [.. Enumerable.Range(0, bytes).Select(index => (byte)(index % 251))];

    private void Write(int count, int bytes) =>
        Enumerable.Range(0, count).ToList().ForEach(key => _leaver.SetState($"{key}", ValueOf(bytes)));
}
