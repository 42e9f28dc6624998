using Swim.Compatibility.Tests.Mixed;

namespace Swim.Compatibility.Tests.Behaviour;

/// <summary>
/// The same program plays tables of cases with the libraries of each mixed release and with today's. The mixed releases are those of
/// <see cref="Release.Mixed"/>. The tables are in <c>tests/Swim.Released/Behaviour</c>, and state the outcome of each case.
/// </summary>
[Collection(nameof(MixedClusters))]
public sealed class BehaviourTests
{
    [Fact]
    public Task Settings_that_worked_with_a_release_work_today_and_dangerous_ones_stop_the_start() =>
        PlayAsync("settings");

    [Fact]
    public Task First_instances_restarts_and_blackouts_end_no_worse_than_with_any_release() =>
        PlayAsync("clusters");

    [Fact, Trait("Tier", "Long")]
    public Task Jobs_that_worked_before_they_had_leases_work_today() => PlayAsync("jobs");

    [Fact, Trait("Tier", "Long")]
    public Task Web_applications_refuse_and_serve_today_as_they_did_with_a_release() =>
        PlayAsync(
            "web",
            [
                .. Release.MixedFrom(Release.V698).Select(release => release.WithOwnLibraries),
                Release.MixedFrom(Release.V698).First().WithLibrariesOfToday,
            ]
        );

    private static async Task PlayAsync(string table, IReadOnlyList<ReleasedProgram>? programs = null)
    {
        List<string> wrong = [];

        // A program compiles the code of all its cases as it starts. If those of all releases do that at once on two cores, a job can
        // begin later than its case allows.
        foreach (var group in (programs ?? ReleasedProgram.All).Chunk(Environment.ProcessorCount + 1))
        {
            var outcomes = await Task.WhenAll(group.Select(program => WrongOutcomesAsync(program, table)));
            wrong.AddRange(outcomes.SelectMany(lines => lines));
        }

        Offenders.AssertNone(wrong);
    }

    private static async Task<IEnumerable<string>> WrongOutcomesAsync(ReleasedProgram program, string table)
    {
        var output = await program.RunAsync(table, program.Libraries);
        var cases = output
            .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(line => JsonSerializer.Deserialize<Played>(line)!)
            .ToList();
        Assert.NotEmpty(cases);

        return from played in cases
            where played.Outcome != played.Expected
            select $"{program.Libraries}, {played.Name}: expected '{played.Expected}', but got '{played.Outcome}'. {played.Detail}";
    }

    /// <summary>A line that the program prints.</summary>
    private sealed record Played(string Name, string Expected, string Outcome, string Detail);
}
