using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Npgsql;

namespace Swim.Partitioning.Tests.Jobs.LockRecipe;

/// <summary>The class that the guide on locks prints, against PostgreSQL. Each test has schemas of its own.</summary>
[Trait("Tier", "Long")]
public sealed class LockRecipeTests(LockRecipeTests.Server server) : IClassFixture<LockRecipeTests.Server>
{
    private readonly string _name = $"feed-{Guid.NewGuid()}";

    [Fact]
    public async Task A_context_on_the_transaction_of_a_write_saves_all_rows_or_none()
    {
        var database = await server.AddSchemaAsync();
        await using var held = await AcquireAsync(database);

        await held.WriteAsync(SaveAsync, Deadline.Token);
        await Assert.ThrowsAsync<IOException>(() => held.WriteAsync(SaveAndFailAsync, Deadline.Token));

        Assert.Equal(2L, await QueryAsync(database, "SELECT count(*) FROM \"Rows\""));

        static async Task SaveAsync(NpgsqlConnection connection, NpgsqlTransaction transaction)
        {
            await using var shop = new Shop(options => options.UseNpgsql(connection));
            await shop.Database.UseTransactionAsync(transaction, Deadline.Token);
            await shop.SaveTwoRowsAsync();
        }

        static async Task SaveAndFailAsync(NpgsqlConnection connection, NpgsqlTransaction transaction)
        {
            await SaveAsync(connection, transaction);
            throw new IOException();
        }
    }

    [Fact]
    public async Task A_context_of_the_application_commits_only_with_the_newest_token()
    {
        var database = await server.AddSchemaAsync();
        await using var shop = new Shop(options => options.UseNpgsql(database));
        var stale = await AcquireAsync(database);
        await SaveAsync(stale);
        await stale.DisposeAsync();
        await using var successor = await AcquireAsync(database);

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => SaveAsync(stale));
        await SaveAsync(successor);

        Assert.Contains("stale", refusal.Message);
        Assert.Equal(4L, await QueryAsync(database, "SELECT count(*) FROM \"Rows\""));

        async Task SaveAsync(DatabaseLock held)
        {
            await using var transaction = await shop.Database.BeginTransactionAsync(Deadline.Token);
            await held.FenceAsync(transaction.GetDbTransaction(), Deadline.Token);
            await shop.SaveTwoRowsAsync();
            await transaction.CommitAsync(Deadline.Token);
        }
    }

    [Fact]
    public async Task The_next_token_waits_for_a_fenced_transaction()
    {
        var database = await server.AddSchemaAsync();
        await using var shop = new Shop(options => options.UseNpgsql(database));
        await using var transaction = await shop.Database.BeginTransactionAsync(Deadline.Token);

        await using (var held = await AcquireAsync(database))
        {
            await held.FenceAsync(transaction.GetDbTransaction(), Deadline.Token);
        }

        var impatient = $"{database};Options=-c lock_timeout=1ms";
        var refusal = await Assert.ThrowsAsync<PostgresException>(() =>
            QueryAsync(impatient, "UPDATE fences SET token = token + 1")
        );
        Assert.Equal(PostgresErrorCodes.LockNotAvailable, refusal.SqlState);
    }

    [Fact]
    public async Task Two_schemas_have_separate_locks_and_separate_tokens()
    {
        var (ours, theirs) = (await server.AddSchemaAsync(), await server.AddSchemaAsync());
        await using var neighbour = await AcquireAsync(theirs);
        var stale = await AcquireAsync(ours);
        await stale.DisposeAsync();
        await using var held = await AcquireAsync(ours);

        // The neighbour's token equals the stale one, and this connection finds the neighbour's table first.
        await using var shop = new Shop(options => options.UseNpgsql(theirs));
        await using var transaction = await shop.Database.BeginTransactionAsync(Deadline.Token);
        await Assert.ThrowsAsync<InvalidOperationException>(() =>
            stale.FenceAsync(transaction.GetDbTransaction(), Deadline.Token)
        );
    }

    [Fact]
    public async Task Search_paths_that_lead_to_one_table_share_the_lock()
    {
        var database = await server.AddSchemaAsync();
        await using var held = await AcquireAsync(database);
        var longer = database.Replace("Search Path='", "Search Path='public,");
        await Assert.ThrowsAsync<InvalidOperationException>(() => AcquireAsync(longer));
    }

    private static async Task<object?> QueryAsync(string database, string sql)
    {
        await using var connection = new NpgsqlConnection(database);
        await connection.OpenAsync(Deadline.Token);
        await using var command = new NpgsqlCommand(sql, connection);
        return await command.ExecuteScalarAsync(Deadline.Token);
    }

    private Task<DatabaseLock> AcquireAsync(string database) =>
        DatabaseLock.AcquireAsync(_name, database, Deadline.Token);

    public sealed class Server : IAsyncDisposable
    {
        private PostgresServer? _server;

        /// <summary>Returns the connection string of a new schema with the tables. Its name needs quotes.</summary>
        public async Task<string> AddSchemaAsync()
        {
            Needs.Postgres();
            _server ??= await PostgresServer.StartAsync();
            var schema = $"\"Shop-{Guid.NewGuid():N}\"";
            var database = $"{_server.ConnectionString};Search Path='{schema}'";
            var tables = RepositoryFiles.Read("samples", "DatabaseLock", "schema.sql");
            await QueryAsync(
                database,
                $"CREATE SCHEMA {schema}; {tables} CREATE TABLE \"Rows\" (\"Id\" serial PRIMARY KEY)"
            );
            return database;
        }

        public ValueTask DisposeAsync() => _server?.DisposeAsync() ?? default;
    }

    private sealed class Row
    {
        public int Id { get; set; }
    }

    private sealed class Shop(Action<DbContextOptionsBuilder> configure) : DbContext
    {
        public DbSet<Row> Rows => Set<Row>();

        // For more than one row, EF Core begins a transaction unless it knows of one.
        public Task<int> SaveTwoRowsAsync()
        {
            Rows.AddRange(new Row(), new Row());
            return SaveChangesAsync(Deadline.Token);
        }

        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
            configure(optionsBuilder);
    }
}
