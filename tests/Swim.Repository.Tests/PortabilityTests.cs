using System.Text.Json.Nodes;

namespace Swim.Repository.Tests;

/// <summary>Settings of the build whose mistakes show only with another SDK or on another system.</summary>
public sealed class PortabilityTests
{
    /// <summary>Linux distributions ship only the first band of an SDK, and <c>rollForward</c> never goes back.</summary>
    [Fact]
    public void Every_SDK_from_the_first_of_its_major_version_is_accepted()
    {
        var sdk = JsonNode.Parse(RepositoryFiles.Read("global.json"))!["sdk"]!;

        Assert.Matches(@"^\d+\.0\.100$", (string?)sdk["version"]);
        Assert.Equal("major", (string?)sdk["rollForward"]);
    }

    /// <summary>The SDK 11.0.100 gives a new F# project FSharp.Core 11.0.101, so the two versions change together.</summary>
    [Fact]
    public void The_core_needs_no_later_FSharp_Core_than_the_oldest_SDK_brings()
    {
        var sdk = (string?)JsonNode.Parse(RepositoryFiles.Read("global.json"))!["sdk"]!["version"];

        Assert.Equal("11.0.100", sdk);
        Assert.Contains(
            """Include="FSharp.Core" Version="11.0.101" """,
            RepositoryFiles.Read("Directory.Packages.props")
        );
    }

    /// <summary>Windows knows ids such as Europe/Berlin only through ICU, which invariant globalization leaves out.</summary>
    [Fact]
    public void A_program_that_asks_for_a_time_zone_by_its_id_has_globalization()
    {
        var projects = (
            from file in RepositoryTexts.All
            let found = Regex.Match(file, @"^(samples|tests)/([^/]+)/.*\.cs$")
            where found.Success && Regex.IsMatch(RepositoryFiles.Read(file), @"\(""[A-Z]\w+/[A-Z]\w+""\)")
            where RepositoryFiles.Read(file).Contains("TimeZone", StringComparison.Ordinal)
            select $"{found.Groups[1]}/{found.Groups[2]}/{found.Groups[2]}.csproj"
        ).ToHashSet();

        Assert.Contains("samples/NightlyJob/NightlyJob.csproj", projects);
        Offenders.AssertNone(
            projects.Where(project =>
                !RepositoryFiles
                    .Read(project)
                    .Contains("<InvariantGlobalization>false", StringComparison.Ordinal)
            )
        );
    }
}
