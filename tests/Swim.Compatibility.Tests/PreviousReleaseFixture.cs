[assembly: AssemblyFixture(typeof(Swim.Compatibility.Tests.PreviousReleaseFixture))]

namespace Swim.Compatibility.Tests;

/// <summary>
/// Packs the previous release unless it is in the cache, and builds its program. That happens before the first test, because a compiler
/// would disturb the clusters.
/// </summary>
public sealed class PreviousReleaseFixture : IAsyncLifetime
{
    private static readonly TimeSpan LimitOfPacking = TimeSpan.FromMinutes(20);

    public async ValueTask InitializeAsync()
    {
        var configuration = new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;
        await Console.Error.WriteLineAsync(
            $"Preparing the release {Releases.Previous}. The first time, that takes some minutes."
        );
        await DotnetCommand.RunAsync(
            RepositoryFiles.PathOf("tests", "Released"),
            ["fsi", "pack.fsx"],
            LimitOfPacking
        );

        // A build server that stays would keep the output of the command open.
        await DotnetCommand.RunAsync(
            Releases.FolderOf(Releases.Previous),
            ["build", "-c", configuration, "--disable-build-servers"]
        );
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
