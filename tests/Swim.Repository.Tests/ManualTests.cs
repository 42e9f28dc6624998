namespace Swim.Repository.Tests;

/// <summary>The manual describes the current release, and all options of a node.</summary>
public sealed partial class ManualTests
{
    [Fact]
    public void Only_the_changelog_names_a_release() =>
        Offenders.AssertNone(
            from page in RepositoryFiles.Files(".", ".md").Except(["CHANGELOG.md"])
            from version in Version().Matches(RepositoryFiles.Read(page))
            select $"{page}: {version}"
        );

    [Fact]
    public void The_page_on_the_options_of_a_node_has_a_place_for_each_option()
    {
        var names = OptionInTable()
            .Matches(RepositoryFiles.Read("docs/settings.md").Split("## Options of SwimNode")[1]);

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
