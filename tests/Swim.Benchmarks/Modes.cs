using System.Globalization;
using System.Net;
using BenchmarkDotNet.Running;
using Swim.Benchmarks.Caches;
using Swim.Benchmarks.Forwarding;
using Swim.Benchmarks.Limits;
using Swim.Benchmarks.Messages;
using Swim.Benchmarks.Peers;
using Swim.Benchmarks.Presence;
using Swim.Benchmarks.Schedulers;
using Swim.Benchmarks.SignalR;
using Swim.Host;

namespace Swim.Benchmarks;

/// <summary>The modes of the program. Each gives the task of its exit code, or null if an option is out of its bounds.</summary>
internal sealed class Modes(string[] args)
{
    private const string BuiltTool = "../../../../../tools/Swim.Cli/bin/Release/net10.0/swim.dll";

    private bool IsJson => args.Contains("--json");

    public static Task<int>? Start(string[] args) => new Modes(args).Start();

    private static Task<int> Run(Action mode)
    {
        mode();
        return Task.FromResult(0);
    }

    private Task<int>? Start() =>
        args.FirstOrDefault() switch
        {
            "agent" => Agent(),
            "caches" => CachesMode.RunAsync(args[1..]),
            "cluster" => Cluster(),
            "core" => Core(),
            ForwardingMode.Name when Number("--rounds", 7) is >= 1 and <= 100 and var rounds =>
                ForwardingMode.RunAsync(args, rounds, IsJson),
            "full" => Run(() => BenchmarkRunner.Run<FullMode>(null, args[1..])),
            Instructions.Mode => Run(() =>
                Instructions.StepThrough(int.Parse(args[1], CultureInfo.InvariantCulture))
            ),
            "jobs" when args.Contains("--jobs") || args.Contains("--seconds") => Jobs(),
            SchedulersMode.Name => SchedulersMode.RunAsync(args[1..]),
            LimitsMode.Name => Limits(),
            "load" when Number("--members", 1_000_000) is >= 1 and <= 10_000_000 and var members => Run(() =>
                LoadMode.Run(members, IsJson)
            ),
            "messages" => MessagesMode.RunAsync(args[1..]),
            "ownership" => Run(() =>
                new CoreMode(nameof(Catalog.OwnershipWorks), [10, 100, 1_000], null, false).Run(
                    null,
                    IsJson,
                    null
                )
            ),
            PresenceMode.Name
                when Number("--connections", 100_000) is >= 3 and <= 700_000 and var connections
                    && Number("--sockets", 1500) is >= 0 and var sockets => PresenceMode.RunAsync(
                args,
                connections,
                sockets,
                IsJson
            ),
            "peers" => PeersMode.RunAsync(IsJson),
            "signalr" => SignalRMode.RunAsync(args[1..]),
            _ => null,
        };

    private Task<int>? Core()
    {
        if (
            (Text("--work") is { } work && !Catalog.Works.ContainsKey(work))
            || Number("--members", 1) is not (>= 1 and <= 10_000_000 and var size)
            || (Text("--against") is { } other && !File.Exists($"{other}/Swim.Benchmarks.dll"))
        )
        {
            return null;
        }

        var mode = new CoreMode(
            nameof(Catalog.Works),
            Text("--members") is null ? Catalog.Sizes : [size],
            Text("--against"),
            args.Contains("--instructions")
        );
        return Run(() => mode.Run(Text("--work"), IsJson, Text("--plot")));
    }

    private Task<int>? Cluster()
    {
        if (
            Number("--nodes", 200) is not (>= 3 and <= 1000 and var nodes)
            || Number("--seconds", 20) is not (>= 1 and var seconds)
        )
        {
            return null;
        }

        return args.Contains("--small") && !SmallRuntime.IsThis
            ? SmallRuntime.RunAsync(args)
            : ClusterMode.RunAsync(
                nodes,
                TimeSpan.FromSeconds(seconds),
                new SwimNodeOptions
                {
                    BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
                    LeaveOnDispose = false,
                    Streams = !args.Contains("--no-streams"),
                    Keys = args.Contains("--encrypted") ? [SwimKey.Create()] : [],
                },
                IsJson
            );
    }

    private Task<int>? Agent() =>
        Number("--nodes", 200) is >= 3 and <= 1000 and var size
        && Number("--seconds", 300) is >= 10 and var seconds
            ? AgentMode.RunAsync(
                Text("--tool") ?? Path.Combine(AppContext.BaseDirectory, BuiltTool),
                args.Where(word => word == "--no-dashboard"),
                size,
                TimeSpan.FromSeconds(seconds),
                IsJson
            )
            : null;

    private Task<int>? Jobs() =>
        Number("--jobs", 1000) is >= 1 and <= 15_000 and var jobs
        && Number("--seconds", 60) is >= 30 and var seconds
            ? JobsMode.RunAsync(jobs, TimeSpan.FromSeconds(seconds), IsJson)
            : null;

    private Task<int>? Limits() =>
        Number("--rounds", 5) is >= 1 and <= 100 and var rounds
        && Number("--limit", 50_000) is >= 1 and var limit
            ? LimitsMode.RunAsync(args, rounds, limit, IsJson)
            : null;

    private string? Text(string option) =>
        Array.IndexOf(args, option) is >= 0 and var at ? args.ElementAtOrDefault(at + 1) ?? "" : null;

    private int Number(string option, int otherwise) =>
        Text(option) is not { } text ? otherwise
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number
        : -1;
}
