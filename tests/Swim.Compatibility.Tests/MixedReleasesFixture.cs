[assembly: AssemblyFixture(typeof(Swim.Compatibility.Tests.MixedReleasesFixture))]

namespace Swim.Compatibility.Tests;

/// <summary>
/// Packs the releases of <see cref="Release.Mixed"/> unless they are in the cache, and builds their programs. That happens before the first test, because a
/// compiler would disturb the clusters.
/// </summary>
public sealed class MixedReleasesFixture : IAsyncLifetime
{
    private static readonly TimeSpan LimitOfPacking = TimeSpan.FromMinutes(20);

    public async ValueTask InitializeAsync()
    {
        var configuration = new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;
        var versions = Release.Mixed.Select(release => release.Version).ToList();
        await Console.Error.WriteLineAsync(
            $"Preparing the releases {string.Join(", ", versions)}. The first time, each takes some minutes."
        );
        await DotnetCommand.RunAsync(
            RepositoryFiles.PathOf("tests", "Released"),
            ["fsi", "pack.fsx", .. versions],
            LimitOfPacking * versions.Count
        );

        foreach (var release in Release.Mixed)
        {
            // A build server that stays would keep the output of the command open.
            await DotnetCommand.RunAsync(
                release.PathOf(),
                ["build", "-c", configuration, "--disable-build-servers"]
            );
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
