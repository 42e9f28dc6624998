using System.Diagnostics;
using Swim.TestKit;

namespace Swim.Benchmarks.Peers;

/// <summary>Membership beside Akka.Cluster and Orleans, each in processes of its own.</summary>
internal static class PeersMode
{
    public static async Task<int> RunAsync(bool isJson)
    {
        try
        {
            await CompareAsync(new Report(isJson));
            return 0;
        }
        catch (BenchmarkException error)
        {
            await Console.Error.WriteLineAsync(error.Message);
            return 1;
        }
    }

    private static async Task CompareAsync(Report report)
    {
        if (!RedisServer.IsInstalled)
        {
            throw new BenchmarkException(RedisServer.Missing);
        }

        await BuildAsync();
        await Console.Error.WriteLineAsync("starting five members of each system");
        using var redis = await RedisServer.StartAsync();
        await using var swim = new PeerCluster("swim", RedisServer.FreePort());
        await swim.StartAsync(isFirstTheSeed: true);
        await using var akka = new PeerCluster("akka", RedisServer.FreePort());
        await akka.StartAsync(isFirstTheSeed: true);
        await using var orleans = new PeerCluster("orleans", redis.Port);
        await orleans.StartAsync(isFirstTheSeed: false);
        await using var empty = new PeerCluster("empty", 0);
        empty.StartEmptyHost();

        await Console.Error.WriteLineAsync("measuring idle members");
        await Task.WhenAll(
            new[] { swim, akka, orleans, empty }.Select(cluster => cluster.MeasureIdleAsync())
        );
        report.Add(empty.Row);

        // The systems take turns, because a process that starts needs all of a small machine.
        foreach (var cluster in new[] { swim, akka, orleans })
        {
            await cluster.MeasureChangesAsync();
            report.Add(cluster.Row);
        }
    }

    private static async Task BuildAsync()
    {
        await Console.Error.WriteLineAsync($"building {PeerProcess.Project}");
        var configuration = new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;

        // The libraries of Swim were built with this program.
        string[] arguments =
        [
            "build",
            RepositoryFiles.PathOf(PeerProcess.Project),
            "-c",
            configuration,
            "--no-dependencies",
        ];
        using var build = Process.Start(
            new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = true }
        )!;
        var output = Deadline.ReadOutput(build);

        if (build.ExitCode != 0)
        {
            throw new BenchmarkException(output);
        }
    }
}
