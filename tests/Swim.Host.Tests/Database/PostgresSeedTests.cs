using System.Data.Common;
using Npgsql;

namespace Swim.Host.Tests;

/// <summary>One PostgreSQL server for the tests of a class.</summary>
public sealed class PostgresFixture : IAsyncLifetime
{
    public PostgresServer? Server { get; private set; }

    public async ValueTask InitializeAsync() =>
        Server = PostgresServer.IsInstalled ? await PostgresServer.StartAsync() : null;

    public ValueTask DisposeAsync() => Server?.DisposeAsync() ?? default;
}

/// <summary>Seeds in a real PostgreSQL server.</summary>
[Trait("Tier", "Long")]
public sealed class PostgresSeedTests : DatabaseSeedCases, IClassFixture<PostgresFixture>
{
    private readonly List<NpgsqlDataSource> _sources = [];
    private readonly string _connectionString;

    public PostgresSeedTests(PostgresFixture postgres)
    {
        Needs.Postgres();
        _connectionString = postgres.Server!.ConnectionString;
        Source = Connect("");
    }

    private protected override DbDataSource Source { get; }

    [Fact]
    public async Task Many_instances_create_the_table_at_the_same_moment_without_an_error()
    {
        for (var round = 0; round < 5; round++)
        {
            var database = new SeedDatabase(Source, new() { TableName = $"public.{Table}_{round}" });
            await Task.WhenAll(
                from port in Enumerable.Range(1, 8)
                select database.RegisterAsync(new("swim", new(IPAddress.Loopback, port), "a"), Deadline.Token)
            );
            Assert.Equal(8, (await database.ReadAsync(["swim"], Deadline.Token)).Count);
        }
    }

    [Fact]
    public async Task A_user_who_may_not_create_tables_is_told_so_and_joins_once_the_table_exists()
    {
        var log = new TestLog();
        Execute($"CREATE ROLE {Table} LOGIN");
        Execute("REVOKE CREATE ON SCHEMA public FROM PUBLIC");
        var first = await StartAsync(source: Connect($"Username={Table};Timezone=Etc/GMT+12"), log: log);
        var second = await StartAsync(source: Connect($"Username={Table};Timezone=Etc/GMT-12"));
        var failure = (await log.UntilAsync(TestLog.SeedsUnavailable, 1, "the failure is logged"))[0];
        Assert.Contains("permission denied", failure.Exception!.ToString());

        Execute(DocumentedTable());
        Execute($"GRANT SELECT, INSERT, UPDATE, DELETE ON {Table} TO {Table}");
        await first.Cluster.SeesAsync(1);
        await UntilListedAsync(first, second);
    }

    [Fact]
    public async Task Instances_that_start_while_the_server_is_unreachable_wait_and_then_form_one_cluster()
    {
        var log = new TestLog();
        var relayed = new IPEndPoint(IPAddress.Loopback, RedisServer.FreePort());
        await using var relay = new StreamRelay(relayed);
        var source = Connect($"Port={relayed.Port}");
        var (first, second) = (await StartAsync(source: source, log: log), await StartAsync(source: source));
        await log.UntilAsync(TestLog.SeedsUnavailable, 1, "it logs why it has no seeds");
        await Deadline.UntilAsync(
            () => first.Cluster.Hints.Any(hint => hint.Text.Contains($"the table {Table} in the database")),
            () => "a hint names the table"
        );
        Assert.True(first.Cluster.IsJoining);

        relay.PassOnTo(new(IPAddress.Loopback, new NpgsqlConnectionStringBuilder(_connectionString).Port));
        await second.Cluster.SeesAsync(1);
        Assert.Single(log.Entries(TestLog.SeedsUnavailable));
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _sources.ForEach(source => source.Dispose());
    }

    private NpgsqlDataSource Connect(string settings)
    {
        _sources.Add(NpgsqlDataSource.Create($"{_connectionString};GSS Encryption Mode=Disable;{settings}"));
        return _sources[^1];
    }
}
