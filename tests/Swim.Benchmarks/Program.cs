using System.Globalization;
using System.Net;
using BenchmarkDotNet.Running;
using Swim.Benchmarks;
using Swim.Benchmarks.Caches;
using Swim.Benchmarks.Forwarding;
using Swim.Benchmarks.Messages;
using Swim.Benchmarks.SignalR;
using Swim.Host;

const string Usage = """
    core [--work NAME] [--members N] [--against DIR] [--instructions] [--json] [--plot FILE.svg]
                                                      every work at every size, in two minutes; beside the build
                                                      of these benchmarks in DIR; on Linux with counts of instructions,
                                                      which take seconds each
    ownership [--json]                                who owns a key, at 10 to 1,000 members
    load [--members N] [--json]                       one member that is told of a million others
    cluster [--nodes N] [--seconds N] [--no-streams] [--encrypted] [--small] [--json]
                                                      real members on loopback sockets; with --small, in a
                                                      runtime that is told to keep little garbage
    agent [--nodes N] [--seconds N] [--tool FILE] [--no-dashboard] [--json]
                                                      processor time and memory of `swim agent` in a cluster; Linux only
    jobs [--jobs N] [--seconds N] [--json]            three members with idle jobs, a row for each 20 s; it counts all
                                                      traffic on the loopback interface
    forwarding [--rounds N] [--json]                  requests and WebSockets through another instance, beside YARP alone
    full [BenchmarkDotNet's options]                  every work with BenchmarkDotNet
    """;

const string BuiltTool = "../../../../../tools/Swim.Cli/bin/Release/net10.0/swim.dll";

var isJson = args.Contains("--json");

switch (args.FirstOrDefault())
{
    case "core"
        when (Text("--work") is not { } work || Catalog.Works.ContainsKey(work))
            && Number("--members", 1) is >= 1 and <= 10_000_000 and var size
            && (Text("--against") is not { } other || File.Exists($"{other}/Swim.Benchmarks.dll")):
        new CoreMode(
            nameof(Catalog.Works),
            Text("--members") is null ? Catalog.Sizes : [size],
            Text("--against"),
            args.Contains("--instructions")
        ).Run(Text("--work"), isJson, Text("--plot"));
        return 0;
    case Instructions.Mode:
        Instructions.StepThrough(int.Parse(args[1], CultureInfo.InvariantCulture));
        return 0;
    case "cluster"
        when Number("--nodes", 200) is >= 3 and <= 1000 and var nodes
            && Number("--seconds", 20) is >= 1 and var seconds:
        return args.Contains("--small") && !SmallRuntime.IsThis
            ? await SmallRuntime.RunAsync(args)
            : await ClusterMode.RunAsync(
                nodes,
                TimeSpan.FromSeconds(seconds),
                new SwimNodeOptions
                {
                    BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
                    LeaveOnDispose = false,
                    Streams = !args.Contains("--no-streams"),
                    Keys = args.Contains("--encrypted") ? [SwimKey.Create()] : [],
                },
                isJson
            );
    case "ownership":
        new CoreMode(nameof(Catalog.OwnershipWorks), [10, 100, 1_000], null, false).Run(null, isJson, null);
        return 0;
    case "load" when Number("--members", 1_000_000) is >= 1 and <= 10_000_000 and var members:
        LoadMode.Run(members, isJson);
        return 0;
    case "agent"
        when Number("--nodes", 200) is >= 3 and <= 1000 and var size
            && Number("--seconds", 300) is >= 10 and var seconds:
        return await AgentMode.RunAsync(
            Text("--tool") ?? Path.Combine(AppContext.BaseDirectory, BuiltTool),
            args.Where(word => word == "--no-dashboard"),
            size,
            TimeSpan.FromSeconds(seconds),
            isJson
        );
    case "jobs"
        when Number("--jobs", 1000) is >= 1 and <= 15_000 and var jobs
            && Number("--seconds", 60) is >= 30 and var seconds:
        return await JobsMode.RunAsync(jobs, TimeSpan.FromSeconds(seconds), isJson);
    case "messages":
        return await MessagesMode.RunAsync(args[1..]);
    case "signalr":
        return await SignalRMode.RunAsync(args[1..]);
    case "caches":
        return await CachesMode.RunAsync(args[1..]);
    case ForwardingMode.Name when Number("--rounds", 7) is >= 1 and <= 100 and var rounds:
        return await ForwardingMode.RunAsync(args, rounds, isJson);
    case "full":
        BenchmarkRunner.Run<FullMode>(null, args[1..]);
        return 0;
    default:
        await Console.Error.WriteLineAsync(
            $"Type one of these; works are {string.Join(", ", Catalog.Works.Keys)}:\n{Usage}\n{MessagesOptions.Usage}\n{CachesOptions.Usage}\n{SignalRMode.Usage}"
        );
        return 2;
}

string? Text(string option) =>
    Array.IndexOf(args, option) is >= 0 and var at ? args.ElementAtOrDefault(at + 1) ?? "" : null;

int Number(string option, int otherwise) =>
    Text(option) is not { } text ? otherwise
    : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number
    : -1;
