using System.Data.Common;
using MySqlConnector;

namespace Swim.Host.Tests.Witness;

/// <summary>One MariaDB server for the tests of a class.</summary>
public sealed class MariaDbFixture : IAsyncLifetime
{
    public MariaDbServer? Server { get; private set; }

    public async ValueTask InitializeAsync() =>
        Server = MariaDbServer.IsInstalled ? await MariaDbServer.StartAsync() : null;

    public ValueTask DisposeAsync() => Server?.DisposeAsync() ?? default;
}

/// <summary>The witness in a real MariaDB server. Its driver reports only the rows that have changed, which is the harder case.</summary>
[Trait("Tier", "Long")]
public sealed class MariaDbWitnessTests : WitnessDatabaseCases, IClassFixture<MariaDbFixture>
{
    public MariaDbWitnessTests(MariaDbFixture mariaDb)
    {
        Needs.MariaDb();
        Source = new MySqlDataSource($"{mariaDb.Server!.ConnectionString};UseAffectedRows=true");
    }

    private protected override DbDataSource Source { get; }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await Source.DisposeAsync();
    }
}
