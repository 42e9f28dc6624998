using System.Data.Common;
using Microsoft.Data.SqlClient;

namespace Swim.Host.Tests;

/// <summary>A new database for the tests of a class, in the SQL Server that an environment variable names.</summary>
public sealed class SqlServerFixture : IAsyncLifetime
{
    private static readonly string? Server = Environment.GetEnvironmentVariable("SWIM_SQL_SERVER");

    private readonly string _database = $"swim_{Guid.NewGuid():N}";
    private bool _isCreated;

    /// <summary>Skips the test if there is no server.</summary>
    public string RequireConnectionString()
    {
        Assert.SkipUnless(
            _isCreated,
            "The test needs a SQL Server. Set SWIM_SQL_SERVER to its connection string, and run .ci/sql-server."
        );
        return new SqlConnectionStringBuilder(Server) { InitialCatalog = _database }.ConnectionString;
    }

    public async ValueTask InitializeAsync()
    {
        if (!string.IsNullOrEmpty(Server))
        {
            await ExecuteAsync($"CREATE DATABASE {_database}");
            _isCreated = true;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_isCreated)
        {
            // The pools still have connections to the database.
            await ExecuteAsync(
                $"ALTER DATABASE {_database} SET SINGLE_USER WITH ROLLBACK IMMEDIATE; DROP DATABASE {_database}"
            );
        }
    }

    private static async Task ExecuteAsync(string sql)
    {
        await using var source = SqlClientFactory.Instance.CreateDataSource(Server!);
        await using var command = source.CreateCommand(sql);
        await command.ExecuteNonQueryAsync(Deadline.TokenFor(Deadline.Longest));
    }
}

/// <summary>The witness in a real SQL Server.</summary>
[Trait("Tier", "Long")]
public sealed class SqlServerWitnessTests : WitnessDatabaseCases, IClassFixture<SqlServerFixture>
{
    private readonly string _connectionString;

    public SqlServerWitnessTests(SqlServerFixture sqlServer)
    {
        _connectionString = sqlServer.RequireConnectionString();
        Source = SqlClientFactory.Instance.CreateDataSource(_connectionString);
    }

    private protected override DbDataSource Source { get; }

    [Fact]
    public async Task A_witness_connects_again_while_the_pool_is_exhausted()
    {
        // By default, the driver would restore the connection itself.
        await using var source = SqlClientFactory.Instance.CreateDataSource(
            $"{_connectionString};Application Name={Table};Max Pool Size=1;Connect Retry Count=0"
        );

        await AssertRenewsBesideExhaustedPoolAsync(
            source,
            $"""
            DECLARE @kill VARCHAR(20) = (SELECT CONCAT('KILL ', session_id) FROM sys.dm_exec_sessions WHERE program_name = '{Table}');
            EXEC (@kill)
            """
        );
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await Source.DisposeAsync();
    }

    /// <summary>Runs a statement outside a transaction, because SQL Server refuses <c>KILL</c> within one.</summary>
    private protected override void Execute(string sql)
    {
        using var command = Source.CreateCommand(sql);
        command.ExecuteNonQuery();
    }
}
