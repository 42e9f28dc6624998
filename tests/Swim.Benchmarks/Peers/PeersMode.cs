using Swim.TestKit;

namespace Swim.Benchmarks.Peers;

/// <summary>Compares Swim's membership with other systems, each in processes of its own.</summary>
/// <param name="systems">The systems to compare.</param>
/// <param name="size">The members of each.</param>
/// <param name="lossPercent">The share of packets that is dropped in the last part.</param>
internal sealed class PeersMode(PeerSystem[] systems, int size, int lossPercent)
{
    /// <summary>Runs the comparison. The members are built outside of the private network, because a build may need to fetch packages.</summary>
    public async Task<int> RunAsync(bool isInside, bool isJson)
    {
        try
        {
            if (!isInside)
            {
                await PrepareAsync();
                return await PrivateNetwork.RunInsideAsync();
            }

            await CompareAsync(isJson);
            return 0;
        }
        catch (BenchmarkException error)
        {
            await Console.Error.WriteLineAsync(error.Message);
            return 1;
        }
    }

    private bool Has(string name) => Array.Exists(systems, system => system.Name == name);

    private async Task PrepareAsync()
    {
        if (Has("orleans") && !RedisServer.IsInstalled)
        {
            throw new BenchmarkException(RedisServer.Missing);
        }

        if (Has("serf"))
        {
            await Tools.RunAsync(new("serf", ["version"]), "serf");
        }

        await Console.Error.WriteLineAsync($"building {PeerSystem.Project}");
        var project = RepositoryFiles.PathOf(PeerSystem.Project);
        var configuration = new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;

        // The libraries of Swim were built with this program.
        await Tools.RunAsync(new("dotnet", ["build", project, "-c", configuration, "--no-dependencies"]));

        if (Has("native"))
        {
            var folder = Path.GetDirectoryName(PeerSystem.NativeProgram)!;
            string[] settings = ["-p:Precompile=NativeAot", "-p:BuildProjectReferences=false"];
            await Tools.RunAsync(
                new("dotnet", ["publish", project, "-c", configuration, "-o", folder, .. settings])
            );
        }

        if (Has("memberlist"))
        {
            await Tools.BuildWithMemberlistAsync("memberlist", PeerSystem.GoProgram);
        }

        if (Has("erlang"))
        {
            var source = Path.Combine(project, "erlang", "member.erl");
            await Tools.RunAsync(new("erlc", ["-o", PeerSystem.Folder, source]), "erlang-base");
        }
    }

    private async Task CompareAsync(bool isJson)
    {
        await PrivateNetwork.PrepareAsync([PeerSystem.EmptyHost, .. systems]);
        using var redis = Has("orleans") ? await RedisServer.StartAsync() : null;
        await using var empty = new PeerCluster(PeerSystem.EmptyHost);
        var clusters = Array.ConvertAll(systems, system => new PeerCluster(system, redis?.Port));

        try
        {
            empty.StartMember();
            await TakeTurnsAsync(clusters, $"starting {size} members", cluster => cluster.StartAsync(size));
            await Console.Error.WriteLineAsync("measuring idle members");
            await Task.WhenAll(clusters.Append(empty).Select(cluster => cluster.MeasureIdleAsync()));
            await TakeTurnsAsync(clusters, "killing and replacing members", cluster =>
                cluster.MeasureChangesAsync()
            );
            await TakeTurnsAsync(clusters, "killing most members", cluster =>
                cluster.MeasureMassCrashesAsync()
            );
            await Console.Error.WriteLineAsync($"dropping {lossPercent}% of all packets");
            await Task.WhenAll(clusters.Select(cluster => cluster.MeasureLossAsync(lossPercent)));
            var report = new Report(isJson);
            Array.ForEach([empty, .. clusters], cluster => report.Add(cluster.ToRow(isJson)));
        }
        finally
        {
            await Task.WhenAll(clusters.Select(cluster => cluster.DisposeAsync().AsTask()));
        }
    }

    /// <summary>The systems take turns, because a process that starts needs all of a small machine.</summary>
    private static async Task TakeTurnsAsync(
        PeerCluster[] clusters,
        string what,
        Func<PeerCluster, Task> work
    )
    {
        foreach (var cluster in clusters)
        {
            await Console.Error.WriteLineAsync($"{what} of {cluster.Name}");
            await work(cluster);
        }
    }
}
