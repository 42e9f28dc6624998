using System.Data.Common;
using Npgsql;
using Swim.Host.Tests.Seeds;

namespace Swim.Host.Tests.Witness;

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

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await Source.DisposeAsync();
    }

    private static Task UntilAsync(ISwimCluster cluster, bool works) =>
        Deadline.UntilAsync(
            () =>
                MemberWitness.Of(cluster.GetContext()).Seats.Open is not null == works
                && cluster.Hints.Any(hint => hint.Kind == SwimHintKind.WitnessFails) != works,
            () => works ? "the witness works" : "the witness fails"
        );
}
