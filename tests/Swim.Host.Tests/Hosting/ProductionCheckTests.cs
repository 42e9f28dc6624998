using System.Reflection;
using System.Text.RegularExpressions;

namespace Swim.Host.Tests;

/// <summary>Each risk that does not prevent startup gets one warning and one hint, and a correct deployment gets none.</summary>
public sealed partial class ProductionCheckTests
{
    private const string Key = "Keys=Gx6yw8pgqsjtl7UrJA7h6EabiIDzxwng3GwoBGfeeno=";

    // It listens on loopback, so that no test opens a port to the network.
    private const string Deployed = "Bind=127.0.0.1:0|Advertise=192.0.2.1:7946";
    private const string Seeds = "Seeds=127.0.0.1:1";

    [Theory]
    [InlineData("Production", $"{Deployed}|{Seeds}|{Key}", "")]
    [InlineData("Production", $"{Deployed}|{Seeds}|{Key}|Encryption=Accepted", "plain-accepted")]
    [InlineData("Production", $"Bind=127.0.0.1:0|{Seeds}|{Key}|Encryption=Preferred", "plain-accepted")]
    [InlineData("Production", $"{Deployed}|{Seeds}|{Key}|Preset=Local", "local-preset")]
    [InlineData("Production", $"{Deployed}|{Seeds}|{Key}|Preset=Local|AcknowledgedChecks=local-preset", "")]
    [InlineData("Production", $"{Deployed}|AcknowledgedChecks=no-key,no-seeds", "")]
    [InlineData("Development", $"{Deployed}|{Seeds}|{Key}|Preset=Local", "")]
    public async Task A_mistake_is_logged_once_and_stays_as_a_hint(
        string environment,
        string settings,
        string ids
    )
    {
        await using var host = await ConfiguredHost.Create(environment, settings).StartedAsync();

        var hinted = host.Cluster.Hints.Where(hint => hint.Kind == SwimHintKind.CheckFailed);
        Assert.Equal(ids, string.Join(' ', hinted.Select(hint => hint.Text.Split(':')[0]).Order()));

        await host.StopAsync(Deadline.Token);
        var logged = host.Log.Of("Swim.Host.SwimNode").Where(entry => entry.Id.Id == 84);
        Assert.Equal(ids, string.Join(' ', logged.Select(entry => entry.Message.Split(':')[0])));
    }

    [Fact]
    public void The_manual_lists_every_check()
    {
        var ids = typeof(ProductionCheck)
            .GetProperties(BindingFlags.Public | BindingFlags.Static)
            .Where(property => property.PropertyType == typeof(ProductionCheck))
            .Select(property => ((ProductionCheck)property.GetValue(null)!).Id);
        var rows = RowOfCheck().Matches(RepositoryFiles.Section("docs/production-checks.md", "The checks"));

        Assert.Equal(ids.Order(), ProductionCheck.Ids.Order());
        Assert.Equal(ids.Order(), rows.Select(row => row.Groups[1].Value).Order());
    }

    [Fact]
    public async Task A_port_that_another_member_of_the_process_has_names_the_isolation_of_tests()
    {
        await using var first = await ConfiguredHost.Create("Development", "Bind=127.0.0.1:0").StartedAsync();
        await using var second = ConfiguredHost.Create("Development", $"Bind={first.Cluster.LocalEndPoint}");

        var refusal = await Assert.ThrowsAsync<SwimStartException>(() => second.StartAsync(Deadline.Token));

        Assert.Contains("IsolateSwim()", refusal.Message);
    }

    [GeneratedRegex(@"^\| `([a-z-]+)` \|", RegexOptions.Multiline)]
    private static partial Regex RowOfCheck();
}
