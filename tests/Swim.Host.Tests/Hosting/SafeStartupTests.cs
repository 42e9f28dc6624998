using System.Text.RegularExpressions;
using static Swim.Host.Tests.Support.ConfiguredHost;

namespace Swim.Host.Tests;

/// <summary>R17.14: in Development, everything works on loopback without settings. Anywhere else, a service needs seeds and a key.</summary>
public sealed partial class SafeStartupTests
{
    private const string Local = "Bind=127.0.0.1:0";

    // It listens on loopback, so that no test opens a port to the network.
    private const string Deployed = $"{Local}|Advertise=192.0.2.1:7946";
    private const string Seeds = "Seeds=127.0.0.1:1";

    [Theory]
    [InlineData("Production", "", "no-settings no-key")]
    [InlineData("Staging", Local, "no-settings no-key")]
    [InlineData("Production", Deployed, "no-seeds no-key")]
    [InlineData("Production", $"{Local}|{Seeds}", "no-key")]
    [InlineData("Production", $"{Local}|{Seeds}|Keys=", "no-key")]
    [InlineData("Production", $"{Deployed}|Keys={KeyText}|Seeds=", "no-seeds")]
    [InlineData("Production", $"{Deployed}|AcknowledgedChecks=no-key,no-settings", "no-seeds")]
    [InlineData("Production", $"{Local}|AcknowledgedChecks=no-settings", "no-key")]
    [InlineData("Development", Deployed, "no-seeds no-key")]
    [InlineData("Development", $"{Deployed}|Keys={KeyText}", "no-seeds")]
    [InlineData("Production", "Bind=:7946|Seeds=127.0.0.1:7946", "no-seeds no-key")]
    [InlineData("Development", "Bind=:7946|Seeds=localhost,[::1]:7946", "no-seeds no-key")]
    [InlineData("Production", "Bind=:7946|Seeds=127.0.0.1:7946,127.0.0.1:7947", "no-seeds no-key")]
    [InlineData("Production", "Seeds=localhost", "no-settings no-key")]
    [InlineData("Production", "Seeds=127.0.0.1:7946,127.0.0.1:7947", "no-settings no-key")]
    [InlineData("Production", "Seeds=[::1],Shop.Localhost.", "no-settings no-key")]
    [InlineData("Production", "Bind=:7946|Seeds=localhost,web", "no-key")]
    [InlineData("Production", "Bind=127.0.0.1:7946|Seeds=localhost:7946,localhost:7947", "no-key")]
    [InlineData("Production", "Bind=127.0.0.1:7946|Seeds=127.0.0.1:7946", "no-key")]
    [InlineData("Development", $"Bind=:0|{Seeds}", "no-key")]
    [InlineData("Development", $"Bind=[::]:0|Advertise=127.0.0.1", "no-seeds no-key")]
    public async Task R17_14_A_service_that_lacks_seeds_or_a_key_does_not_start(
        string environment,
        string settings,
        string ids
    )
    {
        var other = new OtherService();
        var host = Create(environment, settings);
        host.Builder.Services.AddHostedService(_ => other);

        var refusal = await host.RefusalAsync();

        Assert.Equal(ids, string.Join(' ', IdOfProblem().Matches(refusal).Select(id => id.Groups[1])));
        Assert.False(other.HasStarted);
    }

    [Theory]
    [InlineData("Development", Local)]
    [InlineData("Development", $"{Deployed}|Keys={KeyText}|AcknowledgedChecks=no-seeds")]
    [InlineData("Production", $"{Deployed}|{Seeds}|Keys={KeyText}")]
    [InlineData("Production", $"{Deployed}|{Seeds}|Keys={KeyText}|Encryption=Accepted")]
    [InlineData("Production", $"{Deployed}|{Seeds}|AcknowledgedChecks=No-Key")]
    [InlineData("Production", $"{Local}|Keys={KeyText}|AcknowledgedChecks=no-seeds")]
    [InlineData("Production", $"{Local}|Keys={KeyText}|AcknowledgedChecks=no-settings")]
    public async Task A_safe_or_acknowledged_service_starts(string environment, string settings)
    {
        await using var host = await Create(environment, settings).StartedAsync();

        Assert.Equal(IPAddress.Loopback, host.Cluster.LocalEndPoint.Address);
    }

    [Fact]
    public async Task R17_14_The_error_about_seeds_on_loopback_has_the_setting_for_one_machine()
    {
        var refusal = await Create("Production", $"Seeds=localhost|Keys={KeyText}").RefusalAsync();

        Assert.Contains("no Seeds beyond loopback (localhost:7946)", refusal);
        Assert.Contains("keep the seeds and set Swim__Bind=127.0.0.1:7946.", refusal);
    }

    [Fact]
    public async Task A_service_has_at_most_500_seeds()
    {
        static string With(int count) =>
            $"{Local}|Seeds={string.Join(',', Enumerable.Range(1, count).Select(n => $"127.1.{n / 250}.{1 + (n % 250)}:1"))}";

        Assert.Contains(
            "at most 500 entries, but has 501",
            await Create("Development", With(501)).RefusalAsync()
        );
        Assert.Contains("but has 5000", await Create("Development", With(5000)).RefusalAsync());
        await using var host = await Create("Development", With(500)).StartedAsync();
    }

    [Fact]
    public async Task A_service_without_settings_runs_with_the_lines_of_its_error()
    {
        var refusal = await Create("Production").RefusalAsync();
        var lines = LineToWrite().Matches(refusal).Select(line => line.Groups[1].Value).ToList();
        Assert.Equal(["Bind=:7946", "Seeds=host-1:7946,host-2:7946", "Keys=KEY"], lines);
        Assert.Contains("Swim__Encryption=Accepted", refusal);

        // The test has other addresses, so that it opens no port to the network.
        var followed = string.Join('|', lines).Replace("KEY", KeyText);
        await using var host = await Create("Production", followed, $"{Local}|{Seeds}").StartedAsync();

        Assert.Single(host.Cluster.Keys.Uses);
    }

    [Theory]
    [InlineData("Production")]
    [InlineData("Testing")]
    public async Task The_error_names_the_file_of_its_environment_and_the_call_for_tests(string environment)
    {
        var refusal = await Create(environment).RefusalAsync();

        Assert.Contains($"into the section Swim of appsettings.{environment}.json.", refusal);
        Assert.Contains("Keep the key out of both files.", refusal);
        Assert.Contains("services.IsolateSwim()", refusal);
    }

    [Theory]
    [InlineData("Development", "", true, true)]
    [InlineData("Development", Seeds, true, false)]
    [InlineData("Development", "Bind=127.0.0.1:7946", false, false)]
    [InlineData("Development", "Advertise=192.0.2.1", false, false)]
    [InlineData("Production", "", false, false)]
    public void R22_5_Only_the_defaults_of_Development_take_any_free_port_and_expect_no_other_member(
        string environment,
        string settings,
        bool isPortOptional,
        bool isStandalone
    )
    {
        using var host = Create(environment, settings);
        var node = host.Services.GetMemberSettings("").Node;

        Assert.Equal(IPEndPoint.Parse("127.0.0.1:7946"), node.BindEndPoint);
        Assert.Equal((isPortOptional, isStandalone), (node.IsPortOptional, node.IsStandalone));
    }

    [Fact]
    public async Task Providers_count_as_seeds_and_keys_and_what_code_removes_does_not()
    {
        var withProviders = Create("Production", Local);
        withProviders
            .Builder.Services.AddSwim()
            .AddSeeds(_ => new StaticSeedProvider(SeedAddress.Parse("127.0.0.1:1")))
            .Configure(options =>
                options.ConfigureNode = node => node with { KeyProvider = new Vault(SwimKey.Create()) }
            );
        var emptied = Create("Production", $"{Local}|{Seeds}|Keys={KeyText}");
        emptied.Builder.Services.AddSwim(options =>
            options.ConfigureNode = node => node with { Keys = [], Seeds = [] }
        );

        await using var started = await withProviders.StartedAsync();

        Assert.Equal(2, IdOfProblem().Count(await emptied.RefusalAsync()));
    }

    [Fact]
    public async Task A_node_that_others_can_reach_needs_a_key_before_it_binds_its_port()
    {
        await using var first = SwimNode.Start(TestCluster.Options);
        var reachable = TestCluster.Options with
        {
            AdvertiseEndPoint = IPEndPoint.Parse("192.0.2.1:7946"),
            AcknowledgedChecks = [],
        };

        // The port is taken, so a node that bound it first would fail with another message.
        var refused = Assert.Throws<SwimStartException>(() =>
            SwimNode.Start(reachable with { BindEndPoint = first.LocalEndPoint })
        );

        Assert.Contains("has no key", refused.Message);
        Assert.Contains("Encryption = SwimEncryption.Accepted", refused.Message);
        await using var acknowledged = SwimNode.Start(reachable with { AcknowledgedChecks = ["no-key"] });
        await using var keyed = SwimNode.Start(reachable with { Keys = [SwimKey.Create()] });
    }

    [Fact]
    public void A_provider_without_a_key_starts_no_node()
    {
        var refused = Assert.Throws<SwimStartException>(() =>
            SwimNode.Start(TestCluster.Options with { KeyProvider = new Vault() })
        );

        Assert.Contains("Vault has returned no key", refused.Message);
    }

    [GeneratedRegex(@"^- ([a-z-]+): ", RegexOptions.Multiline)]
    private static partial Regex IdOfProblem();

    [GeneratedRegex(@"^ +Swim__(\S+)", RegexOptions.Multiline)]
    private static partial Regex LineToWrite();

    private sealed class OtherService : IHostedService
    {
        public bool HasStarted { get; private set; }

        public Task StartAsync(CancellationToken cancellationToken)
        {
            HasStarted = true;
            return Task.CompletedTask;
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class Vault(params SwimKey[] stored) : ISwimKeyProvider
    {
        public event EventHandler? KeysChanged
        {
            add { }
            remove { }
        }

        public IReadOnlyList<SwimKey> GetKeys() => stored;

        public void SaveKeys(IReadOnlyList<SwimKey> keys) { }
    }
}
