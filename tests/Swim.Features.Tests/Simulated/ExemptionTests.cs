using System.Text.RegularExpressions;

namespace Swim.Features.Tests;

/// <summary>The checkers of the fault simulation allow what the manual allows, and nothing else.</summary>
public sealed partial class ExemptionTests
{
    // The limits of the manual that no checker allows, each with the reason why the simulation does not meet it.
    private static readonly Dictionary<string, string> NotMet = new()
    {
        ["A run ignores its cancellation token."] = "Simulated runs end within two seconds.",
        ["Your code disposes the holder's `SwimNode`"] = "It is no fault, but the application's choice.",
        ["ignores its token beyond the host's `ShutdownTimeout`"] = "Simulated runs obey their token.",
        ["all the others were replaced meanwhile"] =
            "It needs a long partition, which has its own exception.",
        ["You [remove](dashboard.md#remove-a-lost-member) instances"] =
            "It is no fault, but an operator's mistake.",
        ["An instance [has no lease]"] = "All simulated instances have one.",
        ["A deployment changes the job's `Name`"] = "It is no fault, but the application's choice.",
        ["An instance restarts without seeds."] = "All simulated instances have seeds.",
        ["An instance that looks crashed and cannot reach the database"] =
            "The exceptions for a firewall and for a reused address apply in an outage of the database.",
        ["If no side has half of the instances"] = "It costs the time of a takeover without a majority.",
        ["A tie is decided once for each partition."] = "It costs the time of a takeover without a majority.",
        ["Give separate clusters [different names]"] = "It is no fault, but an operator's mistake.",
        ["An instance takes requests before it has joined."] = "Simulated instances have a readiness probe.",
    };

    [Fact]
    public void The_manual_states_each_exception_of_the_checkers() =>
        Offenders.AssertNone(
            from exemption in Exemptions.All
            where !OnOneLine(RepositoryFiles.Read(exemption.Page)).Contains(exemption.Sentence)
            select $"{exemption.Page} does not have the sentence of {exemption.Name}"
        );

    [Fact]
    public void A_checker_or_a_workload_uses_each_exception()
    {
        var code = string.Concat(
            RepositoryFiles
                .Files("tests", ".cs")
                .Where(file => !file.EndsWith("Tests.cs"))
                .Select(file => RepositoryFiles.Read(file))
        );
        Offenders.AssertNone(
            Exemptions.All.Select(one => one.Name).Where(name => !code.Contains($"Exemptions.{name},"))
        );
    }

    [Theory]
    [InlineData("docs/jobs.md", "### Exceptions of every lease", 3)]
    [InlineData("docs/jobs.md", "### Further exceptions of the default mode", 3)]
    [InlineData("docs/job-options.md", "## Rare exceptions")]
    [InlineData("docs/caching.md", "## Limits")]
    [InlineData("docs/witness.md", "### Limits of the witness")]
    [InlineData("docs/rate-limits.md", "## Failures")]
    public void Each_exception_in_a_list_of_the_manual_is_one_of_the_checkers_or_is_not_met(
        string page,
        string heading,
        int leastItems = 4
    )
    {
        var section = RepositoryFiles
            .Read(page)
            .ReplaceLineEndings("\n")
            .Split($"\n{heading}\n")[1]
            .Split("\n#")[0];
        var items = ListItem().Matches(section).Select(item => OnOneLine(item.Value)).ToList();
        var known = Exemptions
            .All.Where(one => one.Page == page)
            .Select(one => one.Sentence)
            .Concat(NotMet.Keys)
            .ToList();

        Assert.InRange(items.Count, leastItems, 30);
        Offenders.AssertNone(items.Where(item => !known.Exists(item.Contains)));
    }

    private static string OnOneLine(string text) => Blanks().Replace(text, " ");

    [GeneratedRegex(@"\s+")]
    private static partial Regex Blanks();

    // A row of a table below its head, or an item of a list with its further lines.
    [GeneratedRegex(@"^\| (?!---).*(?!\n\| ---)$|^(-|\d\.) .*(\n  .*)*", RegexOptions.Multiline)]
    private static partial Regex ListItem();
}
