namespace Swim.Host.Tests;

/// <summary>Three real processes, of which one freezes.</summary>
[Collection(nameof(Alone))]
[Trait("Tier", "Long")]
public sealed class AgentCrashTests
{
    private const string Preset = "local";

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

        await frozen.Process.SignalAsync("STOP");

        foreach (var other in others)
        {
            downs.Add(await other.LosesAsync(frozen));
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
