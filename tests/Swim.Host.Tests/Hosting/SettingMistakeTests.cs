using static Swim.Host.Tests.Support.ConfiguredHost;

namespace Swim.Host.Tests;

/// <summary>A name that is unknown, and a value that is unreadable or ambiguous, prevent startup with what to write.</summary>
public sealed class SettingMistakeTests : IDisposable
{
    private readonly Folder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("Cluster=staging", "Swim:Cluster is not a setting. Did you mean ClusterName?")]
    [InlineData("Seed:0=a", "Did you mean Seeds?")]
    [InlineData("KeyFile=FILE", "Swim:KeyFile is not a setting. Did you mean KeysFile?")]
    [InlineData("Key=" + KeyText, "Did you mean Keys?")]
    [InlineData("bleu:Keys:0=" + KeyText, "Swim:bleu is not a setting")]
    [InlineData("Ownership:WeightTag=weight", "The options of features are set in code.")]
    [InlineData("StrictGuarantees=ture", "Swim:StrictGuarantees is 'ture'. Write true or false.")]
    [InlineData("MinimumMembers=two", "Write a whole number")]
    [InlineData("MinimumMembers=0", "MinimumMembers must be at least 1")]
    [InlineData("JoinTimeout=5000", "Write 5000ms for milliseconds, or 5000s for seconds.")]
    [InlineData("JoinTimeout=0", "JoinTimeout must be more than zero")]
    [InlineData("DrainTime=00:30", "Write 30s for seconds, or 30m for minutes.")]
    [InlineData("LeaveTimeout=1m30", "Write a duration such as")]
    [InlineData("Preset=Lna", "the nearest is Lan.")]
    [InlineData("Preset=Lan,Local", "Write one of Lan, Wan, Local")]
    [InlineData("KeysFile=FILE|Encryption=1", "Write one of Required")]
    [InlineData("Encryption=" + KeyText, "Swim:Encryption is '(a key)'")]
    [InlineData("Encryption=required", "Encryption is Required, but there are no keys")]
    [InlineData("Encryption=Preferred", "Encryption is Preferred, but there are no keys")]
    [InlineData("Encryption:Enabled=false", "Swim:Encryption is a list or a section")]
    [InlineData("KeysFile=", "KeysFile must be a file that exists")]
    [InlineData("KeysFile=" + KeyText, "KeysFile must be a file that exists")]
    [InlineData("KeysFile=FILE.empty", "keys, and not 0")]
    [InlineData("KeysFile=FILE|Keys=" + KeyText, "KeysFile and Keys are both set")]
    [InlineData("Keys:0=", "Entry 1 of Keys is invalid")]
    [InlineData("Keys:0=" + KeyText + "|Keys:1=typo", "Entry 2 of Keys is invalid")]
    [InlineData("Keys:0:Value=" + KeyText, "Swim:Keys:0 is a list or a section")]
    [InlineData("Tags=\u001B[2J", @"has '\u001B[2J'")]
    [InlineData("Bind=\u001B[2J", @"but is '\u001B[2J'")]
    [InlineData("Seeds=" + KeyText, "this one is an encryption key")]
    [InlineData("Bind=", "Bind must be ADDRESS:PORT")]
    [InlineData("Bind=010.0.0.5", "but is '010.0.0.5'")]
    [InlineData("Advertise=eth1", "needs 0.0.0.0:7946 as Bind, and")]
    [InlineData("Seeds=fd00::1:7946", "[fd00::1]:7946")]
    [InlineData("Seeds=a|Seeds:0=b", "Swim:Seeds and Swim:Seeds:0 are the same setting")]
    [InlineData("CLUSTER_NAME=a|ClusterName=b", "are the same setting")]
    [InlineData("ClusterName=", "ClusterName must have from 1")]
    [InlineData("ClusterName=prod\r", "Write prod alone")]
    [InlineData("Name=\"web\"", "Write web alone")]
    [InlineData("AcceptedClusterNames=\"blue\"", "Write blue alone")]
    [InlineData("Tags=web", "has 'web', which is not one tag")]
    [InlineData("Tags:0=web", "has 'web', which is not one tag")]
    [InlineData("Tags=zone=eu-1 role=web", "with commas between the tags")]
    [InlineData("Tags=\"zone=eu-1,role=web\"", "without quotes")]
    [InlineData("Tags:owner:team=a", "Swim:Tags:owner is a list or a section")]
    [InlineData("PrivatePages=true", "PrivatePages keeps no member out without InstanceOf")]
    [InlineData("AcknowledgedChecks=No-Seeds,no-kee", "which is no check. Did you mean no-key?")]
    [InlineData("AcknowledgedChecks=tcp-blocked", "The checks are no-settings, ")]
    [InlineData("AcknowledgedChecks=doubtful-setting|Enabled=true", "Swim:Enabled is not a setting")]
    public async Task A_mistake_prevents_startup_and_its_message_shows_no_key(string settings, string message)
    {
        File.WriteAllText(_folder["keys"], KeyText);
        File.WriteAllText(_folder["keys.empty"], "");

        var refusal = await Create("Development", settings.Replace("FILE", _folder["keys"])).RefusalAsync();

        Assert.Contains(message, refusal);
        Assert.DoesNotContain(KeyText, refusal);
    }

    [Fact]
    public async Task One_exception_lists_the_mistakes_of_all_kinds()
    {
        var settings =
            "Cluster=a|Streams=of|Bind=eth0|Seeds=a:b|AloneAfter=2d|LeaveTimeout=0|MinimumMembers=0";

        var refusal = await Create("Production", settings).RefusalAsync();

        Assert.Equal(
            [
                "AloneAfter",
                "Bind",
                "LeaveTimeout",
                "MinimumMembers",
                "Seeds",
                "Swim:Cluster",
                "Swim:Streams",
                "no-key:",
            ],
            refusal
                .Split('\n')
                .Where(line => line is ['-', ..])
                .Select(line => line.Split(' ')[1])
                .Order(StringComparer.Ordinal)
        );
    }

    [Theory]
    [InlineData("Keys")]
    [InlineData("bleu:Keys:0")]
    public async Task A_setting_that_no_member_reads_prevents_startup(string name)
    {
        var host = Create("Development", $"{name}={KeyText}");
        host.Builder.Services.AddSwim().Bind(host.Builder.Configuration.GetSection("Cluster"));

        Assert.Contains(
            $"No member reads Swim:{name}. Did you mean Cluster__Keys?",
            await host.RefusalAsync()
        );
    }

    [Fact]
    public async Task A_key_without_its_padding_and_a_setting_that_is_set_twice_get_one_problem_each()
    {
        var refusal = await Create("Production", $"Tags={KeyText[..^1]}|Seeds=a|Seeds:0=b|Keys={KeyText}")
            .RefusalAsync();

        Assert.DoesNotContain(KeyText[..^1], refusal);
        Assert.DoesNotContain("has no Seeds", refusal);
    }

    [Fact]
    public async Task Every_option_is_a_setting_in_any_case()
    {
        foreach (
            var name in typeof(SwimOptions)
                .GetProperties()
                .Select(each => each.Name)
                .Except(["ConfigureNode"])
        )
        {
            var typed = System.Text.Json.JsonNamingPolicy.SnakeCaseUpper.ConvertName(name);
            Assert.Contains(
                "is a list or a section",
                await Create("Development", $"{typed}:too:deep=1").RefusalAsync()
            );
        }
    }

    [Fact]
    public async Task Every_duration_has_bounds_and_is_named_beyond_them()
    {
        foreach (
            var (setting, days) in from setting in typeof(SwimOptions).GetProperties()
            where setting.PropertyType.IsInstanceOfType(TimeSpan.Zero)
            from days in (int[])[-1, 60]
            select (setting, days)
        )
        {
            var host = With(options => setting.SetValue(options, TimeSpan.FromDays(days)));
            Assert.Contains($"- {setting.Name} must", await host.RefusalAsync());
        }
    }

    [Fact]
    public async Task Mistakes_in_code_prevent_startup_too()
    {
        var messaging = new MessagingOptions { MaxConnections = 7 };

        Assert.Contains(
            "no keys",
            await With(options => options.Encryption = SwimEncryption.Required).RefusalAsync()
        );
        Assert.Contains(
            "ConfigureMessaging",
            await WithNode(node => node with { Messaging = messaging }).RefusalAsync()
        );
        Assert.Contains(
            "Keys must not be",
            await WithNode(node => node with { Keys = null! }).RefusalAsync()
        );
        Assert.Throws<ArgumentException>(
            (TestCluster.Options with { Encryption = SwimEncryption.Required }).Validate
        );

        static TestHost WithNode(Func<SwimNodeOptions, SwimNodeOptions> change) =>
            With(options => options.ConfigureNode = change);
    }

    [Fact]
    public async Task Code_can_ignore_a_name_or_replace_a_value_and_its_callbacks_run_once()
    {
        var calls = new List<string>();
        var host = Create("Development", "Enabled=true|Bind=udp://here");
        host.Builder.Services.AddSwim(options =>
        {
            calls.Add("options");
            options.IgnoredSettings.Add("enabled");
            options.Bind = "127.0.0.1:0";
            options.ConfigureNode = node =>
            {
                calls.Add("node");
                return node;
            };
        });

        await using var started = await host.StartedAsync();

        Assert.Equal(["options", "node"], calls);
    }

    private static TestHost With(Action<SwimOptions> configure)
    {
        var host = Create("Development");
        host.Builder.Services.AddSwim(configure);
        return host;
    }
}
