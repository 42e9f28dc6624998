using System.Reflection;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;

namespace Swim.Host.Tests.Hosting;

/// <summary>Each mistake of a deployment gets one warning and one hint, and a correct deployment gets none.</summary>
public sealed partial class ProductionCheckTests
{
    private const string Key = "Keys=Gx6yw8pgqsjtl7UrJA7h6EabiIDzxwng3GwoBGfeeno=";

    // It listens on loopback, so that no test opens a port to the network.
    private const string Deployed = "Bind=127.0.0.1:0|Advertise=192.0.2.1:7946";
    private const string Seeds = "Seeds=127.0.0.1:1";

    [Theory]
    [InlineData("Production", $"{Deployed}|{Seeds}|{Key}", "")]
    [InlineData("Production", $"{Deployed}|{Seeds}", "no-key")]
    [InlineData("Production", $"{Deployed}|{Key}", "no-seeds")]
    [InlineData("Production", $"{Deployed}|{Seeds}|{Key}|Encryption=Accepted", "plain-accepted")]
    [InlineData("Production", $"{Deployed}|{Seeds}|{Key}|Preset=Local", "local-preset")]
    [InlineData("Production", Deployed, "no-key no-seeds")]
    [InlineData("Production", $"{Deployed}|AcknowledgedChecks=no-key", "no-seeds")]
    [InlineData("Production", "Bind=127.0.0.1:0", "")]
    [InlineData("Development", $"{Deployed}|Preset=Local", "no-key")]
    public async Task A_mistake_is_logged_once_and_stays_as_a_hint(
        string environment,
        string settings,
        string ids
    )
    {
        await using var host = await Create(environment, settings).StartedAsync();

        var hinted = host.Cluster.Hints.Where(hint => hint.Kind == SwimHintKind.CheckFailed);
        Assert.Equal(ids, string.Join(' ', hinted.Select(hint => hint.Text.Split(':')[0]).Order()));

        await host.StopAsync(Deadline.Token);
        var logged = host.Log.Of("Swim.Host.SwimNode").Where(entry => entry.Id.Id == 84);
        Assert.Equal(ids, string.Join(' ', logged.Select(entry => entry.Message.Split(':')[0])));
    }

    [Theory]
    [InlineData(false, "no-settings")]
    [InlineData(true, "")]
    public void An_instance_without_any_setting_is_a_mistake_outside_Development(
        bool isDevelopment,
        string ids
    )
    {
        List<string> hinted = [];
        var board = new CheckBoard(new TestLog(), (id, text) => hinted.AddRange(text is null ? [] : [id]))
        {
            IsDevelopment = isDevelopment,
        };
        var local = new IPEndPoint(IPAddress.Loopback, 7946);

        MemberChecks.Run(new() { BindEndPoint = local, HasDefaultBind = true }, local, board);
        board.GiveHints();

        Assert.Equal(ids, string.Join(' ', hinted));
    }

    [Theory]
    [InlineData("no-kee", "Did you mean no-key?")]
    [InlineData("tcp-blocked", "The checks are no-settings, ")]
    public async Task An_acknowledgement_that_names_no_check_is_a_doubtful_setting(string id, string advice)
    {
        var settings = $"Bind=127.0.0.1:0|AcknowledgedChecks=No-Seeds,{id}";
        await using var host = await Create("Production", settings).StartedAsync();

        var hint = Assert.Single(host.Cluster.Hints, hint => hint.Kind == SwimHintKind.CheckFailed);
        Assert.StartsWith("doubtful-setting: AcknowledgedChecks has", hint.Text);
        Assert.Contains(advice, hint.Text);
        Assert.DoesNotContain("No-Seeds", hint.Text);
    }

    [Fact]
    public void The_manual_lists_every_check()
    {
        var ids = typeof(ProductionCheck)
            .GetProperties(BindingFlags.Public | BindingFlags.Static)
            .Where(property => property.PropertyType == typeof(ProductionCheck))
            .Select(property => ((ProductionCheck)property.GetValue(null)!).Id);
        var rows = RowOfCheck()
            .Matches(RepositoryFiles.Section("docs/production.md", "The production checks"));

        Assert.Equal(ids.Order(), ProductionCheck.Ids.Order());
        Assert.Equal(ids.Order(), rows.Select(row => row.Groups[1].Value).Order());
    }

    [Fact]
    public async Task A_port_that_another_member_of_the_process_has_names_the_isolation_of_tests()
    {
        await using var first = await Create("Development", "Bind=127.0.0.1:0").StartedAsync();
        await using var second = Create("Development", $"Bind={first.Cluster.LocalEndPoint}");

        var refusal = await Assert.ThrowsAsync<SwimStartException>(() => second.StartAsync(Deadline.Token));

        Assert.Contains("IsolateSwim()", refusal.Message);
    }

    private static TestHost Create(string environment, string settings)
    {
        var host = new TestHost();
        var values = settings.Split('|').Select(setting => setting.Split('=', 2));
        host.Builder.Environment.EnvironmentName = environment;
        host.Builder.Configuration.AddInMemoryCollection(
            values.ToDictionary(pair => $"Swim:{pair[0]}", string? (pair) => pair[1])
        );
        host.Builder.Services.AddSwim();
        return host;
    }

    [GeneratedRegex(@"^\| `([a-z-]+)` \|", RegexOptions.Multiline)]
    private static partial Regex RowOfCheck();
}
