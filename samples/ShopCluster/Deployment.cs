using System.Diagnostics;
using Swim.Host;

namespace ShopCluster;

/// <summary>The running instances of the shop, each in a process of its own.</summary>
internal sealed class Deployment(ISwimCluster cluster, string key, string token) : IAsyncDisposable
{
    private readonly DirectoryInfo _store = Directory.CreateTempSubdirectory("swim-shop-");
    private readonly Queue<(string Name, Process Process)> _instances = new();
    private int _started;

    /// <summary>Starts an instance, and waits until it has announced the shop to the cluster.</summary>
    public async Task AddAsync(CancellationToken stop)
    {
        var name = $"shop-{++_started}";
        var process = Start(name);
        _instances.Enqueue((name, process));

        var announced = WaitForAnnouncementAsync(name, stop);
        await Task.WhenAny(announced, process.WaitForExitAsync(stop));
        stop.ThrowIfCancellationRequested();

        if (process.HasExited)
        {
            throw new InvalidOperationException(
                $"{name} exited with code {process.ExitCode} while it started."
            );
        }

        await announced;
        Console.WriteLine($"{name} is ready, as process {process.Id}");
    }

    /// <summary>Stops the oldest instance in order: it finishes its requests, hands over its job and leaves the cluster.</summary>
    public Task StopOldestAsync() => EndOldestAsync(process => process.StandardInput.Close(), "has stopped");

    public Task KillOldestAsync() => EndOldestAsync(process => process.Kill(), "was killed");

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Enumerable.Range(0, _instances.Count).Select(_ => StopOldestAsync()));
        _store.Delete(recursive: true);
    }

    private Process Start(string name)
    {
        // The shop was built beside this project, with the same configuration and framework.
        var output = new DirectoryInfo(AppContext.BaseDirectory);
        var project = Path.GetFullPath("../../../../Shop", output.FullName);
        var program = Path.Combine(project, "bin", output.Parent!.Name, output.Name, "Shop.dll");
        string[] arguments =
        [
            program,
            "--Urls=http://127.0.0.1:0",
            "--Swim:Bind=127.0.0.1:0",
            $"--Swim:Seeds={cluster.LocalEndPoint}",
            $"--Swim:Name={name}",
            $"--Store={_store.FullName}",
            $"--LoginKeys={Path.Combine(_store.FullName, name, "logins")}",
            "--StopAtEndOfInput=true",
            "--Logging:LogLevel:Default=Warning",
            // ASP.NET Core would warn that the keys of logins are not encrypted in their temporary folder.
            "--Logging:LogLevel:Microsoft.AspNetCore.DataProtection=Error",
        ];

        return Process.Start(
            new ProcessStartInfo("dotnet", arguments)
            {
                WorkingDirectory = project,
                RedirectStandardInput = true,

                Environment =
                {
                    // Other users of this machine can read a process's arguments, but not its environment.
                    ["Swim__Keys"] = key,
                    ["SWIM_CONTROL_TOKEN"] = token,

                    // On Linux and macOS, ASP.NET Core keeps its keys there by default. Separate machines would not share that folder.
                    ["LOCALAPPDATA"] = Path.Combine(_store.FullName, name),
                },
            }
        )!;
    }

    private async Task WaitForAnnouncementAsync(string name, CancellationToken stop)
    {
        await foreach (var (_, snapshot) in cluster.WatchAsync(stop))
        {
            var members = snapshot.Members.Select(member => snapshot.GetMetadata(member.Identity));

            if (members.Any(member => member.Name == name && member.Tags.ContainsKey("service.shop")))
            {
                return;
            }
        }
    }

    private async Task EndOldestAsync(Action<Process> end, string outcome)
    {
        var (name, process) = _instances.Dequeue();

        using (process)
        {
            end(process);
            await process.WaitForExitAsync();
        }

        Console.WriteLine($"{name} {outcome}");
    }
}
