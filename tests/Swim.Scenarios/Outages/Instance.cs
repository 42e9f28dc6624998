using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.AspNetCore.SignalR.Client;

namespace Swim.Scenarios.Outages;

/// <summary>A process that runs the <see cref="Application"/>, and what it has printed. Times are seconds.</summary>
internal sealed class Instance : ChildProcess
{
    private Instance(string[] command, Backend backend, int machine)
        : base(command, Tool.Deadline)
    {
        Backend = backend;
        Machine = machine;
        Follow(Record, _ => { });
    }

    public static double Now => Stopwatch.GetElapsedTime(0).TotalSeconds;

    public Backend Backend { get; }

    public int Machine { get; }

    /// <summary>For each pass over the cache, how many keys it had to load.</summary>
    public ConcurrentQueue<(double At, int Loads)> Passes { get; } = [];

    public ConcurrentQueue<double> Runs { get; } = [];

    /// <summary>The applications of the backends share the machines, each with ports of its own.</summary>
    public static Instance Start(Network network, Backend backend, int machine, string server)
    {
        var port = 7946 + (int)backend;
        string[] command =
        [
            .. network.On(machine),
            .. OwnCommand,
            Application.Command,
            $"--Backend={backend}",
            $"--Server={server}",
            $"--Urls={UrlOf(backend, machine)}",
            $"--Swim:Bind={Network.AddressOf(machine)}:{port}",
            $"--Swim:Seeds={Network.AddressOf(0)}:{port}",
            "--Swim:AcknowledgedChecks=no-key",
        ];
        return new Instance(command, backend, machine);
    }

    /// <summary>Returns the seconds in which a client connects and joins a group.</summary>
    public async Task<double> JoinAsync()
    {
        await using var client = new HubConnectionBuilder()
            .WithUrl($"{UrlOf(Backend, Machine)}/chat")
            .Build();
        var began = Now;
        await client.StartAsync().WaitAsync(Tool.Deadline);
        await client.InvokeAsync("Join", $"{Guid.NewGuid()}").WaitAsync(Tool.Deadline);
        return Now - began;
    }

    private static string UrlOf(Backend backend, int machine) =>
        $"http://{Network.AddressOf(machine)}:{8080 + (int)backend}";

    private void Record(string line)
    {
        if (line == Application.Ran)
        {
            Runs.Enqueue(Now);
        }
        else if (int.TryParse(line.Replace(Application.LoadedPrefix, ""), out var loads))
        {
            Passes.Enqueue((Now, loads));
        }
    }
}
