using System.Data.Common;
using Npgsql;

namespace Swim.Host.Tests;

/// <summary>The witness in a real PostgreSQL server.</summary>
[Trait("Tier", "Long")]
public sealed class PostgresWitnessTests : WitnessDatabaseCases, IClassFixture<PostgresFixture>
{
    private readonly string _connectionString;

    public PostgresWitnessTests(PostgresFixture postgres)
    {
        Needs.Postgres();
        _connectionString = $"{postgres.Server!.ConnectionString};GSS Encryption Mode=Disable";
        Source = NpgsqlDataSource.Create(_connectionString);
    }

    private protected override DbDataSource Source { get; }

    [Fact]
    public async Task A_table_that_is_locked_gives_a_hint_until_the_lock_is_released()
    {
        var cluster = (await StartAsync()).Cluster;
        await UntilAsync(cluster, works: true);

        using (var connection = await Source.OpenConnectionAsync(Deadline.Token))
        {
            using var locking = connection.CreateCommand();
            locking.CommandText = $"BEGIN; LOCK TABLE {Table}";
            await locking.ExecuteNonQueryAsync(Deadline.Token);
            await UntilAsync(cluster, works: false);
            locking.CommandText = "COMMIT";
            await locking.ExecuteNonQueryAsync(Deadline.Token);
        }

        await UntilAsync(cluster, works: true);
    }

    [Fact]
    public async Task A_user_who_may_not_create_tables_is_told_so()
    {
        Execute($"CREATE ROLE {Table} LOGIN");
        Execute("REVOKE CREATE ON SCHEMA public FROM PUBLIC");
        var own = $"{_connectionString};Username={Table}";
        var host = await StartAsync(add: swim => swim.AddDatabaseWitness(NpgsqlFactory.Instance, own, Name));
        await UntilAsync(host.Cluster, works: false);

        Assert.Contains(host.Cluster.Hints, hint => hint.Text.Contains("permission denied"));
    }

    [Theory]
    [InlineData("none")]
    [InlineData("password")]
    [InlineData("token")]
    public async Task A_witness_connects_again_while_the_pool_is_exhausted(string login)
    {
        await using var source = await CreatePoolOfOneAsync(login);

        await AssertRenewsBesideExhaustedPoolAsync(
            source,
            $"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = '{Table}'"
        );
    }

    [Fact]
    public async Task A_witness_logs_in_with_a_token_provider_that_refuses_a_synchronous_call()
    {
        await using var source = await CreatePoolOfOneAsync("token");
        var host = await StartAsync(add: swim => swim.AddDatabaseWitness(_ => source, Name));

        await UntilAsync(host.Cluster, works: true);
    }

    [Fact]
    public async Task A_refused_connection_outside_the_pool_names_the_pool_and_the_refusal()
    {
        await using var source = await CreatePoolOfOneAsync("none");
        var table = Connect(source);
        await RegisterAsync(table);
        Execute($"SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE usename = '{Table}'");
        await Assert.ThrowsAnyAsync<DbException>(() => table.ReadAsync(Cluster).Within("it reads"));
        Execute($"ALTER ROLE {Table} CONNECTION LIMIT 1");

        await using (await source.OpenConnectionAsync(Deadline.Token))
        {
            var error = await Assert.ThrowsAsync<TimeoutException>(() => RegisterAsync(table));
            Assert.Contains("a data source of its own", error.Message);
            Assert.Contains("too many connections", error.Message);
        }

        Assert.Equal(1, await RegisterAsync(table));
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await Source.DisposeAsync();
    }

    /// <summary>Returns a data source of a new user, who logs in with a <c>password</c>, a <c>token</c> or <c>none</c>.</summary>
    private async Task<NpgsqlDataSource> CreatePoolOfOneAsync(string login)
    {
        Execute($"CREATE ROLE {Table} LOGIN PASSWORD 'secret'; GRANT CREATE ON SCHEMA public TO {Table}");
        var own = $"{_connectionString};Username={Table};Maximum Pool Size=1";
        var builder = new NpgsqlDataSourceBuilder(login == "password" ? $"{own};Password=secret" : own);

        if (login == "token")
        {
            builder.UsePasswordProvider(
                _ => throw new NotSupportedException(),
                async (_, _) =>
                {
                    await Task.Yield();
                    return "secret";
                }
            );
        }

        if (login != "none")
        {
            await DemandPasswordAsync($"{own};Pooling=false");
        }

        return builder.Build();
    }

    /// <summary>
    /// Makes the server demand a password, and waits until it does. The server trusts all users at first, and reloads its rules with a delay.
    /// </summary>
    private async Task DemandPasswordAsync(string withoutPassword)
    {
        await using var show = Source.CreateCommand("SHOW hba_file");
        var rules = (string)(await show.ExecuteScalarAsync(Deadline.Token))!;
        var earlier = await File.ReadAllTextAsync(rules, Deadline.Token);
        await File.WriteAllTextAsync(
            rules,
            $"host all {Table} 127.0.0.1/32 scram-sha-256\n{earlier}",
            Deadline.Token
        );
        Execute("SELECT pg_reload_conf()");
        await Deadline.UntilAsync(
            () =>
            {
                using var connection = new NpgsqlConnection(withoutPassword);
                return Record.Exception(connection.Open)?.Message.Contains("password") == true;
            },
            () => "the server demands a password"
        );
    }

    private static Task UntilAsync(ISwimCluster cluster, bool works) =>
        Deadline.UntilAsync(
            () =>
                MemberWitness.Of(cluster.GetContext()).Works == works
                && cluster.Hints.Any(hint => hint.Kind == SwimHintKind.WitnessFails) != works,
            () => works ? "the witness works" : "the witness fails"
        );
}
