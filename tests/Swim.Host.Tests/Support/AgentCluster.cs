namespace Swim.Host.Tests.Support;

/// <summary>Three agents that know each other, each a process of its own.</summary>
/// <param name="config">The configuration that they run with, as <c>swim agent --config</c> takes it.</param>
/// <param name="recordings">The folder for their recordings, one file for each process; null to record nothing.</param>
internal sealed class AgentCluster(string config, string? recordings = null) : ProcessCluster<AgentProcess>
{
    public const int Size = 3;

    /// <summary>Starts three agents and waits until each one sees both others.</summary>
    public async Task<Agent[]> FormAsync()
    {
        var first = await StartAsync("127.0.0.1:0", seed: null);
        var second = await StartAsync("127.0.0.1:0", first);
        var third = await StartAsync("127.0.0.1:0", first);
        Agent[] all = [first, second, third];

        // An agent compiles for so long at its first join that the others may declare it down meanwhile. That is over when it sees them, so
        // the newest comes first, and the others must then have taken its refutation.
        foreach (var agent in Enumerable.Reverse(all))
        {
            await agent.SeesAsync(all.Where(other => other != agent));
        }

        return all;
    }

    /// <summary>Starts an agent that joins through another, and waits until it listens.</summary>
    public async Task<Agent> StartAsync(string bind, Agent? seed)
    {
        string[] join = seed is null ? [] : ["--join", seed.EndPoint];
        string[] record = recordings is null
            ? []
            : ["--record", Path.Combine(recordings, $"agent-{Started.Count + 1}.swimrec")];
        var process = AgentProcess.Start([
            "--bind",
            bind,
            .. join,
            "--config",
            .. config.Split(' '),
            .. record,
        ]);
        Add(process);
        var listening = await process.UntilAsync("it listens", entry => entry.Name == "listening");
        return new Agent(process, listening);
    }
}

/// <summary>
/// An agent that listens. Tests identify other agents by endpoint: on a loaded machine one may be declared down
/// falsely and rejoin under another generation.
/// </summary>
internal sealed record Agent(AgentProcess Process, AgentEvent Listening)
{
    private static readonly string[] Alive = ["member-up", "member-refuted", "member-renamed"];
    private static readonly string[] Down = ["member-down"];
    private static readonly string[] Statuses = [.. Alive, "member-suspected", .. Down];

    public string EndPoint => Listening.EndPoint;

    /// <summary>Waits until it holds each of the others to be alive.</summary>
    public async Task SeesAsync(params IEnumerable<Agent> others)
    {
        foreach (var other in others)
        {
            await UntilLatestAsync(Alive, other);
        }
    }

    /// <summary>Waits until it holds the other to be down. On a loaded machine that can begin just before the fault, and is not reported again.</summary>
    public Task<AgentEvent> LosesAsync(Agent other) => UntilLatestAsync(Down, other);

    /// <summary>
    /// Waits until it reports a member that was down up again, at the same endpoint, under a higher generation.
    /// </summary>
    public async Task<AgentEvent> SeesAgainAsync(AgentEvent down)
    {
        var up = await UntilAsync("member-up", down.EndPoint, entry => entry.Previous == down.Identity);
        Assert.True(up.Generation > down.Generation);
        Assert.Equal("identity-change", up.Cause);
        return up;
    }

    /// <summary>Waits until it reports a member that was down up again, under the identity that it had (R13.3).</summary>
    public async Task SeesRefutedAsync(AgentEvent down)
    {
        var up = await UntilAsync("member-up", down.EndPoint, entry => entry.Time >= down.Time);
        Assert.Equal(down.Identity, up.Identity);
        Assert.Equal("refutation", up.Cause);
    }

    private Task<AgentEvent> UntilLatestAsync(string[] names, Agent other) =>
        Process.UntilFoundAsync(
            $"the latest status of {other.EndPoint} at {EndPoint} is {names[0]}",
            events =>
                events.LastOrDefault(entry =>
                    entry.EndPoint == other.EndPoint && Statuses.Contains(entry.Name)
                )
                    is { } latest
                && names.Contains(latest.Name)
                    ? latest
                    : null
        );

    private Task<AgentEvent> UntilAsync(string name, string endPoint, Func<AgentEvent, bool> matches) =>
        Process.UntilAsync($"{EndPoint} prints {name} {endPoint}", entry =>
            entry.Name == name && entry.EndPoint == endPoint && matches(entry)
        );
}
