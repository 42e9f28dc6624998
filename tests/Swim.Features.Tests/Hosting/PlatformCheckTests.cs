using Microsoft.Data.Sqlite;

namespace Swim.Features.Tests;

/// <summary>The check of leases that depends on the platform and on the witness.</summary>
public sealed class PlatformCheckTests
{
    private const int Advice = 62;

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
            // The member listens on loopback and has no seeds, so that it opens no port to the network and sends nothing.
            TestHost.OnLoopback(options);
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
