using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Json.Schema;
using Microsoft.Extensions.Configuration;

namespace Swim.Host.Tests;

/// <summary>The JSON schema of the settings says what the binder does and what the page says.</summary>
public sealed class SettingsSchemaTests
{
    private static readonly string Text = RepositoryFiles.Read("Swim.Host", "ConfigurationSchema.json");
    private static readonly JsonSchema Schema = JsonSchema.FromText(Text);

    private static JsonObject Settings =>
        JsonNode.Parse(Text)!["definitions"]!["swimMember"]!["properties"]!.AsObject();

    [Fact]
    public void The_schema_the_binder_and_the_page_have_the_same_settings()
    {
        var inSchema = Settings.Select(setting => setting.Key).ToList();
        var onPage = Regex
            .Matches(
                RepositoryFiles.Read("docs", "settings.md").Split("## Options of SwimNode")[0],
                @"(?m)(?<=^\| `[^|]*|^\| )`(\w+)`"
            )
            .Select(name => name.Groups[1].Value)
            .ToList();
        var all = inSchema.Union(onPage).Union(SettingsBinder.Names).ToList();

        Offenders.AssertNone([
            .. all.Except(inSchema).Select(name => $"Add {name} to swimMember in ConfigurationSchema.json"),
            .. all.Except(onPage).Select(name => $"Add {name} to the table in docs/settings.md"),
            .. all.Except(SettingsBinder.Names).Select(name => $"Add {name} to SettingsBinder.cs"),
        ]);
    }

    [Fact]
    public void Each_setting_has_a_description_and_the_default_and_choices_of_its_option()
    {
        foreach (var (name, setting) in Settings)
        {
            Assert.True($"{setting!["description"]}".EndsWith('.'), $"{name} needs a description");
            var option = typeof(SwimOptions).GetProperty(name)!;
            var initial = option.GetValue(new SwimOptions());

            if (option.PropertyType.IsEnum)
            {
                var choices = setting["enum"]!.AsArray().OfType<JsonNode>().Select(choice => $"{choice}");
                Assert.Equal(Enum.GetNames(option.PropertyType), choices);
            }

            // Setting Encryption explicitly, even to its default, requires keys. So an editor must not propose that default.
            // An infinite time stands for a setting that is left out.
            if (
                initial is string or ValueType
                && name != nameof(SwimOptions.Encryption)
                && !Timeout.InfiniteTimeSpan.Equals(initial)
            )
            {
                var json = $$"""{ "{{name}}": {{setting["default"]?.ToJsonString() ?? "[1]"}} }""";
                Assert.True(IsValid(json), $"{name} needs a valid default");
                Assert.Equal(initial, option.GetValue(Read(json)));
            }
        }
    }

    [Theory]
    [InlineData(
        """{ "Bind": ":7946", "Seeds": ["web-1", "web-2:7000"], "Tags": { "zone": "eu-1", "weight": 2 } }"""
    )]
    [InlineData("""{ "Bind": 7000, "Seeds": "web-1,web-2", "Tags": "zone=eu-1,role=web" }""")]
    [InlineData("""{ "Tags": ["zone=eu-1"], "Streams": false, "MinimumMembers": "3", "Preset": "Wan" }""")]
    [InlineData(
        """{ "AloneAfter": 5, "JoinTimeout": "1m30s", "DrainTime": "00:00:05", "LeaveTimeout": "500ms" }"""
    )]
    [InlineData(
        """{ "JoinTimeout": null, "SeedRefreshPeriod": "", "JoinRetryMax": "2.5", "//": "a comment" }"""
    )]
    [InlineData("""{ "blue": { "ClusterName": "blue", "RecordingMaxBytes": 1000000 } }""")]
    public void What_the_schema_accepts_the_binder_reads(string json)
    {
        Assert.True(IsValid(json));
        Assert.Null(Record.Exception(Read(json).ToNodeOptions));
    }

    [Theory]
    [InlineData("""{ "Seed": "web-1" }""")]
    [InlineData("""{ "Preset": "Fast" }""")]
    [InlineData("""{ "Streams": "maybe" }""")]
    [InlineData("""{ "AloneAfter": "soon" }""")]
    [InlineData("""{ "AloneAfter": "00:30" }""")]
    [InlineData("""{ "LeaveTimeout": 5000 }""")]
    [InlineData("""{ "LeaveTimeout": "5000" }""")]
    [InlineData("""{ "MinimumMembers": 0 }""")]
    [InlineData("""{ "RecordingMaxBytes": "10MB" }""")]
    [InlineData("""{ "Name": ["web-1"] }""")]
    [InlineData("""{ "Tags": ["web"] }""")]
    [InlineData("""{ "ClusterName": "" }""")]
    public void What_the_binder_refuses_the_schema_refuses_also_for_a_named_member(string json)
    {
        Assert.Throws<ArgumentException>(Read(json).ToNodeOptions);
        Assert.False(IsValid(json));
        Assert.False(IsValid($$"""{ "blue": {{json}} }"""));
    }

    [Fact]
    public void The_schema_is_valid_and_the_package_offers_it_for_all_files_of_settings()
    {
        Assert.True(MetaSchemas.Draft7.Evaluate(JsonElement.Parse(Text)).IsValid);
        var targets = XDocument.Parse(
            RepositoryFiles.Read("Swim.Host", "buildTransitive", "Swim.Host.targets")
        );
        var pattern = targets.Descendants("JsonSchemaSegment").Single().Attribute("FilePathPattern")!.Value;
        Assert.Matches(pattern, "appsettings.json");
        Assert.Matches(pattern, "appsettings.Production.json");
    }

    private static string FileWith(string section) => $$"""{ "AllowedHosts": "*", "Swim": {{section}} }""";

    private static bool IsValid(string section) =>
        Schema.Evaluate(JsonElement.Parse(FileWith(section))).IsValid;

    private static SwimOptions Read(string section)
    {
        using var file = new MemoryStream(Encoding.UTF8.GetBytes(FileWith(section)));
        var configuration = new ConfigurationBuilder().AddJsonStream(file).Build();
        var options = new SwimOptions();
        using var services = new ServiceCollection().AddSwim("blue").Services.BuildServiceProvider();
        SettingsBinder.Read(configuration.GetSection("Swim"), options, services);
        return options;
    }
}
