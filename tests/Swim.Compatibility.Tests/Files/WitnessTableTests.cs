using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Partitioning;

namespace Swim.Compatibility.Tests.Files;

/// <summary>The table of the witness, in which two members of a release renewed their rows. One of them had made three removals.</summary>
public sealed class WitnessTableTests : IDisposable
{
    private const string Table = "swim_witness";

    private static readonly NodeIdentity Asker = new(new IPEndPoint(IPAddress.Loopback, 7946), 7);

    private readonly Folder _folder = new();

    public static TheoryData<string> Versions => [.. Releases.From(Releases.V887)];

    public static TheoryData<string> VersionsWithReservations => [.. Releases.From(Releases.V1369)];

    private string Database => $"Data Source={_folder["witness.sqlite"]};Pooling=false";

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task The_rows_of_the_release_are_read_and_their_votes_can_be_taken(string version)
    {
        Copy(version);
        await using var source = SqliteFactory.Instance.CreateDataSource(Database);
        using var table = new WitnessDatabase(source, Table);

        var rows = await table.ReadAsync("orders").Within("it reads");
        Assert.Equal([0, 3], rows.Select(row => row.Removals).Order());
        Assert.Equal(
            await SelectAsync(
                $"SELECT member_id, renewals, removals FROM {Table} WHERE cluster_name = 'orders'"
            ),
            rows.Select(row => $"{row.Member} {row.Renewals} {row.Removals}").Order()
        );

        Assert.Equal(
            await SelectAsync($"SELECT winner FROM {Table} WHERE member_id LIKE 'swim:marks/%'"),
            rows.Where(row => row.Reservations is not null).Select(row => $"{row.Reservations}").Order()
        );

        var owner = rows[0].Member;
        var vote = await table
            .RegisterAsync("orders", rows[0], 1, DateTimeOffset.UtcNow)
            .Within("it finds the row");
        Assert.True(await table.ClaimVoteAsync(owner, vote, Asker).Within("it asks"));
        Assert.False(await table.ClaimVoteAsync(owner, vote, owner).Within("a rival asks"));
        Assert.Equal(
            [$"{vote + 1} {Asker} 1"],
            await SelectAsync($"SELECT seat, winner, requests FROM {Table} WHERE member_id = '{owner}'")
        );
    }

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task A_member_renews_its_row_in_the_same_form_and_keeps_those_of_the_release(string version)
    {
        Copy(version);

        // A member deletes rows that are an hour old, so the copied rows get the date of this test, in the time unit of the release.
        var age = DateTimeOffset.UtcNow - ReleasedFiles.LastRunOf(version);
        await SelectAsync($"UPDATE {Table} SET renewed_at = renewed_at + {(long)age.TotalMilliseconds}");
        var released = await SelectAsync($"SELECT * FROM {Table}");

        var member = await RenewOnceAsync();

        var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        Assert.Equal(
            released,
            await SelectAsync(
                $"SELECT * FROM {Table} WHERE member_id NOT IN ('{member}', 'swim:marks/{member}')"
            )
        );
        Assert.Equal(
            [$"swim:marks/1c168adb00d208e4 0 {new string('A', 86)}== 0"],
            await SelectAsync(
                $"SELECT cluster_name, seat, winner, requests FROM {Table} WHERE member_id = 'swim:marks/{member}'"
            )
        );
        Assert.Equal(
            ["3"],
            await SelectAsync(
                $"""
                SELECT count(*) FROM {Table}
                WHERE cluster_name = 'orders' AND seat > 0 AND winner = '' AND abs(renewed_at - {now}) < 600000
                """
            )
        );
    }

    /// <summary>
    /// R24.7: a member of the release was the leader "report". Today's member must write the same reservation, or the release would not see it as a
    /// rival.
    /// </summary>
    [Theory]
    [MemberData(nameof(VersionsWithReservations))]
    public async Task A_member_reserves_a_job_in_the_second_row_as_the_release_did(string version)
    {
        var secondRows = $"""
            SELECT cluster_name, seat, winner, requests FROM {Table}
            WHERE member_id LIKE 'swim:marks/%' AND winner <> '{WitnessReservations.None}'
            """;
        Copy(version);
        var released = Assert.Single(await SelectAsync(secondRows));
        await SelectAsync($"DELETE FROM {Table}");
        using var host = await StartAsync(swim => swim.AddClusterLeader("report"));

        await Deadline.PollAsync(
            async () => await SelectAsync(secondRows) is [var row] && row == released,
            () => $"its second row is {released}"
        );
        await host.StopAsync(Deadline.Token).Within("it stops");
    }

    /// <summary>After a rollback, members of the release use the table that today's have created.</summary>
    [Theory]
    [MemberData(nameof(Versions))]
    public async Task A_new_table_has_the_columns_of_the_release(string version)
    {
        const string Columns = $"SELECT name, type, \"notnull\", pk FROM pragma_table_info('{Table}')";
        Copy(version);
        var released = await SelectAsync(Columns);
        await SelectAsync($"DROP TABLE {Table}");

        await RenewOnceAsync();

        Assert.Equal(released, await SelectAsync(Columns));
    }

    private void Copy(string version) =>
        File.Copy(ReleasedFiles.PathOf(version, "witness.sqlite"), _folder["witness.sqlite"]);

    private async Task<IHost> StartAsync(Action<ISwimBuilder>? addFeatures = null)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(
            new() { ApplicationName = "Shop", Args = [.. ReleasedFiles.Alone, "Swim:ClusterName=orders"] }
        );
        var swim = builder.Services.AddSwim().AddDatabaseWitness(SqliteFactory.Instance, Database);
        addFeatures?.Invoke(swim);
        var host = builder.Build();
        await host.StartAsync(Deadline.Token).Within("it starts");
        return host;
    }

    /// <summary>Runs a member until it has renewed its row, and returns its identity.</summary>
    private async Task<NodeIdentity> RenewOnceAsync()
    {
        using var host = await StartAsync();
        var member = host.Services.GetRequiredService<ISwimCluster>().Identity;

        await Deadline.PollAsync(
            async () =>
                await SelectAsync($"SELECT 1 FROM sqlite_master WHERE name = '{Table}'") is [_]
                && await SelectAsync($"SELECT 1 FROM {Table} WHERE member_id = '{member}' AND renewals > 0")
                    is [_],
            () => "it renews its row"
        );
        await host.StopAsync(Deadline.Token).Within("it stops");
        return member;
    }

    /// <summary>Returns the sorted rows, each as its values with blanks between them.</summary>
    private async Task<string[]> SelectAsync(string sql)
    {
        await using var connection = new SqliteConnection(Database);
        await connection.OpenAsync(Deadline.Token);
        await using var command = new SqliteCommand(sql, connection);
        await using var reader = await command.ExecuteReaderAsync(Deadline.Token);
        var rows = new List<string>();

        while (await reader.ReadAsync(Deadline.Token))
        {
            rows.Add(string.Join(' ', Enumerable.Range(0, reader.FieldCount).Select(reader.GetValue)));
        }

        return [.. rows.Order()];
    }
}
