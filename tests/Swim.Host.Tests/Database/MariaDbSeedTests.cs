using System.Data.Common;
using MySqlConnector;

namespace Swim.Host.Tests;

/// <summary>Seeds in a real MariaDB server, which has autocommit off and ignores the case of texts.</summary>
[Trait("Tier", "Long")]
public sealed class MariaDbSeedTests : DatabaseSeedCases, IClassFixture<MariaDbFixture>
{
    public MariaDbSeedTests(MariaDbFixture mariaDb)
    {
        Needs.MariaDb();
        Source = new MySqlDataSource(mariaDb.Server!.ConnectionString);
    }

    private protected override DbDataSource Source { get; }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await Source.DisposeAsync();
    }
}
