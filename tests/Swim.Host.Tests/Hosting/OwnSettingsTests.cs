using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;

namespace Swim.Host.Tests.Hosting;

/// <summary>A program may keep its own names and formats in the configuration section Swim, because the first release did not read that section.</summary>
public sealed class OwnSettingsTests : IDisposable
{
    private const string Key = "Gx6yw8pgqsjtl7UrJA7h6EabiIDzxwng3GwoBGfeeno=";
    private const int DoubtfulSetting = 84;
    private const int Started = 1;

    private readonly Folder _folder = new();
    private readonly TestLog _log = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("Enabled=true", "Swim:Enabled is not a setting")]
    [InlineData("Ownership:WeightTag=weight", "Swim:Ownership is not a setting")]
    [InlineData(
        "Presence:LeaveDelay=10s",
        "Swim:Presence is not a setting. These options are set in code, with AddClusterPresence("
    )]
    [InlineData("leave-delay=10s", "LeaveDelay is set in code, with AddClusterPresence(")]
    [InlineData("Report:TimeLimit=1h", "TimeLimit is set in code, with AddClusterJob(")]
    [InlineData("Cluster=shop", "Did you mean ClusterName?")]
    [InlineData("Port=7001", "Did you mean Bind?")]
    [InlineData("Seed:0=a", "Did you mean Seeds?")]
    [InlineData("KeyPrefix=orders", "Swim:KeyPrefix is not a setting")]
    [InlineData("Cache:Keys:0=price", "Swim:Cache is not a setting")]
    [InlineData("KeySize=32", "Swim:KeySize is not a setting")]
    [InlineData("Key=orders", "Swim:Key is not a setting")]
    [InlineData("Tls:KeyFile=server.key", "Swim:Tls is not a setting")]
    [InlineData("Dashboard:Secret=" + Key, "Swim:Dashboard is not a setting")]
    [InlineData("Encryption:Enabled=false", "Swim:Encryption is a list or a section")]
    [InlineData("Encrypt=false", "Swim:Encrypt is not a setting")]
    [InlineData("DrainTime=00:30", "counts as 30 minutes. Write 30s for seconds, or 30m for minutes.")]
    [InlineData("Tags:0=web", "gives a tag with the key 0")]
    [InlineData("Tags=web", "has 'web', which is no tag")]
    [InlineData("Tags:owner:team=a", "Swim:Tags:owner is a list or a section")]
    [InlineData("Name:Prefix=web", "Swim:Name is a list or a section")]
    [InlineData("Preset=Lan,Local", "counts as Local")]
    [InlineData("CLUSTER_NAME=a|ClusterName=b", "Swim:ClusterName and Swim:CLUSTER_NAME are one setting")]
    [InlineData("KeysFile=FILE|Keys=" + Key, "Keys is not used")]
    [InlineData("KeysFile=FILE|KeyFile=other", "Did you mean KeysFile?")]
    public async Task What_the_first_release_accepted_starts_with_a_warning(string settings, string warning)
    {
        foreach (var binds in (bool[])[false, true])
        {
            using var host = Create(settings, binds);
            await host.StartAsync(Deadline.Token);
            await host.StopAsync(Deadline.Token);
        }

        Assert.Equal(2, Warnings.Count);
        Assert.All(Warnings, message => Assert.Contains(warning, message));
        Assert.DoesNotContain(_log.Entries(), entry => entry.Message.Contains(Key));
    }

    [Theory]
    [InlineData("JoinTimeout=5000", "Write 5000ms for milliseconds, or 5000s for seconds.")]
    [InlineData("JoinTimeout=0", "JoinTimeout must be more than zero")]
    [InlineData("MinimumMembers=0", "MinimumMembers must be at least 1")]
    [InlineData("Preset=Lna", "the nearest is Lan.")]
    [InlineData("LeaveTimeout=1m30", "Write a duration such as")]
    [InlineData("Encryption=off", "Write one of Required")]
    [InlineData("ClusterName=", "ClusterName must have from 1")]
    public async Task A_value_that_cannot_be_used_stops_only_a_program_that_asked_for_the_section(
        string settings,
        string message
    )
    {
        using var unbound = Create(settings, binds: false);
        await unbound.StartAsync(Deadline.Token);
        await unbound.StopAsync(Deadline.Token);
        Assert.Contains(message, Assert.Single(Warnings));

        using var bound = Create(settings, binds: true);
        Assert.Contains(message, await RefusalOfAsync(bound));
    }

    [Theory]
    [InlineData("KeyFile=FILE", "Swim:KeyFile is not a setting. Did you mean KeysFile?")]
    [InlineData("KeysFiel=FILE", "Did you mean KeysFile?")]
    [InlineData("KeyPath=FILE", "Did you mean KeysFile?")]
    [InlineData("Security:KeysFile=FILE", "Did you mean KeysFile?")]
    [InlineData("Key=" + Key, "Did you mean Keys?")]
    [InlineData("GossipKey=" + Key, "Did you mean Keys?")]
    [InlineData("bleu:Keys:0=" + Key, "Did you mean Keys?")]
    [InlineData("Encrytpion=Required", "Did you mean Encryption?")]
    [InlineData("UseEncryption=true", "Did you mean Encryption?")]
    [InlineData("EncryptionRequired=true", "Did you mean Encryption?")]
    [InlineData("Security:Encryption=Required", "Did you mean Encryption?")]
    [InlineData("bleu:Encryption=required", "Did you mean Encryption?")]
    [InlineData("KeysFileLocation=FILE", "Did you mean KeysFile?")]
    [InlineData("PrimaryKey=" + Key, "Did you mean Keys?")]
    [InlineData("Encryption=" + Key, "Swim:Encryption is '(a key)'")]
    [InlineData("Encryption=true", "Swim:Encryption is 'true'")]
    [InlineData("KeysFile:0=FILE", "Swim:KeysFile is a list or a section")]
    [InlineData("KeysFile=", "KeysFile must be a file that exists")]
    [InlineData("Keys=vault://cluster", "Entry 1 of Keys is invalid")]
    [InlineData("Keys:0:Value=" + Key, "Swim:Keys:0 is a list or a section")]
    public async Task A_wish_for_encryption_stops_the_start_unless_the_program_sets_keys(
        string settings,
        string message
    )
    {
        using var plain = Create(settings, binds: false);
        var refusal = await RefusalOfAsync(plain);
        Assert.Contains(message, refusal);
        Assert.DoesNotContain(Key, refusal);

        using var encrypted = Create(settings, binds: false, options => options.Keys.Add(Key));
        await encrypted.StartAsync(Deadline.Token);
        await encrypted.StopAsync(Deadline.Token);
        Assert.Contains(message, Assert.Single(Warnings));
        Assert.Contains(_log.Entries(Started), entry => entry.Message.Contains("encrypted"));
    }

    [Fact]
    public void An_empty_address_in_a_section_that_the_program_did_not_ask_for_is_not_used()
    {
        var options = new SwimOptions();
        SettingsBinder.Read(
            TestHost.Configuration(("Swim:Bind", "")).GetSection("Swim"),
            options,
            [],
            isChosen: false
        );
        Assert.Equal(new SwimOptions().Bind, options.Bind);
        Assert.Equal(SettingSeverity.Warning, Assert.Single(options.Report.Problems).Severity);
    }

    [Fact]
    public async Task A_valid_key_beside_a_mistyped_one_is_no_replacement()
    {
        using var host = Create($"Keys:0=typo|Keys:1={Key}", binds: true);
        Assert.Contains("Entry 1 of Keys is invalid", await RefusalOfAsync(host));
    }

    [Theory]
    [InlineData("Seeds=PORT")]
    [InlineData("Seeds=tcp://127.0.0.1:PORT")]
    [InlineData("Seeds:0:Port=PORT")]
    public async Task Seeds_in_a_format_of_the_program_need_its_code(string settings)
    {
        await using var cluster = new TestCluster();
        var seed = cluster.Start().LocalEndPoint;
        settings = settings.Replace("PORT", $"{seed.Port}");
        using var lost = Create(settings, binds: false);
        Assert.Contains("Seeds", await RefusalOfAsync(lost));

        using var host = Create(settings, binds: false, options => options.Seeds.Add($"{seed}"));
        await host.StartAsync(Deadline.Token);
        await host.Cluster.SeesAsync(1);
        await host.StopAsync(Deadline.Token);
        Assert.Contains("the program has set its own", Assert.Single(Warnings));
    }

    [Fact]
    public async Task ConfigureNode_may_replace_addresses_and_keys_that_are_in_a_format_of_the_program()
    {
        var loopback = new IPEndPoint(IPAddress.Loopback, 0);
        using var host = Create(
            "Bind=udp://here|Advertise=myhost|Keys=hex:00",
            binds: false,
            options =>
                options.ConfigureNode = node =>
                    node with
                    {
                        BindEndPoint = loopback,
                        AdvertiseEndPoint = loopback,
                        Keys = [SwimKey.Parse(Key)],
                    }
        );
        await host.StartAsync(Deadline.Token);
        await host.StopAsync(Deadline.Token);
        Assert.Equal(2, Warnings.Count);
    }

    [Fact]
    public async Task Values_that_may_be_slips_count_as_in_the_first_release()
    {
        using var host = Create(
            "DrainTime=00:30|Tags:0=web|Tags:1=zone=eu|CLUSTER_NAME=a|ClusterName=b|RecordingMaxBytes=0x100000",
            binds: true
        );
        await host.StartAsync(Deadline.Token);
        var options = host.Services.GetRequiredService<IOptions<SwimOptions>>().Value;
        Assert.Equal(TimeSpan.FromMinutes(30), options.DrainTime);
        Assert.Equal("[0, web] [zone, eu]", string.Join(' ', options.Tags));
        Assert.Equal("b", options.ClusterName);
        Assert.Equal(1 << 20, options.RecordingMaxBytes);
    }

    private List<string> Warnings => _log.Entries(DoubtfulSetting).ConvertAll(entry => entry.Message);

    private static async Task<string> RefusalOfAsync(TestHost host) =>
        (await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync(Deadline.Token))).Message;

    private TestHost Create(string settings, bool binds, Action<SwimOptions>? configure = null)
    {
        File.WriteAllText(_folder["keys"], Key);
        var values = $"{settings}|Bind=127.0.0.1:0"
            .Split('|')
            .Select(setting => setting.Split('=', 2))
            .DistinctBy(pair => pair[0])
            .Select(pair => ($"Swim:{pair[0]}", pair[1].Replace("FILE", _folder["keys"])));
        var configuration = TestHost.Configuration([.. values]);

        return TestHost.Create(services =>
        {
            services.AddSingleton(configuration).AddSingleton<ILoggerFactory>(_log);
            var swim = binds ? services.AddSwim().Bind(configuration.GetSection("Swim")) : services.AddSwim();
            swim.Configure(configure ?? (_ => { }));
        });
    }
}
