using Npgsql;

namespace Swim.Repository.Tests.ProductionGuide;

/// <summary>Teams copy the guide's program, so it must also work on a developer's machine and in tests.</summary>
[Trait("Tier", "Long")]
public sealed class DevelopmentTests
{
    [Fact]
    public async Task The_program_needs_no_database_and_runs_its_job()
    {
        await using var instance = new GuideProcess(GuideProcess.Development());

        await AssertWorksAloneAsync(instance);
        await instance.LineAsync("Writing the report");
        await instance.StopAsync();
    }

    [Fact]
    public async Task The_step_for_Kubernetes_needs_no_database_either()
    {
        await using var instance = new GuideProcess([
            .. GuideProcess.Development(),
            GuideProgram.KeysInDatabase,
        ]);

        await AssertWorksAloneAsync(instance);
    }

    [Fact]
    public async Task Two_developers_and_parallel_test_hosts_stay_apart_although_they_share_a_database()
    {
        Needs.Postgres();
        await using var postgres = await PostgresServer.StartAsync();
        var variables = GuideProcess.Development(postgres.ConnectionString);

        await using var first = new GuideProcess(variables);
        await AssertWorksAloneAsync(first);
        await using var second = new GuideProcess(variables);
        await AssertWorksAloneAsync(second);
        await AssertTestHostsPassAsync(variables);

        await using var source = NpgsqlDataSource.Create(postgres.ConnectionString);
        await using var tables = source.CreateCommand(
            "SELECT count(*) FROM pg_tables WHERE schemaname = 'public'"
        );
        Assert.Equal(0L, await tables.ExecuteScalarAsync(Deadline.Token));
    }

    [Fact]
    public async Task Parallel_test_hosts_pass_while_the_database_is_down()
    {
        // The folder has no socket of a server.
        using var folder = new Folder();

        await AssertTestHostsPassAsync(GuideProcess.Development($"Host={folder["."]}"));
    }

    [Fact]
    public async Task The_one_off_command_needs_no_database_and_no_other_instance()
    {
        await using var command = new GuideProcess(GuideProcess.Development(), "import");

        await command.AwaitSuccessAsync();
        Assert.Contains("The work begins.", command.Output);
    }

    private static async Task AssertWorksAloneAsync(GuideProcess instance)
    {
        await instance.LineAsync("The job Report (is next due|begins)");
        Assert.Equal("0", await instance.ReadAsync("/peers"));
        Assert.Equal("Healthy", await instance.ReadAsync("/ready"));
        Assert.Equal(
            "ann",
            await instance.ReadAsync($"/unprotect/{await instance.ReadAsync("/protect/ann")}")
        );
        Assert.DoesNotMatch("(warn|fail|crit): (Swim|Report)", instance.Output);
    }

    private static async Task AssertTestHostsPassAsync((string, string)[] variables)
    {
        await using var tests = new GuideProcess(variables, "test");

        await tests.AwaitSuccessAsync();
        Assert.Contains("The test hosts have 0 and 0 peers.", tests.Output);
    }
}
