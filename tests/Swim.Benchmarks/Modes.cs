using System.Globalization;
using BenchmarkDotNet.Running;
using Swim.Benchmarks.Caches;
using Swim.Benchmarks.Cluster;
using Swim.Benchmarks.Footprint;
using Swim.Benchmarks.Forwarding;
using Swim.Benchmarks.Limits;
using Swim.Benchmarks.Messages;
using Swim.Benchmarks.Peers;
using Swim.Benchmarks.Presence;
using Swim.Benchmarks.Schedulers;
using Swim.Benchmarks.SignalR;
using Swim.Benchmarks.Stores;
using Swim.Host;

namespace Swim.Benchmarks;

/// <summary>The modes of the program.</summary>
internal sealed class Modes
{
    private const string BuiltTool = "../../../../../tools/Swim.Cli/bin/Release/net11.0/swim.dll";
    private const int SecondsOfDay = 86_400;

    private readonly string[] _args;
    private readonly ModeOptions _options;
    private readonly bool _isJson;

    private Modes(string[] args)
    {
        _args = args;
        _options = new ModeOptions(args);
        _isJson = _options.Flag("--json");
    }

    /// <summary>Returns the task of the exit code, or null if no mode has that name.</summary>
    /// <exception cref="FormatException">An option is unknown, or its value is wrong.</exception>
    public static Task<int>? Start(string[] args) => new Modes(args).Start();

    private static Task<int> Run(Action mode)
    {
        mode();
        return Task.FromResult(0);
    }

    private Task<int>? Start() =>
        _args.FirstOrDefault() switch
        {
            "agent" => Agent(),
            "caches" => CachesMode.RunAsync(_args[1..]),
            ClusterMode.Name => Cluster(),
            "core" => Core(),
            "footprint" => Footprint(),
            ForwardingMode.Name => Forwarding(),
            "full" => Run(() => BenchmarkRunner.Run<FullMode>(null, _args[1..])),
            Instructions.Mode => Run(() =>
                Instructions.StepThrough(int.Parse(_args[1], CultureInfo.InvariantCulture))
            ),
            "jobs" when _args.Contains("--jobs") || _args.Contains("--seconds") => Jobs(),
            InterfacesMode.Name => Interfaces(),
            SchedulersMode.Name => SchedulersMode.RunAsync(_args[1..]),
            LimitsMode.Name => Limits(),
            "load" => Load(),
            "messages" => MessagesMode.RunAsync(_args[1..]),
            "news" => News(),
            "ownership" => Ownership(),
            PresenceMode.Name => Presence(),
            "peers" => Peers(),
            ScaleOutMode.Name => ScaleOut(),
            "signalr" => SignalRMode.RunAsync(_args[1..]),
            StateMode.Name => State(),
            StoresMode.Name => Stores(),
            _ => null,
        };

    private Task<int> Core()
    {
        var work = _options.Text(
            "--work",
            $"one of {string.Join(", ", Catalog.Works.Keys)}",
            Catalog.Works.ContainsKey
        );
        var members = _options.Number("--members", 1, 10_000_000);
        var other = _options.Text("--against", "a folder with Swim.Benchmarks.dll", folder =>
            File.Exists($"{folder}/Swim.Benchmarks.dll")
        );
        var plot = _options.Text("--plot", "the name of an SVG file");
        var countsInstructions = _options.Flag("--instructions");
        _options.RefuseOthers();
        var mode = new CoreMode(
            nameof(Catalog.Works),
            members is { } size ? [size] : Catalog.Sizes,
            other,
            countsInstructions
        );
        return Run(() => mode.Run(work, _isJson, plot));
    }

    private Task<int> Ownership()
    {
        _options.RefuseOthers();
        var mode = new CoreMode(nameof(Catalog.OwnershipWorks), [10, 100, 1_000], null, false);
        return Run(() => mode.Run(null, _isJson, null));
    }

    private Task<int> Load()
    {
        var members = _options.Number("--members", 1, 10_000_000) ?? 1_000_000;
        _options.RefuseOthers();
        return Run(() => LoadMode.Run(members, _isJson));
    }

    private Task<int> Cluster()
    {
        var mode = new ClusterMode(
            _options.Number("--nodes", 10, 1000) is { } size ? [size] : [300, 500],
            SomeOf("--systems", FleetSystem.All),
            _options.Number("--rounds", 1, 100) ?? 3,
            TimeSpan.FromSeconds(_options.Number("--seconds", 1, SecondsOfDay) ?? ClusterMode.IdleSeconds)
        )
        {
            HasStreams = !_options.Flag(ClusterMode.NoStreams),
            IsSmall = _options.Flag("--small"),
            Plot = _options.Text("--plot", "the name of an SVG file"),
        };
        var isInside = _options.Flag(PrivateNetwork.Option);
        var memberKey = _options.Text(CommandLoop.Option, "the key of the members");
        _options.RefuseOthers();
        return memberKey is null
            ? mode.RunAsync(isInside, _isJson)
            : Run(new FleetProgram(SwimKey.Parse(memberKey), mode.HasStreams).Run);
    }

    private Task<int> Interfaces()
    {
        var tool = ToolCommand();
        _options.RefuseOthers();
        return new InterfacesMode(tool, new Report(_isJson)).RunAsync();
    }

    /// <summary>A build has a library that dotnet runs, and the package a native program.</summary>
    private string[] ToolCommand()
    {
        var tool = _options.Text("--tool", "the file of the tool")
            ?? Path.Combine(AppContext.BaseDirectory, BuiltTool);
        return tool.EndsWith(".dll", StringComparison.Ordinal) ? ["dotnet", tool] : [tool];
    }

    private Task<int> News()
    {
        var mode = new NewsMode(
            _options.Number("--nodes", 5, 1000) is { } size ? [size] : [5, 60, 300],
            SomeOf("--systems", FleetSystem.All),
            SomeOf("--kinds", NewsTrial.AllKinds),
            _options.Number("--rounds", 1, 100) ?? 1,
            _options.Number("--samples", 1, 100) ?? 3
        );
        var isInside = _options.Flag(PrivateNetwork.Option);
        _options.RefuseOthers();
        return mode.RunAsync(isInside, _isJson);
    }

    private string[] SomeOf(string option, string[] known) =>
        _options
            .Text(option, $"some of {string.Join(',', known)}", list => list.Split(',').All(known.Contains))
            ?.Split(',')
        ?? known;

    private Task<int> Agent()
    {
        var nodes = _options.Number("--nodes", 3, 1000) ?? 200;
        var seconds = _options.Number("--seconds", 10, SecondsOfDay) ?? 300;
        var tool = ToolCommand();
        string[] toolOptions = _options.Flag("--no-dashboard") ? ["--no-dashboard"] : [];
        _options.RefuseOthers();
        return AgentMode.RunAsync(tool, toolOptions, nodes, TimeSpan.FromSeconds(seconds), _isJson);
    }

    private Task<int> Jobs()
    {
        var jobs = _options.Number("--jobs", 1, 15_000) ?? 1000;
        var seconds = _options.Number("--seconds", 30, SecondsOfDay) ?? 60;
        _options.RefuseOthers();
        return JobsMode.RunAsync(jobs, TimeSpan.FromSeconds(seconds), _isJson);
    }

    private Task<int> State()
    {
        var seconds = _options.Number("--seconds", 1, SecondsOfDay) ?? 30;
        _options.RefuseOthers();
        return StateMode.RunAsync(TimeSpan.FromSeconds(seconds), _isJson);
    }

    private Task<int> Forwarding()
    {
        var rounds = _options.Number("--rounds", 1, 100) ?? 7;
        var isMember = _options.Flag(CommandLoop.Option);
        _options.RefuseOthers();
        return ForwardingMode.RunAsync(isMember, rounds, _isJson);
    }

    private Task<int> Limits()
    {
        var rounds = _options.Number("--rounds", 1, 100) ?? 5;
        var limit = _options.Number("--limit", 1, int.MaxValue) ?? 50_000;
        int[] members = _options.Number("--members", 1, 100) is { } size ? [size] : [3, 8];
        var work = _options.Text("--work", string.Join(" or ", LimitsMode.Works), LimitsMode.Works.Contains);
        var isMember = _options.Flag(CommandLoop.Option);
        _options.RefuseOthers();
        return LimitsMode.RunAsync(
            isMember,
            new(members, work is null ? LimitsMode.Works : [work], rounds, limit),
            _isJson
        );
    }

    private Task<int> Stores()
    {
        var rounds = _options.Number("--rounds", 1, 100) ?? 9;
        _options.RefuseOthers();
        return StoresMode.RunAsync(rounds, _isJson);
    }

    private Task<int> Presence()
    {
        var connections = _options.Number("--connections", 3, 700_000) ?? 100_000;
        var sockets = _options.Number("--sockets", 0, 700_000) ?? 1500;
        var isMember = _options.Flag(CommandLoop.Option);
        _options.RefuseOthers();
        return PresenceMode.RunAsync(isMember, connections, sockets, _isJson);
    }

    private Task<int> Peers()
    {
        var names = SomeOf("--systems", Array.ConvertAll(PeerSystem.All, system => system.Name));
        var members = _options.Number("--members", 3, 100) ?? 5;
        var loss = _options.Number("--loss", 0, 100) ?? 30;
        var isInside = _options.Flag(PrivateNetwork.Option);
        _options.RefuseOthers();
        var systems = Array.FindAll(PeerSystem.All, system => names.Contains(system.Name));
        return new PeersMode(systems, members, loss).RunAsync(isInside, _isJson);
    }

    private Task<int> Footprint()
    {
        var folder = _options.Text("--app", $"a folder with a build of {FootprintProgram.Name}", path =>
            File.Exists(FootprintProgram.PathIn(path))
        );
        var starts = _options.Number("--starts", 1, 100);
        _options.RefuseOthers();
        return FootprintMode.RunAsync(folder, starts, _isJson);
    }

    private Task<int> ScaleOut()
    {
        int[] sizes = _options.Number("--instances", 4, 100) is { } size ? [size] : [18, 31];
        _options.RefuseOthers();
        return ScaleOutMode.RunAsync(sizes, _isJson);
    }
}
