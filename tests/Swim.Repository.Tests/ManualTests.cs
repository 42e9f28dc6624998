namespace Swim.Repository.Tests;

/// <summary>The manual keeps the pages that released packages link to, and names no outdated release.</summary>
public sealed partial class ManualTests
{
    private const string ReleasedPages =
        "affinity aspire caching commands dashboard discovery embedding forwarding getting-started interop jobs keys logins operating "
        + "other-caches ownership partitions presence production rate-limits scale-out security sharing signalr why";

    [Fact]
    public void Only_the_changelog_and_the_page_on_upgrading_name_a_release() =>
        Offenders.AssertNone(
            from page in RepositoryFiles.Files(".", ".md").Except(["CHANGELOG.md", "docs/upgrading.md"])
            where !page.StartsWith("releases/", StringComparison.Ordinal)
            from version in Version().Matches(RepositoryFiles.Read(page))
            select $"{page}: {version}"
        );

    /// <summary>The READMEs of released packages name these pages. No released log entry or output of the tool names a page.</summary>
    [Fact]
    public void Each_page_that_a_released_package_names_exists() =>
        Offenders.AssertNone(
            ReleasedPages.Split(' ').Where(name => !File.Exists(RepositoryFiles.PathOf("docs", $"{name}.md")))
        );

    [Theory]
    [InlineData("docs/aspire.md", "(testing.md#a-local-cluster-with-aspire)")]
    [InlineData("docs/commands.md", "(dashboard.md#remove-a-lost-member)")]
    [InlineData("docs/keys.md", "(security.md#change-the-keys)")]
    [InlineData("docs/operating.md", "\n## Hints\n")]
    [InlineData("docs/security.md", "\n## Change the keys\n")]
    [InlineData("docs/sharing.md", "\n### What members believe\n")]
    [InlineData("docs/why.md", "(troubleshooting.md#why-did-a-member-go-down)")]
    public void A_released_link_to_a_section_or_a_moved_page_leads_to_its_subject(
        string page,
        string subject
    ) => Assert.Contains(subject, RepositoryFiles.Read(page), StringComparison.Ordinal);

    [Fact]
    public void The_page_on_the_options_of_a_node_has_a_place_for_each_option()
    {
        var names = OptionInTable().Matches(RepositoryFiles.Read("docs/node-options.md"));

        Assert.Equal(
            typeof(Host.SwimNodeOptions).GetProperties().Select(option => option.Name).Order(),
            names.SelectMany(row => row.Groups["name"].Captures).Select(name => name.Value).Order()
        );
    }

    // A row begins with one option, or with a subject and a list of options.
    [GeneratedRegex(@"(?m)^\| ([a-z ]+\| )?(`(?<name>\w+)`,? )+\|")]
    private static partial Regex OptionInTable();

    [GeneratedRegex(@"\d+\.\d+\.\d+-alpha\.[\d.]*\d")]
    private static partial Regex Version();
}
