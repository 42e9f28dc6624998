namespace Swim.Repository.Tests;

/// <summary>What the documents say of the repository is so.</summary>
public sealed partial class DocumentationTests
{
    private static readonly string[] Pages =
    [
        .. RepositoryTexts.All.Where(file => file.EndsWith(".md", StringComparison.Ordinal)),
    ];

    [Fact]
    public void Every_link_leads_to_a_file_and_its_heading() =>
        Offenders.AssertNone(Pages.SelectMany(BrokenLinks));

    /// <summary>The page of a package has no repository around it.</summary>
    [Fact]
    public void The_readme_of_a_package_has_no_relative_link() =>
        Offenders.AssertNone(
            from page in Pages
            where
                Project.Production.Any(project => page.StartsWith(project.Folder, StringComparison.Ordinal))
                || page == "spec/conformance.md"
            from link in Link().Matches(RepositoryFiles.Read(page))
            where !link.Groups["target"].Value.StartsWith('#')
            select $"{page}: {link}"
        );

    [Fact]
    public void Every_page_and_source_file_that_a_page_names_exists()
    {
        var files = RepositoryTexts.All.Select(file => $"/{file}").ToList();

        Offenders.AssertNone(
            from page in Pages
            from name in FileName().Matches(RepositoryFiles.Read(page))
            where !files.Any(file => file.EndsWith($"/{name}", StringComparison.Ordinal))
            select $"{page}: {name}"
        );
    }

    [Theory]
    [InlineData("caching.md", "Prices")]
    [InlineData("jobs.md", "NightlyJob")]
    [InlineData("../samples/AspireCluster/README.md", "AspireService")]
    [InlineData("../extensions/Swim.Aspire.Hosting/README.md", "AspireCluster")]
    [InlineData("discovery.md", "CallByName")]
    [InlineData("../samples/Gateway/README.md", "Gateway")]
    [InlineData("../samples/AspireCluster/README.md", "AspireCluster")]
    public void The_program_of_a_guide_is_the_sample_that_is_built(string guide, string sample)
    {
        var page = RepositoryFiles.Read("docs", guide);
        var programs = Fence().Matches(page).Select(fence => fence.Groups["code"].Value);
        Assert.Contains(RepositoryFiles.Read("samples", sample, "Program.cs"), programs);
    }

    /// <summary>The scenario <c>lock-faults</c> runs the sample, so its results hold only if the page prints or copies the same files.</summary>
    [Fact]
    public void The_files_of_the_guide_on_locks_are_those_of_its_sample()
    {
        var page = RepositoryFiles.Read("docs", "locks.md");
        var printed =
            from file in SavedFile().Matches(page)
            select ($"samples/DatabaseLock/{file.Groups["name"]}", file.Groups["content"].Value);
        var copied =
            from name in Regex.Match(page, @"cp samples/DatabaseLock/\{(.*)\}\.cs").Groups[1].Value.Split(',')
            let file = $"samples/DatabaseLock/{name}.cs"
            select (file, RepositoryFiles.Read(file));
        var built =
            from file in RepositoryFiles.Files("samples/DatabaseLock", ".cs", ".sql")
            select (file, RepositoryFiles.Read(file));

        Assert.NotEmpty(built);
        Assert.Equal(built.Order(), printed.Concat(copied).Order());
    }

    [Fact]
    public void The_readme_and_getting_started_have_the_same_program() =>
        Assert.Equal(
            Assert.Single(Fence().Matches(ServiceOfReadme())).Value,
            Fence().Match(RepositoryFiles.Read("docs", "getting-started.md")).Value
        );

    /// <summary>Swim.Guides runs the commands of getting started, and so those of the README.</summary>
    [Fact]
    public void The_readme_and_getting_started_have_the_same_commands()
    {
        var blocks = Regex.Matches(ServiceOfReadme(), "```(sh|console)\n.*?```", RegexOptions.Singleline);
        var guide = RepositoryFiles.Read("docs", "getting-started.md");

        Assert.NotEmpty(blocks);
        Assert.All(blocks, block => Assert.Contains(block.Value, guide, StringComparison.Ordinal));
    }

    private static string ServiceOfReadme() => RepositoryFiles.Read("README.md").Split("## A service")[1];

    private static IEnumerable<string> BrokenLinks(string page)
    {
        var folder = Path.GetDirectoryName(RepositoryFiles.PathOf(page))!;

        foreach (Match link in Link().Matches(RepositoryFiles.Read(page)))
        {
            var target = link.Groups["target"].Value;
            var parts = target.Split('#');
            var path = parts[0].Length > 0 ? Path.Combine(folder, parts[0]) : RepositoryFiles.PathOf(page);

            if (!Path.Exists(path) || (parts is [_, var anchor] && !Anchors(path).Contains(anchor)))
            {
                yield return $"{page}: {target} does not exist";
            }
        }
    }

    private static IEnumerable<string> Anchors(string path) =>
        from line in File.ReadLines(path)
        where line.StartsWith('#')
        select Regex.Replace(line.ToLowerInvariant(), @"^#+ |[^\w -]", "").Replace(' ', '-');

    [GeneratedRegex(@"(?<=`)\w[\w./-]*\.(?:md|cs|fs|tla)(?=`)")]
    private static partial Regex FileName();

    // Not to other sites, and not the names of TLA+ records, [x |-> y](z).
    [GeneratedRegex(@"\]\((?!https?:)(?<target>[\w./#-]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"```csharp\n(?<code>.*?)```", RegexOptions.Singleline)]
    private static partial Regex Fence();

    [GeneratedRegex(
        @"<!-- test: save as (?<name>\S+) -->\n\n```\w+\n(?<content>.*?)```",
        RegexOptions.Singleline
    )]
    private static partial Regex SavedFile();
}
