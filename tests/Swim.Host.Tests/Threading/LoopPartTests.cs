namespace Swim.Host.Tests;

/// <summary>The alarm, the log queue and the other small parts that the loop of a node uses.</summary>
public sealed class LoopPartTests
{
    private const int EntriesLost = 81;

    [Fact]
    public void An_alarm_that_was_woken_sleeps_again()
    {
        using var alarm = new Alarm(TimeProvider.System);
        alarm.Wake();
        alarm.Sleep(0);
        var watch = Stopwatch.StartNew();

        // A signal may end a single sleep early.
        for (var count = 0; count < 5; count++)
        {
            alarm.Sleep(10);
        }

        Assert.True(watch.ElapsedMilliseconds >= 10, $"five sleeps took {watch.Elapsed}");
    }

    [Fact]
    public void The_first_sign_of_lateness_stays_the_reason()
    {
        var config = SwimConfig.Lan();
        var health = new HostHealth(config);
        health.Look(0, MemberClock.Never, MemberClock.Never, default, dropped: 1);

        var hasChanged = health.Look(
            config.ProbeRtt.Ticks + 1,
            due: 0,
            MemberClock.Never,
            default,
            dropped: 1
        );

        Assert.False(hasChanged);
        Assert.Equal(HostSign.ReceiveQueue, health.Impairment);
    }

    [Theory]
    [InlineData("10.0.0.5:7946")]
    [InlineData("[fd00::5]:7946")]
    public void The_source_of_a_datagram_is_read_in_both_families(string text) =>
        Assert.Equal(text, $"{DestinationAddress.Read(IPEndPoint.Parse(text).Serialize()).EndPoint}");

    [Fact]
    public void A_logger_that_throws_when_asked_for_a_level_still_gets_warnings()
    {
        var log = new QueuedLog(new TestLog { IsBroken = true });

        Assert.True(log.IsEnabled(LogLevel.Warning));
        Assert.False(log.IsEnabled(LogLevel.Debug));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Each_lost_log_entry_is_reported_once()
    {
        var inner = new TestLog();
        inner.OnLog = entry => ArgumentOutOfRangeException.ThrowIfEqual(entry.Message, "fails");
        var log = new QueuedLog(inner);

        for (var reports = 1; reports <= 2; reports++)
        {
            Write("fails");

            // A report follows a written entry, at most once a second.
            await Deadline.UntilAsync(
                () =>
                {
                    Write("works");
                    return inner.Entries(EntriesLost).Count >= reports;
                },
                () => "the loss is reported"
            );
        }

        Assert.All(inner.Entries(EntriesLost), entry => Assert.StartsWith("1 entries", entry.Message));

        void Write(string text) => log.Log(LogLevel.Information, default, text, null, (state, _) => state);
    }

    [Fact]
    public void A_probe_keeps_the_length_of_its_own_ping()
    {
        using var telemetry = new NodeTelemetry(null, null, new MemberClock(Midnight));

        telemetry.ProbeStarted();
        telemetry.Sent(MessageKind.Ping, 1000);
        telemetry.Sent(MessageKind.Ping, 44);
        telemetry.ProbeEnded(At(2), ProbeResult.Direct);

        Assert.Equal(1000, Assert.Single(telemetry.RecentProbes()).PingBytes);
    }
}
