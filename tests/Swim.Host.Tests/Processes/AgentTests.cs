namespace Swim.Host.Tests;

/// <summary>Real processes that start, leave, and receive junk.</summary>
[Collection(nameof(Alone))]
[Trait("Tier", "Long")]
public sealed class AgentTests
{
    // With this preset a suspicion takes seconds to expire, so that a slow machine does not look like a crash.
    private const string Preset = "lan";

    private static readonly SwimConfig Config = SwimConfig.Lan();

    /// <summary>Both others learn it from the agent itself, long before their probes could detect it.</summary>
    [Theory]
    [InlineData("TERM")]
    [InlineData("INT")]
    public async Task An_agent_leaves_its_cluster_on_a_signal(string signal)
    {
        await using var cluster = new AgentCluster(Preset);
        var agents = await cluster.FormAsync();
        var (leaver, others) = (agents[2], agents[..2]);

        var time = DateTimeOffset.UtcNow;
        await leaver.Process.SignalAsync(signal);
        Assert.Equal(0, await leaver.Process.ExitAsync());
        Assert.Equal("left", leaver.Process.Events[^1].Name);
        Assert.Contains(leaver.Process.Events, entry => entry.Name == "defunct");

        // Leaving on request is no reason for a warning.
        Assert.DoesNotContain(leaver.Process.Errors, line => line.Contains("down for good"));

        foreach (var other in others)
        {
            var down = await other.LosesAsync(leaver);
            Assert.InRange(down.Time - time, TimeSpan.Zero, Config.SuspectToDownAfter / 2);
        }
    }

    /// <summary>A script starts its background jobs with SIGINT ignored.</summary>
    [Fact]
    public async Task An_agent_whose_parent_ignores_SIGINT_leaves_on_SIGINT_all_the_same()
    {
        await using var agent = AgentProcess.StartIgnoringInterrupt("--bind", "127.0.0.1:0");
        await agent.UntilAsync("it listens", entry => entry.Name == "listening");
        await agent.SignalAsync("INT");
        Assert.Equal(0, await agent.ExitAsync());
        Assert.Equal("left", agent.Events[^1].Name);
    }

    [Fact]
    public async Task An_agent_that_leaves_says_what_it_received_and_refused()
    {
        await using var agents = new AgentCluster(Preset);

        // The agent is not the seed, because a seed that answers late gets an empty datagram, which it refuses too.
        var seed = await agents.StartAsync("127.0.0.1:0", seed: null);
        await seed.Process.SignalAsync("STOP");
        var agent = await agents.StartAsync("127.0.0.1:0", seed);

        // The seed is frozen until now, so that these bytes arrive before its answer.
        using var peer = new RawPeer();
        peer.Send([1, 2, 3], IPEndPoint.Parse(agent.EndPoint));
        await seed.Process.SignalAsync("CONT");
        await agent.SeesAsync(seed);
        await agent.Process.SignalAsync("TERM");
        Assert.Equal(0, await agent.Process.ExitAsync());

        var left = agent.Process.Events[^1];
        Assert.Equal(
            ("left", agent.Listening.Identity, 1),
            (left.Name, left.Identity, left.Number("members"))
        );
        Assert.Equal(1, left.Line.GetProperty("packets_refused").GetProperty("Decode").GetInt64());
        Assert.InRange(left.Number("local_health"), 0, 7);
        Assert.InRange(left.Number("packets_received"), 2, long.MaxValue);
    }

    [Fact]
    public async Task An_agent_reports_a_port_that_is_taken_in_one_line()
    {
        using var taker = new RawPeer();
        await using var agent = AgentProcess.Start("--bind", $"{taker.EndPoint}");

        Assert.Equal(2, await agent.ExitAsync());
        var line = Assert.Single(agent.Errors);
        Assert.Contains($"{taker.EndPoint.Port}", line);
        Assert.Contains("taken", line);
        Assert.Contains("--bind", line);
        Assert.Empty(agent.Events);
    }

    [Fact]
    public async Task An_agent_at_all_addresses_is_known_by_that_in_the_given_network()
    {
        await using var agent = AgentProcess.Start(
            "--bind",
            ":0",
            "--advertise",
            "127.0.0.0/8",
            "--acknowledge",
            "no-key"
        );
        var listening = await agent.UntilAsync("it listens", entry => entry.Name == "listening");
        Assert.StartsWith("127.0.0.1:", listening.Identity);
    }
}
