using System.Data.Common;
using Microsoft.Data.Sqlite;

namespace Swim.Host.Tests;

/// <summary>The witness in SQLite, and all that does not depend on the kind of the database.</summary>
[Trait("Tier", "Slow")]
public sealed class SqliteWitnessTests : WitnessDatabaseCases
{
    private readonly Folder _folder = new();

    private protected override DbDataSource Source =>
        SqliteFactory.Instance.CreateDataSource(ConnectionString);

    private string ConnectionString => $"Data Source={_folder["witness.db"]};Pooling=False";

    [Fact]
    public async Task The_page_shows_a_witness_that_works_one_that_fails_and_a_member_without_one()
    {
        var first = await StartAsync(add: swim =>
            swim.AddDatabaseWitness(Name).Services.AddSingleton(Source)
        );
        var missing = $"Data Source={_folder["missing"]}/witness.db;Pooling=False";
        var failing = await StartAsync(first.Cluster, swim =>
            swim.AddDatabaseWitness(SqliteFactory.Instance, missing)
        );
        await StartAsync(first.Cluster, _ => { });
        var page = first.Services.GetKeyedServices<IDashboardPage>("").Single(one => one.Name == "witness");
        await first.Cluster.SeesAsync(2);
        await Deadline.UntilAsync(
            () => failing.Cluster.Hints.Any(hint => hint.Kind == SwimHintKind.WitnessFails),
            () => "it gives a hint"
        );

        var content = await page.ReadAsync(
            new(first.Cluster.Snapshot, DateTimeOffset.UtcNow, [ReportOf(first), ReportOf(failing)]),
            Deadline.Token
        );
        Assert.Equal(
            ["failing", "none", "ok"],
            content!.Tables[0].Rows.Select(row => $"{row["status"]}").Order()
        );
        Assert.Contains("unable to open database file", Assert.Single(content.Troubles).Text);

        static PageReport ReportOf(TestHost host)
        {
            var own = host.Services.GetKeyedServices<IDashboardPage>("").Single(one => one.Name == "witness");
            var report = System.Text.Json.JsonSerializer.SerializeToElement(own.Report());
            return new(PageMember.Of(host.Cluster.Snapshot, host.Cluster.Identity), report);
        }
    }

    [Fact]
    public async Task A_mistake_in_the_call_says_what_to_write()
    {
        await AssertRefusedAsync("AddDatabaseWitness found no DbDataSource", swim =>
            swim.AddDatabaseWitness()
        );
        await AssertRefusedAsync("ConnectionStrings", swim =>
            swim.AddDatabaseWitness(SqliteFactory.Instance, " ")
        );
        await AssertRefusedAsync("as in swim_witness", swim =>
            swim.AddDatabaseWitness(options => options.TableName = "a; DROP TABLE b")
        );
        await AssertRefusedAsync("only one witness", swim => swim.AddDatabaseWitness().AddDatabaseWitness());

        async Task AssertRefusedAsync(string text, Action<ISwimBuilder> add) =>
            Assert.Contains(
                text,
                (await Assert.ThrowsAnyAsync<Exception>(() => StartAsync(add: add))).Message
            );
    }

    [Fact]
    public async Task An_isolated_test_host_uses_no_witness()
    {
        var host = await StartAsync(add: swim =>
            swim.AddDatabaseWitness(SqliteFactory.Instance, connectionString: null).Services.IsolateSwim()
        );

        Assert.False(MemberWitness.Of(host.Cluster.GetContext()).IsPresent);
    }

    [Fact]
    public async Task A_driver_that_counts_no_changed_rows_gives_an_error_that_names_the_cause()
    {
        var table = Connect(new SourceOf(ConnectionString, () =>
            {
                var connection = new UncountedConnection(ConnectionString);
                connection.Open();
                return connection;
            }));
        await RegisterAsync(table);

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() =>
            table.ClaimVoteAsync(MemberAt(1), 1, MemberAt(1)).Within("it asks")
        );

        Assert.Contains("SET NOCOUNT ON", error.Message);
    }

    [Fact]
    public async Task A_data_source_that_refuses_a_synchronous_open_is_opened_asynchronously()
    {
        var source = new SourceOf(ConnectionString, () => throw new NotSupportedException());

        Assert.Equal(1, await RegisterAsync(Connect(source)));
    }

    [Fact]
    public async Task A_data_source_that_gives_no_second_connection_is_passed_by_but_no_table_is_created_then()
    {
        var second = new TaskCompletionSource<DbConnection>();
        var opens = 0;
        var table = Connect(
            new SourceOf(ConnectionString, () => ++opens == 1 ? Source.OpenConnection() : second.Task.Result)
        );
        await RegisterAsync(table);
        Execute($"DROP TABLE {Table}");
        await Assert.ThrowsAnyAsync<DbException>(() => table.ReadAsync(Cluster).Within("it reads"));

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => RegisterAsync(table));
        Assert.Contains("pool of the data source is exhausted", error.Message);

        second.SetResult(await Source.OpenConnectionAsync(Deadline.Token));
        Assert.Equal(1, await RegisterAsync(table));
    }

    [Fact]
    public async Task A_first_login_that_is_slower_than_the_wait_for_the_pool_still_creates_the_table()
    {
        Assert.Equal(1, await RegisterAsync(Connect(new SourceOf(ConnectionString, OpenSlowly))));

        DbConnection OpenSlowly()
        {
            Deadline.Token.WaitHandle.WaitOne(TimeSpan.FromSeconds(1.2));
            return Source.OpenConnection();
        }
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _folder.Dispose();
    }

    /// <summary>A data source whose synchronous open is that of the test.</summary>
    private sealed class SourceOf(string connectionString, Func<DbConnection> open) : DbDataSource
    {
        public override string ConnectionString => connectionString;

        protected override DbConnection CreateDbConnection() => new SqliteConnection(connectionString);

        protected override DbConnection OpenDbConnection() => open();
    }

    private sealed class UncountedConnection(string connectionString) : SqliteConnection(connectionString)
    {
        protected override DbCommand CreateDbCommand() => new UncountedCommand { Connection = this };
    }

    private sealed class UncountedCommand : SqliteCommand
    {
        public override int ExecuteNonQuery()
        {
            base.ExecuteNonQuery();
            return -1;
        }
    }
}
