namespace Swim.Repository.Tests;

/// <summary>The workflows run what <c>.ci/run</c> has.</summary>
public sealed class WorkflowTests
{
    [Fact]
    public void The_jobs_before_a_release_run_every_stage()
    {
        var stages =
            from list in Regex.Matches(RepositoryFiles.Read(".ci", "run"), @"(?m)^\w+_stages=\((.*)\)$")
            from stage in list.Groups[1].Value.Split(' ')
            select stage;
        var jobs = RepositoryFiles.Read(".github", "workflows", "test.yml").Split("        stages:\n")[1];
        var run =
            from job in Regex.Matches(jobs, "(?m)^ +- (.*)$")
            from stage in job.Groups[1].Value.Split(' ')
            select stage;

        Assert.Contains("release", stages);
        Assert.Equal(stages.Order(), run.Distinct().Order());
    }

    /// <summary><c>.ci/run</c> knows the deterministic tests by their namespace, and would otherwise let all suites on sockets wait for them.</summary>
    [Fact]
    public void The_tests_in_a_folder_named_Simulated_have_that_namespace() =>
        Offenders.AssertNone(
            from folder in Directory.EnumerateDirectories(
                RepositoryFiles.PathOf("tests"),
                "Simulated",
                SearchOption.AllDirectories
            )
            from file in Directory.EnumerateFiles(folder, "*Tests.cs", SearchOption.AllDirectories)
            where !Regex.IsMatch(File.ReadAllText(file), @"(?m)^namespace .*\.Simulated\b")
            select $"{file} needs a namespace with the part Simulated"
        );

    /// <summary>Each job before a release begins in a new container, and a mutant can name any test but those in a browser.</summary>
    [Fact]
    public void The_stage_of_mutants_installs_what_the_long_tests_need()
    {
        Assert.Contains("postgresql", PackagesOf("long"));
        Assert.Equal(["chromium"], PackagesOf("long").Except(PackagesOf("mutants")));

        static string[] PackagesOf(string stage) =>
            Regex
                .Match(RepositoryFiles.Read(".ci", "install"), $@"\[{stage}\]='(.*)'")
                .Groups[1]
                .Value.Split(' ');
    }
}
