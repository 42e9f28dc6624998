using Microsoft.AspNetCore.DataProtection;
using Npgsql;

namespace Swim.Repository.Tests.ProductionGuide;

/// <summary>With the guide's step for Kubernetes, protected data survives the stop of all pods, although no pod keeps a disk.</summary>
[Trait("Tier", "Long")]
public sealed class LoginKeysTests
{
    [Fact]
    public async Task New_and_imported_keys_survive_a_crash_of_all_pods()
    {
        await using var postgres = await StartDatabaseAsync();
        using var former = new Folder();
        var root = Directory.CreateDirectory(former["app"]).FullName + Path.DirectorySeparatorChar;
        var keys = Directory.CreateDirectory(former["keys"]);
        var before = DataProtectionProvider
            .Create(keys, builder => builder.SetApplicationName(root))
            .CreateProtector("orders")
            .Protect("before");
        (string, string)[] variables =
        [
            .. GuideProcess.Production(postgres.ConnectionString),
            GuideProgram.KeysInDatabase,
            ("ASPNETCORE_CONTENTROOT", root),
        ];

        await using var first = new GuideProcess([
            .. variables,
            ("ReadOnlyDataProtectionKeyDirectory", keys.FullName),
        ]);
        await first.AwaitReadyAsync();
        var after = await first.ReadAsync("/protect/after");
        await AwaitStoredKeysAsync(postgres, 2);
        Assert.DoesNotMatch("(warn|fail|crit): (Swim|Report)", first.Output);
        await first.KillAsync();

        await using var next = new GuideProcess(variables);
        await next.AwaitReadyAsync();
        Assert.Equal("before", await next.ReadAsync($"/unprotect/{before}"));
        Assert.Equal("after", await next.ReadAsync($"/unprotect/{after}"));
    }

    [Fact]
    public async Task A_rolling_update_that_adds_the_step_keeps_the_keys_of_the_running_pods()
    {
        await using var postgres = await StartDatabaseAsync();
        var variables = GuideProcess.Production(postgres.ConnectionString);
        await using var old = new GuideProcess(variables);
        await old.AwaitReadyAsync();
        var value = await old.ReadAsync("/protect/order");

        await using var updated = new GuideProcess([.. variables, GuideProgram.KeysInDatabase]);
        await updated.AwaitReadyAsync();
        Assert.Equal("order", await updated.ReadAsync($"/unprotect/{value}"));
        await old.StopAsync();
        await AwaitStoredKeysAsync(postgres, 1);
        await updated.StopAsync();

        await using var next = new GuideProcess([.. variables, GuideProgram.KeysInDatabase]);
        await next.AwaitReadyAsync();
        Assert.Equal("order", await next.ReadAsync($"/unprotect/{value}"));
    }

    private static async Task<PostgresServer> StartDatabaseAsync()
    {
        Needs.Postgres();
        var postgres = await PostgresServer.StartAsync();
        await QueryAsync(postgres, GuideProgram.Block("CREATE TABLE"));
        return postgres;
    }

    private static Task AwaitStoredKeysAsync(PostgresServer postgres, long count) =>
        Deadline.PollAsync(
            async () =>
                (long)(await QueryAsync(postgres, """SELECT count(*) FROM "DataProtectionKeys" """))!
                >= count,
            () => $"the table has {count} keys",
            TimeSpan.FromMilliseconds(100)
        );

    private static async Task<object?> QueryAsync(PostgresServer postgres, string sql)
    {
        await using var source = NpgsqlDataSource.Create(postgres.ConnectionString);
        await using var command = source.CreateCommand(sql);
        return await command.ExecuteScalarAsync(Deadline.Token);
    }
}
