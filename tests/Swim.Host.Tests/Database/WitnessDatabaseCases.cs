using System.Data.Common;

namespace Swim.Host.Tests;

/// <summary>What holds for the witness in every kind of database. Each test has a table of its own.</summary>
public abstract class WitnessDatabaseCases : IAsyncDisposable
{
    private protected const string Cluster = "it's; --";

    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;

    private readonly List<WitnessDatabase> _tables = [];
    private readonly List<TestHost> _hosts = [];

    private protected string Table { get; } = $"witness_{Guid.NewGuid():N}";

    private protected abstract DbDataSource Source { get; }

    [Fact]
    public async Task R24_2_Of_many_members_that_ask_for_a_vote_at_once_exactly_one_gets_it()
    {
        var askers = Enumerable
            .Range(1, 6)
            .Select(number => (Table: Connect(), Member: MemberAt(number)))
            .ToList();
        await Task.WhenAll(
                askers.Select(one =>
                    one.Table.RegisterAsync(
                        Cluster,
                        new(one.Member, 0, 0, WitnessReservations.None),
                        100,
                        Now
                    )
                )
            )
            .Within("all register");

        for (long vote = 100; vote < 110; vote++)
        {
            var first = await AskAllAsync(vote);
            Assert.Single(first, isTaken => isTaken);
            Assert.Equal(first, await AskAllAsync(vote));
        }

        Assert.DoesNotContain(true, await AskAllAsync(100));

        Task<bool[]> AskAllAsync(long vote) =>
            Task.WhenAll(askers.Select(one => one.Table.ClaimVoteAsync(MemberAt(1), vote, one.Member)))
                .Within("all are answered");
    }

    [Fact]
    public async Task R24_1_A_row_is_renewed_only_forwards_and_only_with_its_present_vote()
    {
        var table = Connect();
        var own = new NodeIdentity(
            IPEndPoint.Parse("[2001:db8:1111:2222:3333:4444:5555:6666]:65535"),
            ulong.MaxValue
        );
        const long Vote = long.MaxValue / 2;
        Assert.Equal(
            Vote,
            await table
                .RegisterAsync(Cluster, new(own, 0, 0, WitnessReservations.None), Vote, Now)
                .Within("it registers")
        );
        Assert.True(await RenewAsync(2, Vote));
        Assert.False(await RenewAsync(1, Vote));

        Assert.True(await table.ClaimVoteAsync(own, Vote, own).Within("it asks"));
        Assert.False(await RenewAsync(3, Vote));
        Assert.Equal(
            Vote + 1,
            await table
                .RegisterAsync(Cluster, new(own, 0, 0, WitnessReservations.None), 1, Now)
                .Within("it registers again")
        );
        Assert.Equal(
            [new(own, 2, 7, WitnessReservations.None)],
            await table.ReadAsync(Cluster).Within("it reads")
        );
        Assert.Empty(await table.ReadAsync("another").Within("it reads"));

        Assert.True(await table.DeleteAsync(own).Within("it deletes"));
        Assert.False(await table.ClaimVoteAsync(own, Vote + 1, own).Within("it asks"));

        Task<bool> RenewAsync(long renewals, long vote) =>
            table
                .RenewAsync(new(own, renewals, 7, WitnessReservations.None), vote, Now.AddSeconds(renewals))
                .Within("it renews");
    }

    [Fact]
    public async Task R24_7_Reservations_change_with_a_renewal_and_outlast_a_vote_and_the_loss_of_their_row()
    {
        var table = Connect();
        var cluster = new string('n', 80);
        var own = MemberAt(1);
        var reservations = WitnessReservations.Of(ulong.MaxValue).With(WitnessReservations.Of(12345));
        await RegisterAgainAsync(WitnessReservations.None);
        Assert.True(await RenewAsync(1, vote: 1));
        Assert.True(await table.ClaimVoteAsync(own, 1, MemberAt(2)).Within("another asks"));
        Assert.True(await RenewAsync(2, vote: 2));
        Assert.True(await table.ClaimVoteAsync(own, 1, MemberAt(2)).Within("the winner asks again"));
        Assert.Equal([new(own, 2, 0, reservations)], await table.ReadAsync(cluster).Within("it reads"));

        Execute($"DELETE FROM {Table} WHERE member_id LIKE 'swim:marks/%'");
        Assert.Null(Assert.Single(await table.ReadAsync(cluster).Within("it reads")).Reservations);
        Assert.False(await RenewAsync(3, vote: 2));
        Assert.Equal(2, await RegisterAgainAsync(reservations));
        Assert.Equal(
            reservations,
            Assert.Single(await table.ReadAsync(cluster).Within("it reads")).Reservations
        );

        Task<long> RegisterAgainAsync(WitnessReservations first) =>
            table.RegisterAsync(cluster, new(own, 0, 0, first), 1, Now).Within("it registers");

        Task<bool> RenewAsync(long renewals, long vote) =>
            table
                .RenewAsync(new(own, renewals, 0, reservations), vote, Now.AddSeconds(renewals))
                .Within("it renews");
    }

    [Fact]
    public async Task A_new_member_deletes_the_rows_that_are_an_hour_old_in_the_table_of_the_manual()
    {
        var sql = RepositoryFiles.Read("docs", "witness.md").Split("```sql")[1].Split("```")[0];
        Execute(sql.Replace("swim_witness", Table));
        var table = Connect();

        foreach (var (number, minutes) in new[] { (1, 0), (2, 2), (3, 61) })
        {
            await table
                .RegisterAsync(
                    Cluster,
                    new(MemberAt(number), 0, 0, WitnessReservations.None),
                    1,
                    Now.AddMinutes(minutes)
                )
                .Within("it registers");
        }

        var rows = await table.ReadAsync(Cluster).Within("it reads");
        Assert.Equal([2ul, 3ul], rows.Select(row => row.Member.Generation).Order());
    }

    [Fact]
    public async Task Members_renew_their_rows_and_create_a_table_that_was_dropped_again()
    {
        var first = await StartAsync();
        var second = await StartAsync(first.Cluster);
        var witness = MemberWitness.Of(first.Cluster.GetContext());
        await UntilWatchedAsync();
        var vote = witness.Votes.Open;

        Execute($"DROP TABLE {Table}");
        await Deadline.UntilAsync(
            () => witness.Votes.Open is { } open && open != vote,
            () => "it has a new vote"
        );
        await UntilWatchedAsync();

        Task UntilWatchedAsync() =>
            Deadline.UntilAsync(
                () =>
                {
                    witness.Watch();
                    return witness.Rows.GetValueOrDefault(second.Cluster.Identity) is { IsRenewed: true };
                },
                () => "it sees the other renew its row"
            );
    }

    public virtual async ValueTask DisposeAsync()
    {
        _tables.ForEach(table => table.Dispose());

        foreach (var host in _hosts)
        {
            await host.DisposeAsync();
        }

        GC.SuppressFinalize(this);
    }

    private protected async Task<TestHost> StartAsync(
        ISwimCluster? seed = null,
        Action<ISwimBuilder>? add = null
    )
    {
        var host = TestHost.Create(add ?? (swim => swim.AddDatabaseWitness(_ => Source, Name)), seed);
        _hosts.Add(host);
        return await host.StartedAsync();
    }

    private protected void Name(SwimWitnessOptions options) => options.TableName = Table;

    private protected virtual void Execute(string sql)
    {
        using var connection = Source.OpenConnection();
        using var transaction = connection.BeginTransaction();
        using var command = Databases.Command(connection, sql, []);
        command.Transaction = transaction;
        command.ExecuteNonQuery();
        transaction.Commit();
    }

    /// <summary>The witness loses its connection, and the application then takes the only one of the pool.</summary>
    private protected async Task AssertRenewsBesideExhaustedPoolAsync(
        DbDataSource poolOfOne,
        string disconnect
    )
    {
        var table = Connect(poolOfOne);
        var renewals = 0;
        await RegisterAsync(table);
        Execute(disconnect);

        while (await Record.ExceptionAsync(RenewAsync) is null)
        {
            Deadline.Token.ThrowIfCancellationRequested();
        }

        await using (await poolOfOne.OpenConnectionAsync(Deadline.Token))
        {
            Assert.True(await RenewAsync());
        }

        // The witness returns to the pool, and so gives the connection back when it ends.
        Assert.True(await RenewAsync());
        table.Dispose();
        await using var returned = await poolOfOne.OpenConnectionAsync(Deadline.Token);

        Task<bool> RenewAsync() =>
            table
                .RenewAsync(new(MemberAt(1), ++renewals, 0, WitnessReservations.None), 1, Now)
                .Within("it renews");
    }

    private protected static Task<long> RegisterAsync(WitnessDatabase table) =>
        table
            .RegisterAsync(Cluster, new(MemberAt(1), 0, 0, WitnessReservations.None), 1, Now)
            .Within("it registers");

    private protected static NodeIdentity MemberAt(int number) =>
        new(new(IPAddress.Loopback, 7946), (ulong)number);

    private protected WitnessDatabase Connect(DbDataSource? source = null)
    {
        _tables.Add(new WitnessDatabase(source ?? Source, Table));
        return _tables[^1];
    }
}
