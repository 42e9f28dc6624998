using System.Net;

namespace Swim.Repository.Tests.ProductionGuide;

/// <summary>The guide's program and its one-off command with the settings of a deployment. <c>.ci/machines</c> adds real machines.</summary>
[Trait("Tier", "Long")]
public sealed class ProductionTests
{
    [Fact]
    public async Task Only_an_instance_or_a_command_that_has_joined_does_any_work()
    {
        Needs.Postgres();
        await using var postgres = await PostgresServer.StartAsync();
        var variables = GuideProcess.Production(postgres.ConnectionString);
        await using var instance = new GuideProcess(variables);

        // The application's own health check fails all the time, and must not make the instance unready.
        await instance.AwaitReadyAsync();
        using var dashboard = await instance.GetAsync("/swim/doctor");
        Assert.Equal(HttpStatusCode.Forbidden, dashboard.StatusCode);

        await using var command = new GuideProcess(variables, "import");
        await command.AwaitSuccessAsync();
        Assert.Contains("The work begins.", command.Output);

        await using var stray = new GuideProcess(
            [.. variables, ("Swim__ClusterName", "web-staging"), ("JoinSeconds", "1")],
            "import"
        );
        Assert.NotEqual(0, await stray.ExitAsync());
        Assert.Contains("did not join a cluster within JoinTimeout", stray.Output);
        Assert.DoesNotContain("The work begins.", stray.Output);

        await using var cancelled = new GuideProcess(
            [.. variables, ("Swim__ClusterName", "web-test")],
            "import"
        );
        await cancelled.LineAsync("listens on");
        await cancelled.SignalAsync("TERM");
        Assert.NotEqual(0, await cancelled.ExitAsync());
        Assert.DoesNotContain("The work begins.", cancelled.Output);

        await using var refused = new GuideProcess([
            .. variables,
            ("Swim__Keys", Host.SwimKey.Create().Reveal()),
        ]);
        using var request = await refused.GetAsync("/peers");
        using var ready = await refused.GetAsync("/ready");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, request.StatusCode);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, ready.StatusCode);
        Assert.Equal("Healthy", await refused.ReadAsync("/alive"));
    }
}
