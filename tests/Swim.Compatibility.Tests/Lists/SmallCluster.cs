using System.Net.Sockets;

namespace Swim.Compatibility.Tests.Lists;

/// <summary>
/// Two agents with keys and tags, for the commands that ask one; and a folder for files. The first has a name, the second none.
/// </summary>
public sealed class SmallCluster : IAsyncLifetime
{
    /// <summary>The control token of the agents, which the commands send.</summary>
    public const string Token = "the-control-token-of-the-small-cluster";

    // No member is declared Down, so a restart always renames it, however busy the machine is.
    private static readonly string[] Lasting =
    [
        "--config",
        "local",
        "suspect-to-down-after=1h",
        "--fast-crash-detection",
        "false",
    ];

    // Faults of all kinds, so that each of the figures has a value.
    private const string Eventful = """
        nodes 8
        config local
        begin joining
        network latency 100us..500us loss 5%
        length 15s
        at 3s crash 6,7
        at 3s pause 5 for 5s
        at 4s share 2 event deploy 100
        at 8s restart 6
        """;

    // More steps in a second than a check allows: this scenario fails.
    private static readonly string Storm =
        "nodes 2\nlength 2s\n" + string.Concat(Enumerable.Repeat("at 1s gossip 1\n", 10_001));

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swim-lists-");

    // Bound without listening: no other process can have the port, and it refuses connections.
    private readonly Socket _closed = new(SocketType.Stream, ProtocolType.Tcp);
    private AgentProcess? _first;
    private AgentProcess? _second;
    private string _secondUrl = "";

    /// <summary>A folder that the commands run in.</summary>
    public string Folder => _folder.FullName;

    /// <summary>The agent that is asked.</summary>
    public AgentProcess First => _first!;

    /// <summary>Another one, which some tests end.</summary>
    public AgentProcess Second => _second!;

    /// <summary>The dashboard of the first agent.</summary>
    public string Url { get; private set; } = "";

    /// <summary>The address of the first agent.</summary>
    public string FirstAddress { get; private set; } = "";

    /// <summary>The address of the second agent.</summary>
    public string SecondAddress { get; private set; } = "";

    public async ValueTask InitializeAsync()
    {
        // The agents and the commands inherit the variable, so none of them reads or writes the token file of this user.
        Environment.SetEnvironmentVariable("SWIM_CONTROL_TOKEN", Token);
        WriteFiles();
        _closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _first = StartAgent("127.0.0.1:0", "--name", "a", "--stats", "1");
        Url = await UrlOfAsync(First);
        FirstAddress = (await First.UntilAsync("it listens", line => line.Name == "listening")).EndPoint;
        SecondAddress = "127.0.0.1:0";
        await StartSecondAsync();
    }

    /// <summary>Runs a command of <c>swim</c> to its end.</summary>
    /// <param name="line">Its words. Those in capitals, such as AGENT, stand for addresses.</param>
    internal Task<(int Code, string Output, string Errors)> RunAsync(string line) =>
        SwimCommand.RunAsync(WithAddresses(line), Folder);

    /// <summary>Starts a command in the same way.</summary>
    internal SwimCommand Start(string line) => SwimCommand.Start(WithAddresses(line), Folder);

    /// <summary>Kills the second agent and starts it again at its address, as a new process of the member.</summary>
    public async Task RestartSecondAsync()
    {
        await Second.DisposeAsync();
        await StartSecondAsync();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var agent in new[] { _first, _second }.OfType<AgentProcess>())
        {
            await agent.DisposeAsync();
        }

        _closed.Dispose();
        _folder.Delete(recursive: true);
    }

    private string WithAddresses(string line) =>
        line.Replace("AGENT", Url)
            .Replace("SECOND", _secondUrl)
            .Replace("CLOSED", $"http://{_closed.LocalEndPoint}/")
            .Replace("TAKEN", FirstAddress)
            .Replace("OTHER", SecondAddress);

    private void WriteFiles()
    {
        Write("swim.keys", SwimKey.Create().Reveal());
        Write("eventful.txt", Eventful);
        Write("storm.txt", Storm);

        // It continues an earlier part, which is beside it.
        var recording = RepositoryFiles.PathOf("spec", "vectors", "recordings", "live-under-loss.swimrec");
        File.Copy(recording, Path.Combine(Folder, "good.swimrec"));
        Write("good.swimrec.1", "");
        File.Copy(
            RepositoryFiles.PathOf("spec", "vectors", "recordings", "simulated-faults.swimrec"),
            Path.Combine(Folder, "faults.swimrec")
        );
        File.WriteAllBytes(Path.Combine(Folder, "damaged.swimrec"), File.ReadAllBytes(recording)[..^9]);
    }

    private void Write(string file, string text) => File.WriteAllText(Path.Combine(Folder, file), text);

    private async Task StartSecondAsync()
    {
        _second = StartAgent(SecondAddress, "--join", FirstAddress);
        var listening = await Second.UntilAsync("it listens", line => line.Name == "listening");
        SecondAddress = listening.EndPoint;
        await First.UntilAsync("it is a member", line => line.Identity == listening.Identity);
        await Second.UntilAsync("it joined", line => line.Name == "active");
        _secondUrl = await UrlOfAsync(Second);
    }

    private static async Task<string> UrlOfAsync(AgentProcess agent)
    {
        var printed = await agent.UntilAsync("the dashboard", line => line.Name == "dashboard");
        return new Uri(printed.Line.GetProperty("url").GetString()!).GetLeftPart(UriPartial.Path);
    }

    private AgentProcess StartAgent(string address, params string[] more) =>
        AgentProcess.Start([
            "--bind",
            address,
            "--keys",
            Path.Combine(Folder, "swim.keys"),
            "--tag",
            "zone=eu",
            .. Lasting,
            .. more,
        ]);
}

/// <summary>The tests that share the agents, one after the other.</summary>
[CollectionDefinition(nameof(SmallCluster))]
public sealed class SmallClusterTests : ICollectionFixture<SmallCluster>;
