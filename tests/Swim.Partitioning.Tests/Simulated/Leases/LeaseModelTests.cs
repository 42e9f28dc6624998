using System.IO.Compression;
using Swim.LeaseModel;

namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.1 to R22.5: holds the step of a lease against <c>tla/leases/LeaseMember.tla</c>, in both directions, and
/// the repeated renewals against <c>LeaseRepetition.tla</c>.</summary>
[Trait("Tier", "Slow")]
public sealed class LeaseModelTests
{
    [Fact]
    public void The_code_repeats_each_transition_of_the_model()
    {
        var lines = Transitions();
        var wrong =
            from line in lines.Index()
            from difference in LeaseReplay.differences(line.Item)
            select $"Line {line.Index + 1}: {difference}";

        Assert.InRange(lines.Length, 3000, int.MaxValue);
        Assert.True(!wrong.Any(), string.Join('\n', wrong.Take(10)));
    }

    [Fact]
    public void R22_11_The_code_repeats_each_operation_of_the_model_on_a_standing_renewal()
    {
        var lines = Transitions("lease-repetitions");

        Assert.InRange(lines.Length, 500, int.MaxValue);
        Offenders.AssertNone(
            lines.SelectMany(line => RepetitionReplay.differences(line).Select(one => $"{line}: {one}"))
        );
    }

    [Fact]
    public void A_transition_with_another_outcome_is_noticed()
    {
        var line = Transitions().First(line => line.Contains("\"mayRun\":true"));

        Assert.Single(LeaseReplay.differences(line.Replace("\"mayRun\":true", "\"mayRun\":false")));
    }

    /// <summary>Writes the traces that <c>tla/check --traces</c> follows, if SWIM_TRACES names a folder for them.</summary>
    [Fact]
    public void Runs_of_a_lease_are_traced() => RandomRuns.Play(1, 6, randomSeed =>
        {
            var run = new FaultRun(
                Scenario.Of(randomSeed) with
                {
                    IsStrict = randomSeed % 3 == 0,
                },
                run => new JobWorkload(run)
            );
            var job = ((JobWorkload)run.Workloads[0]).Job;
            job.Traces = [];

            try
            {
                run.Play();
            }
            finally
            {
                LeaseTraces.save($"seed-{randomSeed}", job.Traces);
            }

            Assert.Contains(job.Traces.SelectMany(lines => lines), line => line.Contains("\"holding\""));
        });

    private static string[] Transitions(string name = "lease-transitions")
    {
        var path = RepositoryFiles.PathOf("spec", "vectors", $"{name}.json.gz");
        using var text = new StreamReader(new GZipStream(File.OpenRead(path), CompressionMode.Decompress));
        return text.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
