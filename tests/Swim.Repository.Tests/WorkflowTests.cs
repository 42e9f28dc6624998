namespace Swim.Repository.Tests;

/// <summary>What actionlint does not know about the workflows of GitHub.</summary>
public sealed class WorkflowTests
{
    /// <summary>The first major version of each action whose <c>action.yml</c> says <c>node24</c>. GitHub has retired Node.js 20.</summary>
    private static readonly Dictionary<string, int> FirstWithNode24 = new()
    {
        ["actions/checkout"] = 5,
        ["actions/download-artifact"] = 7,
        ["actions/setup-dotnet"] = 5,
        ["actions/setup-java"] = 5,
        ["actions/upload-artifact"] = 6,
        ["mamba-org/setup-micromamba"] = 3,
        ["NuGet/login"] = 1,
    };

    [Fact]
    public void Each_action_runs_on_Node_24()
    {
        var uses = Directory
            .GetFiles(RepositoryFiles.PathOf(".github", "workflows"))
            .SelectMany(file =>
                Regex.Matches(File.ReadAllText(file), @"uses: (?<action>\S+)@v?(?<major>\w+)")
            )
            .ToList();

        Assert.NotEmpty(uses);
        Offenders.AssertNone(
            from use in uses
            where
                !FirstWithNode24.TryGetValue(use.Groups["action"].Value, out var first)
                || !int.TryParse(use.Groups["major"].Value, out var major)
                || major < first
            select $"'{use}' is not known to run on Node.js 24. Use a later version, or add the action to this test."
        );
    }
}
