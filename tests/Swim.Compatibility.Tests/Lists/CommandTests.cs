namespace Swim.Compatibility.Tests.Lists;

/// <summary>What commands print with <c>--json</c>, and with which code they end, taken from running them.</summary>
[Collection(nameof(SmallCluster))]
public sealed class CommandTests(SmallCluster cluster)
{
    // What prints the fields, and a line that makes it do so. Words in capitals stand for addresses.
    private static readonly (string Command, string Line)[] Alone =
    [
        ("keygen", "keygen"),
        ("simulate", "simulate --scenario eventful.txt --runs 1"),
        ("simulate", "simulate --scenario storm.txt --runs 1"),
        ("simulate --experiment swim-paper", "simulate --experiment swim-paper --runs 1 --fraction 0.0001"),
        ("simulate --experiment lifeguard", "simulate --experiment lifeguard --only nothing"),
        ("simulate --experiment completeness", "simulate --experiment completeness --only nothing"),
        ("replay", "replay good.swimrec"),
        ("replay", "replay damaged.swimrec"),
        ("replay --member", "replay --member 2 faults.swimrec"),
    ];

    private static readonly (string Command, string Line)[] Asking =
    [
        ("members", "members --agent AGENT"),
        ("top", "top --agent AGENT"),
        ("why", "why OTHER --agent AGENT --agent CLOSED"),
        ("why", "why STRANGER --agent AGENT"),
        ("keys", "keys --agent AGENT"),
        ("keys install", "keys install --agent AGENT"),
        ("event", "event deploy 42 --agent AGENT"),
        ("query", "query ping --agent AGENT"),
        ("tags", "tags --agent AGENT"),
        ("tags set", "tags set zone=eu --agent AGENT"),
        ("tags delete", "tags delete canary --agent AGENT"),
        ("join", "join OTHER --agent AGENT"),
        ("jobs", "jobs --agent AGENT"),
        ("doctor", "doctor --agent AGENT"),
    ];

    // Without JSON: done, failed, and wrong.
    private static readonly string[] Plain =
    [
        "--version",
        "agent -h",
        "completion bash",
        "simulate --print",
        "members --agent AGENT",
        "members --agent CLOSED",
        "top --agent CLOSED",
        "leave --agent CLOSED",
        "keys remove 00000000 --agent AGENT",
        "query ping --member unknown --seconds 1 --agent AGENT",
        "",
        "nonsense",
        "members --nonsense",
        "SWIM_CONTROL_TOKEN=short members --agent AGENT",
        "agent --bind TAKEN",
        "agent --keys missing.keys",
        "demo --nodes 1",
        "why unknown --agent AGENT",
        "event --agent AGENT",
        "keys nonsense --agent AGENT",
        "simulate --runs 0",
        "replay missing.swimrec",
        "help nonsense",
        "remove unknown --agent AGENT",
        "page unknown --agent AGENT",
        "jobs --agent CLOSED",
        "jobs --cancel unknown --agent AGENT",
        "doctor --agent CLOSED",
    ];

    private readonly ConcurrentBag<string> _fields = [];
    private readonly ConcurrentBag<string> _codes = [];

    [Fact]
    public async Task Commands_still_print_the_fields_and_end_with_the_codes_of_the_release()
    {
        Needs.Unix("the signal that stops a command");
        await Task.WhenAll([
            DemoAsync(),
            AskAsync(),
            InterruptAsync(),
            .. Alone.Select(each => ReadAsync(each.Command, each.Line)),
            .. Plain.Select(RunAsync),
        ]);
        Assert.Multiple(
            () => ReleasedList.AssertKept("command-json", _fields),
            () => ReleasedList.AssertKept("exit-codes", _codes)
        );
    }

    /// <summary>The demo says null for what it did not reach in time, which happens on a busy machine.</summary>
    private async Task DemoAsync()
    {
        var (_, output, _) = await cluster.RunAsync("demo --nodes 3 --json");

        foreach (var field in JsonShape.Of("demo --json", output))
        {
            var isMeasured =
                field.EndsWith(": number") && !field.Contains(".nodes") && !field.Contains(".total_ms");
            _fields.Add(isMeasured ? $"{field} or null" : field);
        }
    }

    /// <summary>The commands that ask an agent, and what agents print meanwhile.</summary>
    private async Task AskAsync()
    {
        using var watch = cluster.Start("members --watch --json --agent AGENT");
        var snapshot = await watch.LineAsync();
        await cluster.RestartSecondAsync();
        var renamed = await EventAsync(watch, "member-renamed");
        await using var stranger = await RefusedAsync();
        await Task.WhenAll(
            Asking.Select(each =>
                ReadAsync(each.Command, each.Line.Replace("STRANGER", $"{stranger.LocalEndPoint}"), each.Line)
            )
        );
        await ReadAsync("leave", "leave --agent SECOND");

        foreach (var line in new[] { snapshot, renamed, await EventAsync(watch, "member-down") })
        {
            Add(JsonShape.Of("members --watch --json", line));
        }

        await ReadAsync("why without a member", "why --agent AGENT");
        await ReadAgentsAsync();
        await ReadAsync("remove", "remove OTHER --agent AGENT");
    }

    /// <summary>The commands that run until they are stopped.</summary>
    private async Task InterruptAsync()
    {
        await InterruptAsync("members --watch", "--agent AGENT");
        await InterruptAsync("demo", "");
        await InterruptAsync("agent", "--bind 127.0.0.1:0");
        using var simulation = cluster.Start("simulate --nodes 50 --runs 1000000 --trace run.swimrec");

        // It prints nothing before its end, but begins with the file.
        var trace = Path.Combine(cluster.Folder, "run.swimrec");
        await Deadline.UntilAsync(() => File.Exists(trace), () => "the simulation runs");
        _codes.Add($"swim simulate, interrupted: {await simulation.InterruptAsync()}");
    }

    /// <summary>Stops a command at its first line: the demo would end by itself some seconds later.</summary>
    private async Task InterruptAsync(string command, string options)
    {
        using var running = cluster.Start($"{command} {options}");
        await running.LineAsync();
        _codes.Add($"swim {command}, interrupted: {await running.InterruptAsync()}");
    }

    private async Task ReadAsync(string command, string line, string? shown = null)
    {
        var (code, output, errors) = await cluster.RunAsync($"{line} --json");
        Assert.True(output.Length > 0, errors);
        Add(JsonShape.Of($"{command} --json", output));
        _codes.Add($"swim {shown ?? line} --json: {code}");
    }

    private async Task RunAsync(string line)
    {
        var (code, _, _) = await cluster.RunAsync(line);
        _codes.Add($"{$"swim {line}".TrimEnd()}: {code}");
    }

    private void Add(IEnumerable<string> fields)
    {
        foreach (var field in fields)
        {
            _fields.Add(field);
        }
    }

    /// <summary>A member of a cluster without keys, whose packets the first agent refused: it has a hint of that.</summary>
    private async Task<SwimNode> RefusedAsync()
    {
        var options = new SwimNodeOptions
        {
            BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
            Seeds = [SeedAddress.Parse(cluster.FirstAddress)],
        };
        var stranger = SwimNode.Start(options);
        await Deadline.UntilAsync(
            () => cluster.First.Errors.Any(line => line.Contains("[Stranger]")),
            () => $"it is refused; {cluster.First}"
        );
        return stranger;
    }

    private static async Task<string> EventAsync(SwimCommand watch, string kind)
    {
        while (true)
        {
            var line = await watch.LineAsync();

            if (line.Contains($"\"{kind}\"", StringComparison.Ordinal))
            {
                return line;
            }
        }
    }

    private async Task ReadAgentsAsync()
    {
        string[] names = ["listening", "dashboard", "member-renamed", "event"];
        var lines = await Task.WhenAll([
            .. names.Select(name => cluster.First.UntilAsync(name, line => line.Name == name)),
            cluster.First.UntilAsync("refused packets", HasRefused),
            cluster.Second.UntilAsync("it left", line => line.Name == "left"),
        ]);
        Add(
            lines
                .SelectMany(line => JsonShape.Of($"agent --json {line.Name}", line.ToString()))
                // Whether the second one refused a packet, too, is open.
                .Where(field => !field.StartsWith("agent --json left .packets_refused.*"))
        );

        static bool HasRefused(AgentEvent line) =>
            line.Name == "statistics" && line.Line.GetProperty("packets_refused").EnumerateObject().Any();
    }
}
