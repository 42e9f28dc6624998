using System.Data.Common;
using MySqlConnector;

namespace Swim.Host.Tests;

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
    private readonly string _connectionString;

    public MariaDbWitnessTests(MariaDbFixture mariaDb)
    {
        Needs.MariaDb();
        _connectionString = $"{mariaDb.Server!.ConnectionString};UseAffectedRows=true";
        Source = new MySqlDataSource(_connectionString);
    }

    private protected override DbDataSource Source { get; }

    [Fact]
    public async Task A_witness_with_a_password_connects_again_while_the_pool_is_exhausted()
    {
        // The server may have an anonymous user of localhost, which would come before a user of any host.
        Execute($"GRANT ALL ON test.* TO '{Table}'@'localhost' IDENTIFIED BY 'secret'");
        await using var source = new MySqlDataSource(
            $"{_connectionString};User ID={Table};Password=secret;Maximum Pool Size=1"
        );

        await AssertRenewsBesideExhaustedPoolAsync(source, $"KILL USER '{Table}'@'localhost'");
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await Source.DisposeAsync();
    }
}
