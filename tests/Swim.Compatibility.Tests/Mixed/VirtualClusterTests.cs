using System.Globalization;

namespace Swim.Compatibility.Tests.Mixed;

/// <summary>Members of the previous release and of today in one cluster, in virtual time.</summary>
[Collection(nameof(MixedClusters))]
public sealed class VirtualClusterTests
{
    [Fact]
    public void Members_of_both_releases_agree_once_the_faults_are_over_and_read_every_packet() =>
        AssertNoneFails(100, cluster => cluster.Run());

    [Fact]
    public void A_rolling_update_and_the_way_back_lose_nothing_and_put_no_running_member_down() =>
        AssertNoneFails(10, cluster => cluster.Roll());

    [Fact]
    public void A_random_seed_determines_a_run()
    {
        var runs = new[] { new RandomCluster(1), new RandomCluster(1) };
        Assert.Equal(runs[0].Run(), runs[1].Run());
        Assert.Equal(runs[0].Arrived, runs[1].Arrived);
    }

    /// <summary>Otherwise the tests of mixed clusters would test one release.</summary>
    [Fact]
    public void The_program_runs_with_the_libraries_beside_it() =>
        Assert.All(ReleasedProgram.All, program =>
            Assert.Equal(
                program.Folder,
                Path.GetDirectoryName(program.Loaded.LoadFromAssemblyName(new("Swim.Core")).Location)
            )
        );

    private static void AssertNoneFails(int runs, Func<RandomCluster, string?> run)
    {
        // SWIM_SEED=n plays a single one, SWIM_SEEDS=n those from 1 to n.
        int[] randomSeeds = Variable("SWIM_SEED") is { } one
            ? [one]
            : [.. Enumerable.Range(1, Variable("SWIM_SEEDS") ?? runs)];
        var failures = new ConcurrentDictionary<int, string>();
        Parallel.ForEach(
            randomSeeds,
            new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount },
            randomSeed =>
            {
                if (run(new RandomCluster(randomSeed)) is { } failure)
                {
                    failures[randomSeed] = failure;
                }
            }
        );
        var commands = failures
            .OrderBy(failure => failure.Key)
            .Take(5)
            .Select(failure =>
                $"{failure.Value}. Again: SWIM_SEED={failure.Key} dotnet test tests/Swim.Compatibility.Tests "
                + $"--filter FullyQualifiedName~{nameof(VirtualClusterTests)}"
            );
        Assert.True(
            failures.IsEmpty,
            $"{failures.Count} of {randomSeeds.Length} runs fail:\n{string.Join('\n', commands)}"
        );
    }

    private static int? Variable(string name) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } text
            ? int.Parse(text, CultureInfo.InvariantCulture)
            : null;
}
