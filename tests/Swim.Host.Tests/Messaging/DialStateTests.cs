namespace Swim.Host.Tests;

/// <summary>
/// R20.2 and R20.14: the transitions and invariants of a channel's dials, trials and warnings, without a messenger. A trial is a second connection that is
/// attempted beside the current one.
/// </summary>
public sealed class DialStateTests
{
    private const long Millisecond = TimeSpan.TicksPerMillisecond;
    private const long Second = TimeSpan.TicksPerSecond;

    private readonly DialState _dials = new();

    [Fact]
    public void A_new_channel_may_dial_at_once_and_warns_of_nothing()
    {
        Assert.Equal(0, _dials.DialAt);
        Assert.False(_dials.HasFailed);
        Assert.False(_dials.TryWarnOfFailures(60 * Second));
        Assert.False(_dials.TryWarnOfDatagrams(60 * Second));
        Assert.False(_dials.IsTcpBlocked);
    }

    [Fact]
    public void Each_failure_doubles_the_wait_up_to_a_second()
    {
        var waits = Enumerable.Range(0, 100).Select(count => FailAt(count * Second) / Millisecond).ToList();

        Assert.Equal([10, 20, 40, 80, 160, 320, 640], waits[..7]);
        Assert.All(waits[7..], wait => Assert.Equal(1000, wait));
    }

    [Fact]
    public void An_open_connection_ends_a_series_of_failures()
    {
        FailAt(0);
        FailAt(Second);
        Assert.True(_dials.HasFailed);

        _dials.ConnectionOpened(usesDatagrams: false, 2 * Second);
        Assert.False(_dials.HasFailed);
        Assert.False(_dials.TryWarnOfFailures(20 * Second));
        Assert.Equal(10 * Millisecond, FailAt(20 * Second));
    }

    [Fact]
    public void A_return_of_the_peer_ends_the_wait_but_not_the_series_of_failures()
    {
        FailAt(Second);
        _dials.PeerReturned();

        Assert.Equal(0, _dials.DialAt);
        Assert.Equal(20 * Millisecond, FailAt(Second));
    }

    [Fact]
    public void A_series_of_failures_gives_one_warning_after_15_seconds()
    {
        Assert.Equal([15], SecondsOfWarnings(from: 0, FailAndTakeWarning));

        _dials.ConnectionOpened(usesDatagrams: false, 90 * Second);
        Assert.Equal([115], SecondsOfWarnings(from: 100, FailAndTakeWarning));

        bool FailAndTakeWarning(long now)
        {
            _dials.Failed(now);
            return _dials.TryWarnOfFailures(now);
        }
    }

    [Fact]
    public void A_series_of_connections_of_datagrams_gives_one_warning_after_15_seconds()
    {
        Assert.Equal([15], SecondsOfWarnings(from: 0, OpenAndTakeWarning));
        Assert.True(_dials.IsTcpBlocked);

        _dials.ConnectionOpened(usesDatagrams: false, 90 * Second);
        Assert.Equal([115], SecondsOfWarnings(from: 100, OpenAndTakeWarning));

        bool OpenAndTakeWarning(long now)
        {
            _dials.ConnectionOpened(usesDatagrams: true, now);
            return _dials.TryWarnOfDatagrams(now);
        }
    }

    [Theory]
    [InlineData(14, false)]
    [InlineData(15, true)]
    public void A_connection_of_TCP_ends_the_block_and_the_wait_for_its_warning(int second, bool wasBlocked)
    {
        _dials.ConnectionOpened(usesDatagrams: true, 0);
        _dials.TryWarnOfDatagrams(second * Second);
        Assert.True(_dials.HasUsedDatagrams);
        Assert.Equal(wasBlocked, _dials.IsTcpBlocked);

        _dials.ConnectionOpened(usesDatagrams: false, second * Second);
        Assert.False(_dials.TryWarnOfDatagrams(60 * Second));
        Assert.False(_dials.HasUsedDatagrams);
        Assert.False(_dials.IsTcpBlocked);
    }

    [Fact]
    public void A_first_trial_waits_a_second_from_when_it_was_first_wanted()
    {
        Assert.Null(_dials.TrialAt);
        Assert.Equal(6 * Second, _dials.PlanTrial(5 * Second));
        Assert.Equal(6 * Second, _dials.PlanTrial(7 * Second));

        _dials.ForgetPlannedTrial();
        Assert.Null(_dials.TrialAt);
        Assert.Equal(8 * Second, _dials.PlanTrial(7 * Second));
    }

    [Fact]
    public void A_trial_after_a_connection_of_datagrams_waits_only_for_the_next_dial()
    {
        _dials.ConnectionOpened(usesDatagrams: true, 0);
        Assert.Equal(Second, _dials.PlanTrial(Second));

        _dials.ForgetPlannedTrial();
        FailAt(Second);
        Assert.Equal(_dials.DialAt, _dials.PlanTrial(Second));
    }

    [Theory]
    [InlineData(true, 5)]
    [InlineData(false, 1)]
    public void A_trial_that_ends_early_does_not_bring_the_next_one_forward(bool isTcp, int seconds)
    {
        var trial = new ChannelConnection(isOwn: true, Second);
        _dials.BeginTrial(trial, isTcp, Second);
        Assert.Same(trial, _dials.Trial);

        _dials.EndTrial();
        Assert.Null(_dials.Trial);
        Assert.Equal((1 + seconds) * Second, _dials.PlanTrial(Second + Millisecond));
    }

    /// <summary>Asks once a second for a minute, and returns the seconds at which a warning was due.</summary>
    private static List<int> SecondsOfWarnings(int from, Func<long, bool> warns) =>
        [.. Enumerable.Range(from, 60).Where(second => warns(second * Second))];

    /// <summary>Counts a failure, and returns the wait until the next dial.</summary>
    private long FailAt(long now)
    {
        _dials.Failed(now);
        return _dials.DialAt - now;
    }
}
