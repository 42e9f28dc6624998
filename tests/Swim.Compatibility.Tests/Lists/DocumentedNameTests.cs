using System.Text.RegularExpressions;

namespace Swim.Compatibility.Tests.Lists;

/// <summary>The tables of the manual keep their names. Other tests compare those tables with the code.</summary>
public sealed class DocumentedNameTests
{
    [Fact]
    public void Every_setting_metric_and_log_id_of_the_release_is_still_documented() =>
        ReleasedList.AssertKept(
            "documented-names",
            [
                .. Find(RepositoryFiles.Section("docs/settings.md", "All settings"), @"^\| `(\w+)` \|")
                    .Select(name => $"setting {name}"),
                .. Find(RepositoryFiles.Read("docs/telemetry.md"), @"^\| `(\w+\.[\w.]+)` \|")
                    .Select(name => $"metric {name}"),
                .. RepositoryFiles.Read("docs/logs.md").Split("\n## ").Skip(1).SelectMany(LogIds),
            ]
        );

    /// <summary>Ids repeat between features, so each id stands with the package in its row, or else with the heading of its section.</summary>
    private static IEnumerable<string> LogIds(string section) =>
        from row in Regex.Matches(section, @"(?m)^\| (?:`(?<package>[\w.]+)` \| )?(?<ids>\d[\d, ]*) \|")
        let owner = row.Groups["package"].Success ? row.Groups["package"].Value : section.Split('\n')[0]
        from id in row.Groups["ids"].Value.Split(", ")
        select $"log {owner} {id}";

    private static IEnumerable<string> Find(string text, string pattern) =>
        Regex.Matches(text, pattern, RegexOptions.Multiline).Select(match => match.Groups[1].Value);
}
