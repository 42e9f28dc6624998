using System.Text.RegularExpressions;

namespace Swim.Repository.Tests;

/// <summary>What the documents say of the repository is so.</summary>
public sealed partial class DocumentationTests
{
    private static readonly string[] Rooms =
    [
        "docs",
        "spec",
        "tla",
        "samples",
        "Swim.AspNetCore",
        "Swim.Aspire",
        "Swim.Aspire.Hosting",
        "Swim.CSharp",
        "Swim.Caching",
        "Swim.Cli",
        "Swim.Core",
        "Swim.Foca",
        "Swim.Host",
        "Swim.Partitioning",
        "Swim.ServiceDiscovery",
    ];

    [Fact]
    public void Every_link_leads_somewhere()
    {
        var pages = Rooms
            .SelectMany(room => RepositoryFiles.Files(room, ".md"))
            .Concat(["README.md", "ARCHITECTURE.md", "CONTRIBUTING.md", "CHANGELOG.md"]);

        Offenders.AssertNone(pages.SelectMany(BrokenLinks));
    }

    /// <summary>The page of a package has no repository around it.</summary>
    [Fact]
    public void The_readme_of_a_package_has_no_relative_link() =>
        Offenders.AssertNone(
            from room in Rooms
            where room.StartsWith("Swim.", StringComparison.Ordinal)
            from link in Link().Matches(RepositoryFiles.Read(room, "README.md"))
            where !link.Groups["target"].Value.StartsWith('#')
            select $"{room}: {link}"
        );

    [Theory]
    [InlineData("caching.md", "Prices")]
    [InlineData("jobs.md", "NightlyJob")]
    [InlineData("aspire.md", "AspireService")]
    [InlineData("../Swim.Aspire.Hosting/README.md", "AspireCluster")]
    [InlineData("getting-started.md", "PeerList")]
    [InlineData("discovery.md", "CallByName")]
    [InlineData("discovery.md", "Gateway")]
    [InlineData("aspire.md", "AspireCluster")]
    public void The_program_of_a_guide_is_the_sample_that_is_built(string guide, string sample)
    {
        var page = RepositoryFiles.Read("docs", guide);
        var programs = Fence().Matches(page).Select(fence => fence.Groups["code"].Value);
        Assert.Contains(RepositoryFiles.Read("samples", sample, "Program.cs"), programs);
    }

    private static IEnumerable<string> BrokenLinks(string page)
    {
        var folder = Path.GetDirectoryName(RepositoryFiles.PathOf(page))!;

        foreach (Match link in Link().Matches(RepositoryFiles.Read(page)))
        {
            var target = link.Groups["target"].Value;
            var path = target.Split('#')[0];

            if (path.Length > 0 && !Path.Exists(Path.Combine(folder, path)))
            {
                yield return $"{page}: {target} does not exist";
            }
        }
    }

    // Not to other sites, and not the names of TLA+ records, [x |-> y](z).
    [GeneratedRegex(@"\]\((?!https?:)(?<target>[\w./#-]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"```csharp\n(?<code>.*?)```", RegexOptions.Singleline)]
    private static partial Regex Fence();
}
