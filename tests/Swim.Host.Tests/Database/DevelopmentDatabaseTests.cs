using Microsoft.Data.Sqlite;
using static Swim.Host.Tests.Support.ConfiguredHost;

namespace Swim.Host.Tests;

/// <summary>R17.14: only a member with the default address of Development leaves the seeds and the witness in its database unused.</summary>
public sealed class DevelopmentDatabaseTests : IDisposable
{
    private readonly Folder _folder = new();

    private string Database => $"Data Source={_folder["shop.db"]};Pooling=False";

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task R17_14_Without_Bind_a_member_in_Development_is_alone_and_needs_no_database(
        bool hasDatabase
    )
    {
        await using var host = await WithDatabase("Development", "", hasDatabase ? Database : null)
            .StartedAsync();

        Assert.False(host.Cluster.IsJoining);
        Assert.True(host.Services.GetMemberContext("").View.IsStandalone);
        await host.Log.SaysAsync("in its database only if you set Bind");
        await host.StopAsync(Deadline.Token);
        Assert.False(File.Exists(_folder["shop.db"]));
        Assert.DoesNotContain("set Seeds", $"{host.Log}");
    }

    [Fact]
    public async Task R17_14_With_Bind_members_in_Development_meet_through_the_database_and_have_a_witness()
    {
        await using var first = await WithDatabase("Development", "Bind=127.0.0.1:0", Database)
            .StartedAsync();
        await using var second = await WithDatabase("Development", "Bind=127.0.0.1:0", Database)
            .StartedAsync();

        await Deadline.UntilAsync(
            () =>
                first.Cluster.Members.Any(peer =>
                    MemberWitness.IsUsedBy(first.Cluster.GetMetadata(peer.Identity))
                ),
            () => "the first member knows a member with a witness"
        );
    }

    [Theory]
    [InlineData("Production", $"Keys={KeyText}")]
    [InlineData("Development", $"Keys={KeyText}|Advertise=192.0.2.1")]
    public void R17_14_Any_other_member_without_Bind_uses_its_database(string environment, string settings)
    {
        using var host = WithDatabase(environment, settings, Database);

        Assert.True(host.Services.GetMemberSettings("") is { UsesDatabase: true, HasSeeds: true });
    }

    private static TestHost WithDatabase(string environment, string settings, string? database)
    {
        var host = Create(environment, settings);
        host.Builder.Services.AddSwim()
            .AddDatabaseSeeds(SqliteFactory.Instance, database)
            .AddDatabaseWitness(SqliteFactory.Instance, database);
        return host;
    }
}
