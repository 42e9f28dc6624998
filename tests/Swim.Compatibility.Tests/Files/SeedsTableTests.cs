using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Swim.Compatibility.Tests.Files;

/// <summary>The table in which two members of a release wrote their addresses.</summary>
public sealed class SeedsTableTests
{
    private static readonly SwimNodeOptions Listed = new()
    {
        BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
        ClusterName = "orders",
    };

    public static TheoryData<string> Versions => [.. Releases.From(Releases.V698)];

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task A_member_joins_each_row_of_the_release_and_writes_its_own_in_the_same_form(
        string version
    )
    {
        using var folder = new Folder();
        File.Copy(ReleasedFiles.PathOf(version, "seeds.sqlite"), folder["seeds.sqlite"]);
        var database = $"Data Source={folder["seeds.sqlite"]};Pooling=false";
        await using var first = SwimNode.Start(Listed);
        await using var second = SwimNode.Start(Listed);
        var age = DateTimeOffset.UtcNow - ReleasedFiles.LastRunOf(version);
        await MoveRowAsync(database, 1, first, age);
        await MoveRowAsync(database, 2, second, age);

        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(
            new() { Args = [.. ReleasedFiles.Alone, "Swim:ClusterName=orders"] }
        );
        builder
            .Services.AddSwim()
            .AddDatabaseSeeds(SqliteFactory.Instance, database, seeds =>
                seeds.Lifetime = TimeSpan.FromHours(1)
            );
        using var host = builder.Build();
        await host.StartAsync(Deadline.Token).Within("it starts");

        var cluster = host.Services.GetRequiredService<ISwimCluster>();
        await Deadline.UntilAsync(() => cluster.Members.Count == 2, () => "it has joined both members");

        // All three rows expire in about an hour, so members of the release take today's row for a seed too.
        var addresses = await ExecuteAsync(
            database,
            """
            SELECT group_concat(address, ' ') FROM swim_seeds
            WHERE cluster_name = 'orders' AND machine = @machine AND expires_at - @now BETWEEN 3000000 AND 3700000
            """,
            ("@machine", Environment.MachineName),
            ("@now", DateTimeOffset.UtcNow.ToUnixTimeMilliseconds())
        );
        Assert.Equal(
            new[] { first, second, cluster }.Select(member => $"{member.LocalEndPoint}").Order(),
            $"{addresses}".Split(' ').Order()
        );
        await host.StopAsync(Deadline.Token).Within("it stops");
    }

    /// <summary>Gives a row the machine, the port and the date of this test, and keeps the forms in which the release wrote them.</summary>
    private static Task<object?> MoveRowAsync(string database, int row, SwimNode member, TimeSpan age) =>
        ExecuteAsync(
            database,
            """
            UPDATE swim_seeds
            SET machine = @machine, address = rtrim(address, '0123456789') || @port, expires_at = expires_at + @age
            WHERE rowid = @row
            """,
            ("@machine", Environment.MachineName),
            ("@port", member.LocalEndPoint.Port),
            ("@age", (long)age.TotalMilliseconds),
            ("@row", row)
        );

    private static async Task<object?> ExecuteAsync(
        string database,
        string sql,
        params (string Name, object Value)[] parameters
    )
    {
        await using var connection = new SqliteConnection(database);
        await connection.OpenAsync(Deadline.Token);
        await using var command = new SqliteCommand(sql, connection);
        command.Parameters.AddRange(parameters.Select(each => new SqliteParameter(each.Name, each.Value)));
        return await command.ExecuteScalarAsync(Deadline.Token);
    }
}
