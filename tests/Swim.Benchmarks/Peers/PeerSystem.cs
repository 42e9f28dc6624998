using Swim.TestKit;

namespace Swim.Benchmarks.Peers;

/// <summary>A system of the comparison, and how its members start.</summary>
/// <param name="Name">Its name in the options and the rows.</param>
/// <param name="FirstPort">The first of its <see cref="Ports"/> ports, by which its packets are counted and dropped.</param>
internal sealed record PeerSystem(string Name, int FirstPort)
{
    public const int Ports = 1000;

    public const string Project = "tests/Swim.Peers";

    /// <summary>A host of .NET without a member, which shows how much of the memory is the runtime's.</summary>
    public static readonly PeerSystem EmptyHost = new("empty", 10_000);

    /// <summary>The compared systems. Their ports are below those that Linux gives to outgoing connections.</summary>
    public static readonly PeerSystem[] All =
    [
        new("swim", 11_000),
        new("memberlist", 12_000),
        new("serf", 13_000),
        new("akka", 14_000),
        new("orleans", 15_000),
        new("erlang", 16_000),
        new("native", 17_000),
    ];

    public static string DotnetProgram => BuiltProgram.PathOf(Project, "Swim.Peers");

    /// <summary>The folder with the built members of all systems, which is also their working directory.</summary>
    public static string Folder => Path.GetDirectoryName(DotnetProgram)!;

    /// <summary>Swim's member, compiled with Native AOT.</summary>
    public static string NativeProgram => Path.Combine(Folder, "aot", "Swim.Peers");

    public static string GoProgram => Path.Combine(Folder, "memberlist");

    /// <summary>Whether the system tells a program of a member that is suspected and not removed yet.</summary>
    public bool ReportsDoubts => Name is "swim" or "native" or "akka";

    /// <summary>Whether a minority continues when most members crash. Akka.Cluster shuts it down.</summary>
    public bool OutlivesMajority => Name != "akka";

    public bool UsesRedis => Name == "orleans";

    /// <param name="port">The port of the member.</param>
    /// <param name="seedPort">The port of the first member, or that of Redis.</param>
    public string[] CommandFor(int port, int seedPort) =>
        Name switch
        {
            "native" => [NativeProgram, "swim", $"{port}", $"{seedPort}", ClusterKey.Text],
            "memberlist" => [GoProgram, $"{port}", $"{seedPort}", ClusterKey.Text],
            "serf" =>
            [
                "serf",
                "agent",
                $"-node={port}",
                $"-bind=127.0.0.1:{port}",
                $"-join=127.0.0.1:{seedPort}",
                $"-encrypt={ClusterKey.Text}",
                "-rpc-addr=127.0.0.1:0",
            ],
            "erlang" =>
            [
                "erl",
                "-noshell",
                .. new[] { "-name", $"node{port}@127.0.0.1", "-setcookie", "peers" },
                .. new[] { "-kernel", "inet_dist_listen_min", $"{port}", "inet_dist_listen_max", $"{port}" },
                .. new[] { "-run", "member", "main", $"node{seedPort}@127.0.0.1" },
            ],
            _ => ["dotnet", DotnetProgram, Name, $"{port}", $"{seedPort}", ClusterKey.Text],
        };
}
