using System.Data.Common;

namespace Swim.Host.Tests;

/// <summary>What holds for seeds in every kind of database. Each test has a table of its own.</summary>
public abstract class DatabaseSeedCases : IAsyncDisposable
{
    private readonly List<TestHost> _hosts = [];

    private protected string Table { get; } = $"seeds_{Guid.NewGuid():N}";

    private protected abstract DbDataSource Source { get; }

    [Fact]
    public async Task Instances_that_start_together_create_the_table_and_form_one_cluster()
    {
        var hosts = Enumerable.Range(0, 5).Select(_ => Create()).ToList();
        var actedAlone = await Task.WhenAll(hosts.Select(host => Task.Run(() => ActsAloneAsync(host))));

        // The first instance may act alone, if a busy machine holds up all the others for long enough.
        Assert.InRange(actedAlone.Count(alone => alone), 0, 1);

        foreach (var host in hosts)
        {
            await host.Cluster.SeesAsync(4);
        }

        Assert.Equal(hosts.Select(AddressOf).Order(), Addresses());

        static async Task<bool> ActsAloneAsync(TestHost host)
        {
            await host.StartAsync(Deadline.Token);
            await host.Cluster.WaitWhileJoiningAsync(Deadline.Token).Within("it has joined");
            return host.Cluster.Members.Count == 0;
        }
    }

    [Fact]
    public async Task An_instance_removes_its_row_when_it_stops_and_while_it_has_left()
    {
        var (staying, going) = (await StartAsync(), await StartAsync());
        await UntilListedAsync(staying, going);
        await going.Cluster.LeaveAsync(Deadline.Token);
        await UntilListedAsync(staying);
        await going.Cluster.RejoinAsync(Deadline.Token);
        await UntilListedAsync(staying, going);

        await going.StopAsync(Deadline.Token);
        Assert.Equal([AddressOf(staying)], Addresses());
    }

    [Fact]
    public async Task Clusters_whose_names_differ_in_case_stay_apart()
    {
        var database = new SeedDatabase(Source, new() { TableName = Table });
        await database.RegisterAsync(new("shop", IPEndPoint.Parse("10.0.0.1:1"), "a"), Deadline.Token);
        await database.RegisterAsync(new("Shop", IPEndPoint.Parse("10.0.0.2:1"), "b"), Deadline.Token);

        Assert.Equal("b", Assert.Single(await database.ReadAsync(["Shop"], Deadline.Token)).Machine);
    }

    [Fact]
    public async Task A_member_is_listed_although_it_has_left_a_row_under_a_cluster_name_of_another_case()
    {
        var database = new SeedDatabase(Source, new() { TableName = Table });
        await database.RegisterAsync(new("shop", IPEndPoint.Parse("10.0.0.1:1"), "a"), Deadline.Token);
        await database.RegisterAsync(new("Shop", IPEndPoint.Parse("10.0.0.1:1"), "a"), Deadline.Token);

        Assert.Single(await database.ReadAsync(["Shop"], Deadline.Token));
    }

    [Fact]
    public async Task A_row_expires_by_the_clock_of_the_database_unless_it_is_renewed()
    {
        var own = new SeedRegistration("it's; --", IPEndPoint.Parse("[::1]:7946"), "a");
        var lasting = new SeedDatabase(
            Source,
            new() { TableName = Table, Lifetime = TimeSpan.FromMinutes(5) }
        );
        var brief = new SeedDatabase(
            Source,
            new() { TableName = Table, Lifetime = TimeSpan.FromMilliseconds(50) }
        );
        await brief.RegisterAsync(own, Deadline.Token);
        await Deadline.UntilAsync(() => Read().IsExpired, () => "the row expires");

        await lasting.RemoveExpiredAsync(own.Cluster, TimeSpan.FromHours(1), Deadline.Token);
        Assert.True(Read().IsExpired);

        await lasting.RegisterAsync(own, Deadline.Token);
        await lasting.RemoveExpiredAsync(own.Cluster, TimeSpan.Zero, Deadline.Token);
        Assert.Equal(new SeedRow("[::1]:7946", "a", IsExpired: false), Read());

        SeedRow Read() =>
            Assert.Single(lasting.ReadAsync([own.Cluster], Deadline.Token).GetAwaiter().GetResult());
    }

    [Fact]
    public async Task A_member_reads_a_bounded_number_of_rows_and_the_latest_first()
    {
        var database = new SeedDatabase(Source, new() { TableName = Table });
        await database.RegisterAsync(new("swim", new(IPAddress.Loopback, 1), "latest"), Deadline.Token);
        var old = Enumerable.Range(2, 50).Select(port => $"('swim', '127.0.0.1:{port}', 'old', {port})");
        Execute($"INSERT INTO {Table} VALUES {string.Join(", ", old)}");

        var rows = await database.ReadAsync(["swim"], Deadline.Token);
        Assert.Equal(SeedStatements.MaxRows, rows.Count);
        Assert.Equal("latest", rows[0].Machine);

        // The limit must not make a known instance seem gone.
        rows = await database.ReadAsync(["swim"], Deadline.Token, new IPEndPoint(IPAddress.Loopback, 2));
        Assert.Equal(["127.0.0.1:2", "127.0.0.1:1"], rows.Take(2).Select(row => row.Address));
    }

    [Fact]
    public async Task The_row_of_a_crashed_instance_is_deleted_and_does_not_keep_the_next_one_waiting()
    {
        using var crashed = new RawPeer();
        Execute(DocumentedTable());
        Execute($"INSERT INTO {Table} VALUES ('swim', '{crashed.EndPoint}', '{Environment.MachineName}', 1)");
        var options = new DatabaseSeedOptions();
        Quicken(options);
        var host = await StartAsync(add: swim =>
            swim.AddSeeds(_ => new DatabaseSeedProvider(
                Source,
                options,
                recoveryTime: TimeSpan.FromSeconds(0.5)
            ))
        );
        await host.Cluster.WaitWhileJoiningAsync(Deadline.Token).Within("it acts alone");
        await UntilListedAsync(host);
    }

    [Fact]
    public async Task Clusters_share_a_table_and_one_that_is_renamed_finds_its_former_name()
    {
        var log = new TestLog();
        var shop = await StartAsync(options => options.ClusterName = "shop");
        var stock = await StartAsync(options => options.ClusterName = "stock", log: log);
        await UntilListedAsync(shop, stock);
        var database = new SeedDatabase(Source, new() { TableName = Table });
        Assert.Single(await database.ReadAsync(["stock"], Deadline.Token));

        var before = await StartAsync(options => Rename(options, "old", "new"));
        var after = await StartAsync(options => Rename(options, "new", "old"));
        await before.Cluster.SeesAsync(1);
        await after.Cluster.SeesAsync(1);
        Assert.Empty(log.Entries(TestLog.AskingSeed));

        static void Rename(SwimOptions options, string name, string accepted)
        {
            options.ClusterName = name;
            options.AcceptedClusterNames.Add(accepted);
        }
    }

    public virtual async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);

        foreach (var host in _hosts)
        {
            await host.AbandonAsync();
        }
    }

    private protected static string AddressOf(TestHost host) => host.Cluster.Identity.EndPoint.ToString();

    /// <summary>A host that would wait for a day before it acts alone, and asks its seeds again only when the provider says so.</summary>
    private protected TestHost Create(
        Action<SwimOptions>? configure = null,
        DbDataSource? source = null,
        TestLog? log = null,
        Action<ISwimBuilder>? add = null
    )
    {
        var host = TestHost.Create(swim =>
        {
            swim.Services.AddSingleton<ILoggerFactory>(log ?? new TestLog());
            swim.Services.AddHealthChecks().AddSwim();
            swim.Configure(options =>
                (options.AloneAfter, options.SeedRefreshPeriod) = (TimeSpan.FromDays(1), null)
            );
            swim.Configure(configure ?? (_ => { }));
            (add ?? (_ => swim.AddDatabaseSeeds(_ => source ?? Source, Quicken)))(swim);
        });
        _hosts.Add(host);
        return host;
    }

    private protected async Task<TestHost> StartAsync(
        Action<SwimOptions>? configure = null,
        DbDataSource? source = null,
        TestLog? log = null,
        Action<ISwimBuilder>? add = null
    )
    {
        var host = Create(configure, source, log, add);
        await host.StartAsync(Deadline.Token).Within("the host starts");
        return host;
    }

    private protected void Quicken(DatabaseSeedOptions options)
    {
        options.TableName = Table;
        options.RenewPeriod = TimeSpan.FromMilliseconds(100);
    }

    /// <summary>Returns the manual's SQL statement that creates the table, for teams whose applications may not create tables.</summary>
    private protected string DocumentedTable() =>
        RepositoryFiles
            .Read("docs", "witness.md")
            .Split("```sql")
            .Single(block => block.StartsWith("\nCREATE TABLE swim_seeds", StringComparison.Ordinal))
            .Split("```")[0]
            .Replace("swim_seeds", Table);

    private protected void Execute(string sql)
    {
        using var connection = Source.OpenConnection();
        using var transaction = connection.BeginTransaction();
        using var command = Databases.Command(connection, sql, []);
        command.Transaction = transaction;
        command.ExecuteNonQuery();
        transaction.Commit();
    }

    private protected Task UntilListedAsync(params TestHost[] hosts) =>
        Deadline.UntilAsync(
            () => Addresses().SequenceEqual(hosts.Select(AddressOf).Order()),
            () => $"the table lists {hosts.Length}, and not {string.Join(", ", Addresses())}"
        );

    private List<string> Addresses()
    {
        try
        {
            using var connection = Source.OpenConnection();
            using var command = connection.CreateCommand();
            command.CommandText = $"SELECT address FROM {Table}";
            using var reader = command.ExecuteReader();
            return [.. reader.Cast<DbDataRecord>().Select(row => row.GetString(0)).Order()];
        }
        catch (DbException)
        {
            // No instance has created the table yet.
            return [];
        }
    }
}
