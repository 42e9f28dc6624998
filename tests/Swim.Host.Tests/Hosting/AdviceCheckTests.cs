using Microsoft.Data.Sqlite;

namespace Swim.Host.Tests.Hosting;

/// <summary>A check that is only advice is logged, and gives no hint, so that a deployment that has passed before still does.</summary>
public sealed class AdviceCheckTests
{
    private const int Advice = 62;

    [Theory]
    [InlineData("", true)]
    [InlineData("name", false)]
    [InlineData("key", false)]
    [InlineData("no seeds", false)]
    [InlineData("loopback", false)]
    [InlineData("Development", false)]
    [InlineData("acknowledged", false)]
    public void The_default_name_without_a_key_is_logged_for_a_deployed_member(
        string difference,
        bool isLogged
    )
    {
        var (log, hinted) = (new TestLog(), new List<string>());
        var board = new CheckBoard(log, (id, text) => hinted.AddRange(text is null ? [] : [id]))
        {
            IsDevelopment = difference == "Development",
        };
        var local = IPEndPoint.Parse(difference == "loopback" ? "127.0.0.1:7946" : "192.0.2.1:7946");
        var options = new SwimNodeOptions
        {
            BindEndPoint = local,
            Seeds = difference == "no seeds" ? [] : [SeedAddress.Parse("192.0.2.2:7946")],
            ClusterName = difference == "name" ? "staging" : SwimNodeOptions.DefaultClusterName,
            Keys = difference == "key" ? [new VirtualCluster().DrawKey()] : [],
        };

        MemberChecks.Run(options, local, board);
        board.Open(difference == "acknowledged" ? ["default-name"] : []);
        board.GiveHints();

        Assert.Equal(isLogged ? ["default-name"] : [], log.Entries(Advice).Select(one => IdOf(one.Message)));
        Assert.DoesNotContain("default-name", log.Entries(84).Select(one => IdOf(one.Message)));
        Assert.DoesNotContain("default-name", hinted);
        Assert.Equal(isLogged ? ["default-name"] : [], board.ReadAdvice().Select(one => one.Id));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("Linux", false)]
    [InlineData("witness", false)]
    [InlineData("loopback", false)]
    [InlineData("Development", false)]
    public async Task Leases_on_Windows_without_a_witness_are_logged_for_a_deployed_member(
        string difference,
        bool isLogged
    )
    {
        await using var host = new TestHost();
        host.Builder.Environment.EnvironmentName = difference == "Development" ? difference : "Production";
        var swim = host.Builder.Services.AddSwim(options =>
        {
            // It listens on loopback and has no seeds, so that it opens no port to the network and sends nothing.
            options.Bind = "127.0.0.1:0";
            options.Advertise = difference == "loopback" ? null : "192.0.2.1:7946";
        });

        if (difference == "witness")
        {
            swim.AddDatabaseWitness(SqliteFactory.Instance, "Data Source=:memory:");
        }

        await host.StartedAsync();
        LeaseChecks.CheckPlatform(host.Cluster.GetContext(), isWindows: difference != "Linux");
        var hints = host.Cluster.Hints;
        await host.StopAsync(Deadline.Token);

        var logged = host.Log.Of("Swim.Host.SwimNode", Advice);
        Assert.Equal(isLogged ? ["hidden-crashes"] : [], logged.Select(one => IdOf(one.Message)));
        Assert.DoesNotContain("hidden-crashes", hints.Select(hint => IdOf(hint.Text)));
    }

    private static string IdOf(string finding) => finding.Split(':')[0];
}
