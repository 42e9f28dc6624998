namespace Swim.Host.Tests.Processes;

/// <summary>Three real processes, of which one crashes or freezes.</summary>
[Collection(nameof(Alone))]
[Trait("Tier", "Long")]
public sealed class AgentCrashTests
{
    private const string Preset = "local";

    /// <summary>
    /// The longest time to detect a crash: with n members to probe, each of the others probes it after 2n - 1 periods at the
    /// latest, and waits one more. An agent that ran late at its start stretches its periods, and confirms nothing (R14.3).
    /// </summary>
    private static TimeSpan DetectionBound
    {
        get
        {
            const int Others = 2;
            var config = SwimConfig.Local();
            var shortestSuspicion = config.ProbePeriod * config.SuspicionMultiplier;

            return (config.ProbePeriod * 2 * Others * (config.MaxLocalHealth + 1))
                + (shortestSuspicion * config.MaxSuspicionFactor);
        }
    }

    [Fact]
    public async Task A_killed_agent_is_declared_down_in_time_and_its_restart_joins_under_a_higher_generation()
    {
        await using var cluster = new AgentCluster(Preset);
        var agents = await cluster.FormAsync();
        var (killed, others) = (agents[2], agents[..2]);
        var downs = new List<AgentEvent>();

        var time = DateTimeOffset.UtcNow;
        await killed.Process.SignalAsync("KILL");

        foreach (var other in others)
        {
            var down = await other.LosesAsync(killed, since: time);
            Assert.InRange(down.Time - time, TimeSpan.Zero, DetectionBound);
            downs.Add(down);
        }

        Assert.NotEqual(0, await killed.Process.ExitAsync());

        var restarted = await cluster.StartAsync(killed.EndPoint, others[0]);
        Assert.Equal(killed.EndPoint, restarted.EndPoint);
        Assert.True(restarted.Listening.Generation > killed.Listening.Generation);
        await restarted.SeesAsync(others);

        foreach (var (other, down) in others.Zip(downs))
        {
            var up = await other.SeesAgainAsync(down);
            Assert.True(up.Generation >= restarted.Listening.Generation);
        }
    }

    /// <summary>
    /// Frozen until it is declared down, the agent learns of that as soon as it continues. The first agent is the seed
    /// of the others, and no special member: the others stay a cluster without it, and re-admit it.
    /// </summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_frozen_agent_is_declared_down_and_keeps_its_identity_when_it_continues(int index)
    {
        await using var cluster = new AgentCluster(Preset);
        var agents = await cluster.FormAsync();
        var frozen = agents[index];
        var others = agents.Where(agent => agent != frozen).ToArray();
        var downs = new List<AgentEvent>();

        var time = DateTimeOffset.UtcNow;
        await frozen.Process.SignalAsync("STOP");

        foreach (var other in others)
        {
            downs.Add(await other.LosesAsync(frozen, since: time));
        }

        await frozen.Process.SignalAsync("CONT");

        foreach (var (other, down) in others.Zip(downs))
        {
            await other.SeesRefutedAsync(down);
        }

        await frozen.Process.SignalAsync("TERM");
        Assert.Equal(0, await frozen.Process.ExitAsync());
    }
}
