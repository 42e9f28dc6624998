using System.Data.Common;
using Microsoft.Data.SqlClient;

namespace Swim.Host.Tests;

/// <summary>Seeds in a real SQL Server.</summary>
[Trait("Tier", "Long")]
public sealed class SqlServerSeedTests(SqlServerFixture sqlServer)
    : DatabaseSeedCases,
        IClassFixture<SqlServerFixture>
{
    private protected override DbDataSource Source { get; } =
        SqlClientFactory.Instance.CreateDataSource(sqlServer.RequireConnectionString());

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await Source.DisposeAsync();
    }
}
