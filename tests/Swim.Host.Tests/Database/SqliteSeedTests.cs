using System.Data.Common;
using Microsoft.Data.Sqlite;

namespace Swim.Host.Tests;

/// <summary>Seeds in SQLite, and all that does not depend on the kind of the database.</summary>
public sealed class SqliteSeedTests : DatabaseSeedCases
{
    private readonly Folder _folder = new();

    private protected override DbDataSource Source =>
        SqliteFactory.Instance.CreateDataSource(ConnectionString);

    private string ConnectionString => $"Data Source={_folder["seeds.db"]};Pooling=False";

    [Fact]
    public async Task The_data_source_comes_from_the_container_or_from_the_factory_of_a_driver()
    {
        var first = await StartAsync(add: swim =>
            swim.AddDatabaseSeeds(Quicken).Services.AddSingleton(Source)
        );
        var second = await StartAsync(add: swim =>
            swim.AddDatabaseSeeds(SqliteFactory.Instance, ConnectionString, Quicken)
        );
        await first.Cluster.SeesAsync(1);
        Assert.Null(second.Services.GetService<DbDataSource>());
    }

    [Fact]
    public async Task The_statements_do_not_run_in_the_context_of_the_code_that_starts_the_host()
    {
        var transaction = new AsyncLocal<string> { Value = "of the starter" };
        var seen = new TaskCompletionSource<string?>();
        var source = new Switchable(() =>
        {
            // The provider also makes a connection during the start, to learn the kind of the database.
            var connection = new SqliteConnection(ConnectionString);
            connection.StateChange += (_, _) => seen.TrySetResult(transaction.Value);
            return connection;
        });

        await StartAsync(add: swim =>
            swim.AddDatabaseSeeds(Quicken).Services.AddSingleton<DbDataSource>(source)
        );

        Assert.Null(await seen.Task.Within("a connection is opened"));
    }

    [Fact]
    public async Task A_missing_data_source_or_connection_string_stops_the_start_and_says_what_to_write()
    {
        var noSource = await Assert.ThrowsAsync<InvalidOperationException>(() =>
            StartAsync(add: swim => swim.AddDatabaseSeeds())
        );
        Assert.Contains("no DbDataSource", noSource.Message);
        var noString = await Assert.ThrowsAsync<InvalidOperationException>(() =>
            StartAsync(add: swim => swim.AddDatabaseSeeds(SqliteFactory.Instance, connectionString: null))
        );
        Assert.Contains("ConnectionStrings", noString.Message);
    }

    [Fact]
    public void A_connection_of_an_unknown_class_needs_the_kind()
    {
        var source = new Switchable(() => new WrappedConnection());
        Assert.Contains(
            "Set Kind",
            Assert.Throws<ArgumentException>(() => new SeedDatabase(source, new())).Message
        );
        _ = new SeedDatabase(source, new() { Kind = SeedDatabaseKind.Sqlite });
    }

    [Theory]
    [InlineData("")]
    [InlineData("seeds; DROP TABLE orders")]
    [InlineData("\"seeds\"")]
    [InlineData("a.b.c")]
    [InlineData("app.")]
    [InlineData("1seeds")]
    [InlineData("seeds\n")]
    [InlineData("säeds")]
    public void A_table_name_is_one_or_two_plain_identifiers(string name) =>
        Assert.StartsWith("TableName must be", Refusal(options => options.TableName = name));

    [Fact]
    public void A_row_outlasts_two_renewals()
    {
        Assert.StartsWith(
            "Lifetime must be",
            Refusal(options => options.Lifetime = TimeSpan.FromSeconds(19))
        );
        Assert.StartsWith("RenewPeriod must be", Refusal(options => options.RenewPeriod = TimeSpan.Zero));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task An_outage_is_logged_once_and_halves_that_formed_in_it_find_each_other()
    {
        var (source, log) = (new Switchable(Source.CreateConnection), new TestLog());
        var (first, second) = (await StartAsync(source: source, log: log), await StartAsync(source: source));
        await first.Cluster.SeesAsync(1);
        source.IsDown = true;
        await Deadline.UntilAsync(() => source.Refusals >= 6, () => "the members keep trying");

        var third = await StartAsync(source: source);
        var fourth = await StartAsync(options => options.Seeds.Add(AddressOf(third)), source);
        await fourth.Cluster.SeesAsync(1);
        await log.UntilAsync(TestLog.SeedsUnavailable, 1, "the outage is logged");
        Assert.Equal(HealthStatus.Healthy, (await first.HealthAsync()).Status);
        Assert.Single(second.Cluster.Members);

        source.IsDown = false;
        await first.Cluster.SeesAsync(3);
        var warning = Assert.Single(log.Entries(), entry => entry.Exception is not null);
        Assert.Contains(Table, warning.Exception!.Message);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Two_clusters_that_have_stopped_asking_their_seeds_merge_when_they_see_the_same_table()
    {
        var location = $"Data Source={_folder["replica.db"]};Pooling=False";
        var replica = new Switchable(() => new SqliteConnection(location));
        DbDataSource[] sources = [Source, Source, replica, replica];
        var hosts = await Task.WhenAll(sources.Select(source => StartAsync(source: source)));
        await Task.WhenAll(hosts.Select(host => host.Cluster.SeesAsync(1)));
        var openings = replica.Openings;
        await Deadline.UntilAsync(() => replica.Openings > openings + 20, () => "all have read again");

        location = ConnectionString;
        await Task.WhenAll(hosts.Select(host => host.Cluster.SeesAsync(3)));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task An_instance_that_finds_only_expired_rows_keeps_reading_and_does_not_act_alone()
    {
        Execute(DocumentedTable());
        Execute($"INSERT INTO {Table} VALUES ('swim', 'unusable', 'a', 1)");
        var source = new Switchable(Source.CreateConnection);
        var first = await StartAsync(add: swim => swim.AddDatabaseSeeds(_ => source, Slow));
        await Deadline.UntilAsync(() => source.Openings >= 10, () => "it has read five times");
        Assert.True(first.Cluster.IsJoining);

        await StartAsync();
        await first.Cluster.SeesAsync(1);

        void Slow(DatabaseSeedOptions options)
        {
            options.TableName = Table;
            options.RenewPeriod = TimeSpan.FromMinutes(1);
            options.Lifetime = TimeSpan.FromMinutes(2);
        }
    }

    [Fact]
    public async Task Instances_that_start_after_an_outage_wait_for_the_running_one_and_keep_its_row()
    {
        Execute(DocumentedTable());
        Execute($"INSERT INTO {Table} VALUES ('swim', '127.0.0.1:1', '{Environment.MachineName}', 1)");
        var source = new Switchable(Source.CreateConnection);
        var first = await StartProviderAsync(source);
        Assert.Contains("to renew their rows", (await FailureOfAsync(first)).Message);
        var second = await StartProviderAsync(source);
        Assert.Contains("to renew their rows", (await FailureOfAsync(second)).Message);

        // Another valid row ends the wait, but the expired row remains for the instances that start later.
        Execute(
            $"INSERT INTO {Table} VALUES ('swim', '127.0.0.1:2', '{Environment.MachineName}', {long.MaxValue / 2})"
        );
        await Deadline.UntilAsync(() => HasList(first) && HasList(second), () => "both have seeds");
        var openings = source.Openings;
        await Deadline.UntilAsync(() => source.Openings > openings + 8, () => "another round has ended");
        var rows = await new SeedDatabase(Source, new() { TableName = Table }).ReadAsync(
            ["swim"],
            Deadline.Token
        );
        Assert.Contains(rows, row => row.Address == "127.0.0.1:1");
    }

    [Fact]
    public async Task The_wait_for_renewals_is_no_warning()
    {
        Execute(DocumentedTable());
        Execute($"INSERT INTO {Table} VALUES ('swim', '127.0.0.1:1', '{Environment.MachineName}', 1)");
        var log = new TestLog();
        var host = await StartAsync(log: log);

        await host.Cluster.WaitWhileJoiningAsync(Deadline.Token).Within("it begins a cluster");

        await log.UntilAsync(TestLog.AwaitsRenewals, 1, "the wait is logged");
        Assert.Empty(log.Entries(TestLog.SeedsUnavailable).Concat(log.Entries(TestLog.Hint)));
    }

    [Fact]
    public async Task A_table_that_changes_the_cluster_name_is_a_failure_of_the_provider()
    {
        Execute(DocumentedTable());
        Execute(
            $"CREATE TRIGGER code_page AFTER INSERT ON {Table} BEGIN UPDATE OR REPLACE {Table} SET cluster_name = '????'; END"
        );

        var failure = await FailureOfAsync(await StartProviderAsync(Source));

        Assert.Contains("character set", failure.InnerException!.Message);
    }

    [Fact]
    public async Task An_old_list_is_not_provided_while_the_driver_hangs()
    {
        using var release = new ManualResetEventSlim();
        var (source, clock) = (
            new Switchable(Source.CreateConnection) { Gate = release },
            new JumpingClock()
        );
        Execute(DocumentedTable());
        Execute(
            $"INSERT INTO {Table} VALUES ('swim', '127.0.0.1:2', '{Environment.MachineName}', {long.MaxValue / 2})"
        );
        var provider = await StartProviderAsync(source, clock);
        await provider.GetSeedsAsync(Deadline.Token);
        source.IsDown = true;
        await Deadline.UntilAsync(() => source.Refusals > 0, () => "the driver hangs");

        clock.Jump = TimeSpan.FromMinutes(1);

        Assert.Contains("recently", (await FailureOfAsync(provider)).Message);
        release.Set();
    }

    [Fact]
    public async Task A_database_that_hangs_holds_up_neither_the_start_nor_the_stop()
    {
        using var release = new ManualResetEventSlim();
        var source = new Switchable(Source.CreateConnection) { Gate = release, IsDown = true };
        var host = await StartAsync(options => options.LeaveTimeout = TimeSpan.FromMilliseconds(100), source);
        await Deadline.UntilAsync(() => source.Refusals > 0, () => "the member connects");
        await host.StopAsync(Deadline.Token).Within("the host stops");
        release.Set();
    }

    [Fact]
    public async Task Instances_whose_clocks_differ_by_more_than_the_lifetime_find_each_other()
    {
        var first = await StartAsync();
        await UntilListedAsync(first);
        var ahead = await StartAsync(add: swim =>
            swim.AddDatabaseSeeds(_ => Source, Quicken).Services.AddSingleton<TimeProvider>(new ClockAhead())
        );
        await ahead.Cluster.SeesAsync(1);
        await UntilListedAsync(first, ahead);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task An_instance_on_loopback_runs_no_job_if_one_on_another_machine_was_there_first()
    {
        await UntilListedAsync(await StartAsync());
        var options = new DatabaseSeedOptions { TableName = Table };
        var later = await StartAsync(add: swim =>
            swim.AddSeeds(_ => new DatabaseSeedProvider(Source, options) { Machine = "elsewhere" })
        );
        await Deadline.UntilAsync(
            () => later.Cluster.Hints.Any(hint => hint.Text.Contains("Set Bind to :7946")),
            () => "it has a hint"
        );
        Assert.NotNull(((SwimService)later.Cluster).Context.View.Permit.Misconfiguration);
        Assert.Empty(later.Cluster.Members);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_member_that_changes_its_address_replaces_its_row()
    {
        Needs.Addresses("127.0.0.2", "127.0.0.3");
        var own = new OwnAddress(IPAddress.Parse("127.0.0.2"), "lo");
        var host = await StartAsync(options =>
        {
            (options.Bind, options.Advertise) = ("0.0.0.0:0", "127.0.0.0/8");
            options.ConfigureNode = node => node with { ListAddresses = _ => [own] };
        });
        await UntilListedAsync(host);
        own = own with { Address = IPAddress.Parse("127.0.0.3") };
        await Deadline.UntilAsync(() => AddressOf(host).StartsWith("127.0.0.3:"), () => "the member moves");
        await UntilListedAsync(host);
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _folder.Dispose();
    }

    private static string Refusal(Action<DatabaseSeedOptions> configure) =>
        Assert
            .Throws<ArgumentException>(() => new ServiceCollection().AddSwim().AddDatabaseSeeds(configure))
            .Message;

    private static Task<InvalidOperationException> FailureOfAsync(DatabaseSeedProvider provider) =>
        Assert.ThrowsAsync<InvalidOperationException>(() => provider.GetSeedsAsync(Deadline.Token).AsTask());

    private static bool HasList(DatabaseSeedProvider provider) =>
        provider.GetSeedsAsync(Deadline.Token).AsTask().IsCompletedSuccessfully;

    /// <summary>Starts a host whose provider would wait a day for the renewals after an outage.</summary>
    private async Task<DatabaseSeedProvider> StartProviderAsync(
        DbDataSource source,
        TimeProvider? clock = null
    )
    {
        var options = new DatabaseSeedOptions();
        Quicken(options);
        DatabaseSeedProvider? provider = null;
        await StartAsync(add: swim =>
            swim.AddSeeds(_ => provider = new(source, options, recoveryTime: TimeSpan.FromDays(1)))
                .Services.AddSingleton(clock ?? TimeProvider.System)
        );
        return provider!;
    }

    private sealed class JumpingClock : TimeProvider
    {
        public TimeSpan Jump { get; set; }

        public override long GetTimestamp() =>
            base.GetTimestamp() + (long)(Jump.TotalSeconds * TimestampFrequency);
    }

    private sealed class WrappedConnection : SqliteConnection;

    private sealed class ClockAhead : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddMinutes(10);
    }

    /// <summary>A data source that a test can take down.</summary>
    private sealed class Switchable(Func<DbConnection> create) : DbDataSource
    {
        private int _refusals;
        private int _openings;

        public bool IsDown { get; set; }

        /// <summary>A refused open blocks until this event is set, as with a database driver that ignores its cancellation token.</summary>
        public ManualResetEventSlim? Gate { get; init; }

        public int Refusals => _refusals;

        public int Openings => _openings;

        public override string ConnectionString => "";

        protected override DbConnection CreateDbConnection() => create();

        protected override ValueTask<DbConnection> OpenDbConnectionAsync(
            CancellationToken cancellationToken = default
        )
        {
            if (!IsDown)
            {
                Interlocked.Increment(ref _openings);
                return base.OpenDbConnectionAsync(cancellationToken);
            }

            var count = Interlocked.Increment(ref _refusals);
            Gate?.Wait(Deadline.Longest, CancellationToken.None);
            throw new IOException($"Attempt {count} has failed.");
        }
    }
}
