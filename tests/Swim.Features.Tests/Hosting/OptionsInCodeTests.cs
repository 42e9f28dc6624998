using System.Text.RegularExpressions;

namespace Swim.Features.Tests;

/// <summary>The warning for an unknown setting knows every option of the public API that only code can set.</summary>
public sealed partial class OptionsInCodeTests
{
    [Fact]
    public void Each_option_of_several_words_is_a_setting_or_is_said_to_be_set_in_code()
    {
        // These options have a setting of another name, which the warning suggests.
        string[] renamed = ["AdvertiseEndPoint", "AdvertiseWithin", "BindEndPoint", "MembersPath"];
        var ofPackages =
            from folder in (string[])["Swim.Host", "extensions"]
            from file in RepositoryFiles.Files(folder, ".txt")
            from match in Setter().Matches(RepositoryFiles.Read(file))
            select match.Groups["name"].Value;
        var ofProtocol = typeof(SwimConfig)
            .GetProperties()
            .Where(one => one.CanWrite)
            .Select(one => one.Name);
        var options = ofPackages
            .Concat(ofProtocol)
            .Where(name => name.Count(char.IsUpper) > 1)
            .Except(SettingsBinder.Names)
            .Except(renamed)
            .ToList();

        Assert.Contains("LeaveDelay", options);
        Assert.Contains("ProbePeriod", options);
        Assert.All(options, name => Assert.Contains($"{name} is set in code", WarningFor(name)));
    }

    private static string WarningFor(string name) =>
        UnknownSettings
            .Judge(TestHost.Configuration((name, "1")).GetSection(name), SettingsBinder.Names)
            .Message;

    [GeneratedRegex(@"Options\.(?<name>\w+)\.(set|init) ")]
    private static partial Regex Setter();
}
