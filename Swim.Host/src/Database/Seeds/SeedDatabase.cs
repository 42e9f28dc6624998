using System.Data.Common;

namespace Swim.Host;

/// <summary>Reads and writes the table of seeds for one member. Each call takes a connection from the data source, and returns it.</summary>
internal sealed class SeedDatabase
{
    private readonly DbDataSource _source;
    private readonly DatabaseSeedOptions _options;
    private readonly SeedStatements _sql;

    /// <exception cref="ArgumentException">The kind of the database is not known.</exception>
    public SeedDatabase(DbDataSource source, DatabaseSeedOptions options)
    {
        using var unopened = source.CreateConnection();
        _source = source;
        _options = options;
        _sql = new SeedStatements(options.Kind ?? SeedStatements.KindOf(unopened), options.TableName);
    }

    /// <summary>Inserts or renews a row, and creates the table if it is missing.</summary>
    public async Task RegisterAsync(SeedRegistration own, CancellationToken cancellationToken)
    {
        (string, object)[] values = [.. KeyOf(own), ("@lifetime", (long)_options.Lifetime.TotalMilliseconds)];
        var connection = await _source.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        await using var _ = connection.ConfigureAwait(false);

        if (await TryAsync(_sql.Register, values).ConfigureAwait(false) is null)
        {
            return;
        }

        // Each driver has its own code for a missing table, so the member tries to create it after any error. That fails too if another
        // instance has created the table at the same moment. Only the second attempt to register shows whether anything is wrong.
        var creationError = await TryAsync(_sql.Create, []).ConfigureAwait(false);

        if (await TryAsync(_sql.Register, values).ConfigureAwait(false) is { } error)
        {
            var creation = creationError is null
                ? ""
                : $" An attempt to create it gave: {creationError.Message}";
            throw new InvalidOperationException(
                $"The table {_options.TableName} must exist, and allow SELECT, INSERT, UPDATE and DELETE.{creation}",
                error
            );
        }

        async Task<DbException?> TryAsync(string sql, (string, object)[] parameters)
        {
            try
            {
                using var command = Databases.Command(connection, sql, parameters);
                await command.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
                return null;
            }
            catch (DbException exception) when (connection.State == System.Data.ConnectionState.Open)
            {
                return exception;
            }
        }
    }

    /// <summary>The most recently renewed rows of these clusters, expired ones included.</summary>
    public async Task<List<SeedRow>> ReadAsync(
        IEnumerable<string> clusters,
        CancellationToken cancellationToken
    )
    {
        var values = clusters
            .Select((cluster, index) => (Name: $"@cluster{index}", (object)cluster))
            .ToArray();
        var connection = await _source.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        await using var _ = connection.ConfigureAwait(false);
        using var command = Databases.Command(
            connection,
            _sql.Select(values.Select(value => value.Name)),
            values
        );
        var reader = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        await using var reading = reader.ConfigureAwait(false);
        var rows = new List<SeedRow>();

        while (await reader.ReadAsync(cancellationToken).ConfigureAwait(false))
        {
            rows.Add(
                new SeedRow(reader.GetString(0), reader.GetString(1), IsExpired: reader.GetInt64(2) < 0)
            );
        }

        return rows;
    }

    public Task RemoveAsync(SeedRegistration own, CancellationToken cancellationToken) =>
        ExecuteAsync(_sql.Remove, KeyOf(own), cancellationToken);

    public Task RemoveExpiredAsync(string cluster, CancellationToken cancellationToken) =>
        ExecuteAsync(_sql.RemoveExpired, [("@cluster", cluster)], cancellationToken);

    private static (string, object)[] KeyOf(SeedRegistration own) =>
        [("@cluster", own.Cluster), ("@address", own.EndPoint.ToString()), ("@machine", own.Machine)];

    private async Task ExecuteAsync(
        string sql,
        (string, object)[] parameters,
        CancellationToken cancellationToken
    )
    {
        var connection = await _source.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        await using var _ = connection.ConfigureAwait(false);
        using var command = Databases.Command(connection, sql, parameters);
        await command.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
    }
}
