namespace Swim.Host.Tests;

/// <summary>The timers of a node by a clock that the test moves: things happen exactly when they are due.</summary>
public sealed class VirtualTimeTests : NodeTests
{
    private readonly SteppedClock _clock = new();
    private static readonly SwimConfig Config = SwimConfig.Simple() with
    {
        ProbePeriod = TimeSpan.FromSeconds(1),
        ProbeRtt = TimeSpan.FromMilliseconds(500),
        SuspectToDownAfter = TimeSpan.FromSeconds(3),
        RemoveDownAfter = TimeSpan.FromHours(24),
    };

    /// <summary>
    /// A peer that asked to be let in and then never answers: probed at 1 s, helped at 1.5 s, Suspect at 2 s, Down
    /// at 5 s, forgotten a day later.
    /// </summary>
    [Fact]
    public async Task A_silent_peer_is_suspected_and_declared_down_on_time()
    {
        var node = await StartAsync(Config);

        var seen = new List<(double Seconds, MemberStatus? Status, string Sent)>();

        for (var step = 0; step < 9; step++)
        {
            await _clock.StepAsync();
            seen.Add((_clock.Elapsed.TotalSeconds, StatusOf(node, Peer), await SentAsync(Peer)));
        }

        Assert.Equal(
            [
                (1.0, MemberStatus.Alive, "Ping"),
                (1.5, MemberStatus.Alive, ""),
                (2.0, MemberStatus.Suspect, "Ping"),
                (2.5, MemberStatus.Suspect, ""),
                (3.0, MemberStatus.Suspect, "Ping"),
                (3.5, MemberStatus.Suspect, ""),
                (4.0, MemberStatus.Suspect, "Ping"),
                (4.5, MemberStatus.Suspect, ""),
                (5.0, MemberStatus.Down, "Ping"),
            ],
            seen
        );

        Assert.Equal(ConnectionState.Idle, node.ConnectionState);

        // What is left of the probe rings, to no effect; then the record is forgotten, to the second.
        while (node.Snapshot.MembershipState.Count > 0)
        {
            await _clock.StepAsync();
        }

        Assert.Equal(TimeSpan.FromSeconds(5) + Config.RemoveDownAfter, _clock.Elapsed);
        Assert.Equal(1, node.Snapshot.TombstoneCount);
        Assert.Equal(0, node.Statistics.ProbeCyclesIncomplete);
        Assert.False(Peer.HasReceived);
    }

    /// <summary>A system clock may ring a little early; that is no reason to act, nor to sleep on.</summary>
    [Fact]
    public async Task An_alarm_that_rings_early_is_set_again()
    {
        await StartAsync(Config);

        _clock.Advance(TimeSpan.FromMilliseconds(999));

        for (var time = 0; time < 3; time++)
        {
            _clock.RingEarly();
            Assert.Equal(TimeSpan.FromSeconds(1), await _clock.AlarmSetAsync());
            Assert.False(Peer.HasReceived);
        }

        await _clock.StepAsync();
        Assert.Equal("Ping", await SentAsync(Peer));
        Assert.Equal(TimeSpan.FromSeconds(1), _clock.Elapsed);
    }

    /// <summary>The alarm has whole milliseconds; one that is due in less is not rung for nothing.</summary>
    [Fact]
    public async Task An_alarm_never_rings_before_the_timer_is_due()
    {
        var odd = Config with
        {
            ProbePeriod = TimeSpan.FromTicks(10_000_001),
            ProbeRtt = TimeSpan.FromTicks(3_333_333),
        };
        await StartAsync(odd);

        await _clock.StepAsync();
        Assert.Equal("Ping", await SentAsync(Peer));
        Assert.Equal(TimeSpan.FromMilliseconds(1001), _clock.Elapsed);
    }

    /// <summary>A day's sleep of the whole machine: one probe follows, not one for each second that was missed.</summary>
    [Fact]
    public async Task What_was_missed_in_a_long_pause_is_not_made_up_for()
    {
        var node = await StartAsync(Config);

        _clock.Advance(TimeSpan.FromDays(1));
        await _clock.AlarmSetAsync();
        Assert.Equal("Ping", await SentAsync(Peer));
        Assert.Equal(MemberStatus.Alive, StatusOf(node, Peer));
    }

    private static MemberStatus? StatusOf(SwimNode node, RawPeer peer) =>
        node.Snapshot.RecordOf(peer.Identity).Status;

    /// <summary>The packets that a peer has received, without the gossip of the node's metadata.</summary>
    private static async Task<string> SentAsync(RawPeer peer) =>
        string.Join(' ', (await peer.ReceivedAsync()).Where(kind => $"{kind}" != "Items"));

    private async Task<SwimNode> StartAsync(SwimConfig config)
    {
        var node = Cluster.Start(TestCluster.Options with { Config = config, TimeProvider = _clock });
        await Peer.AnnounceAsync(node);
        await _clock.ProbeAlarmSetAsync(node);
        return node;
    }
}
