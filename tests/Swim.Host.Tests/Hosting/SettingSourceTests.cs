using Microsoft.Extensions.Configuration;
using static Swim.Host.Tests.Support.ConfiguredHost;

namespace Swim.Host.Tests;

/// <summary>A later source of the configuration replaces a setting, so that nothing of development stays valid in production.</summary>
public sealed class SettingSourceTests
{
    public static MatrixTheoryData<string, string, string> ListsAndForms =>
        new(
            [
                "Seeds",
                "Keys",
                "AllowedNetworks",
                "AcceptedClusterNames",
                "AcknowledgedChecks",
                "IgnoredSettings",
            ],
            ["LIST=a,b", "LIST:0=a|LIST:1=b"],
            ["LIST=c", "LIST:0=c", "LIST:5=c", "_LIST_=c"]
        );

    [Theory]
    [MemberData(nameof(ListsAndForms))]
    public void A_later_source_replaces_a_list_in_any_form(string list, string earlier, string later)
    {
        var options = Read(earlier.Replace("LIST", list), later.Replace("LIST", list));

        Assert.Equal(["c"], (IList<string>)typeof(SwimOptions).GetProperty(list)!.GetValue(options)!);
        Assert.Empty(options.Mistakes);
    }

    [Theory]
    [InlineData("Keys:0=development", "Keys=", "", null)]
    [InlineData("Keys=development", "KeysFile=production", "", "production")]
    [InlineData("KeysFile=development", "KeysFile=|Keys=production", "production", null)]
    [InlineData("KeysFile=production", "Keys=", "", "production")]
    [InlineData("KeysFile=development", "KEYS_FILE=production", "", "production")]
    [InlineData("KEYS_FILE=development", "KeysFile=production", "", "production")]
    public void The_keys_are_those_of_the_last_source(string earlier, string later, string keys, string? file)
    {
        var options = Read(earlier, later);

        Assert.Equal((keys, file), (string.Join(',', options.Keys), options.KeysFile));
    }

    [Theory]
    [InlineData("Tags:0=role=web|Tags:1=zone=eu", "Tags:0=zone=us", "[zone, us]")]
    [InlineData("Tags:0=role=web|Tags:1=zone=eu", "Tags=zone=us", "[zone, us]")]
    [InlineData("Tags=role=web,zone=eu", "Tags:zone=us", "[role, web] [zone, us]")]
    [InlineData("Tags:role=web|Tags:zone=eu", "Tags=zone=us", "[role, web] [zone, us]")]
    public void A_list_of_tags_is_replaced_and_a_named_tag_is_overridden(
        string earlier,
        string later,
        string tags
    ) => Assert.Equal(tags, string.Join(' ', Read(earlier, later).Tags));

    [Theory]
    [InlineData("section")]
    [InlineData("chained")]
    [InlineData("root")]
    public void The_sources_are_told_apart_wherever_the_settings_come_from(string way)
    {
        var prefix = way == "root" ? "Swim:".Length : 0;
        var own = new ConfigurationManager();

        foreach (var source in (string[])["Seeds:0=a|Seeds:1=b", "Seeds:0=c"])
        {
            own.AddInMemoryCollection(
                Values(source).ToDictionary(one => one.Key[prefix..], one => one.Value)
            );
        }

        using var host = new TestHost();
        var swim = host.Builder.Services.AddSwim();

        if (way == "root")
        {
            swim.Bind(own);
        }
        else
        {
            host.Builder.Configuration.AddConfiguration(own);
            _ = way == "section" ? swim.Bind(host.Builder.Configuration.GetSection("Swim")) : swim;
        }

        Assert.Equal(["c"], OptionsOf(host).Seeds);
    }

    [Fact]
    public async Task Keys_do_not_silently_replace_the_file_of_an_earlier_source() =>
        Assert.Contains(
            "KeysFile and Keys are both set",
            await Create("Development", "KeysFile=keys", $"Keys={KeyText}").RefusalAsync()
        );

    [Fact]
    public void A_later_section_replaces_the_entries_of_an_earlier_one_and_keeps_those_of_code()
    {
        using var host = new TestHost();
        host.Builder.Services.AddSwim(options => options.Seeds.Add("code"))
            .Bind(TestHost.Configuration(("Seeds", "a,b")))
            .Bind(TestHost.Configuration(("Seeds", "c")));

        Assert.Equal(["code", "c"], OptionsOf(host).Seeds);
    }

    private static SwimOptions Read(params string[] sources)
    {
        using var host = Create("Production", sources);
        return OptionsOf(host);
    }

    private static SwimOptions OptionsOf(TestHost host) =>
        host.Services.GetRequiredService<IOptions<SwimOptions>>().Value;
}
