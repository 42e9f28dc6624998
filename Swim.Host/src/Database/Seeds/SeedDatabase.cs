using System.Data.Common;
using System.Net;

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
        Kind = options.Kind ?? SeedStatements.KindOf(unopened);
        _sql = new SeedStatements(Kind, options.TableName);
    }

    public SeedDatabaseKind Kind { get; }

    /// <summary>Inserts or renews a row, and creates the table if it is missing.</summary>
    public async Task RegisterAsync(
        SeedRegistration own,
        CancellationToken cancellationToken,
        bool isExpired = false
    )
    {
        // A second in the past keeps the row expired if the database's clock is corrected a little.
        var lifetime = isExpired ? TimeSpan.FromSeconds(-1) : _options.Lifetime;
        (string, object)[] values = [.. KeyOf(own), ("@lifetime", (long)lifetime.TotalMilliseconds)];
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
    /// <param name="clusters">The names of the clusters.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <param name="known">The addresses whose rows are read first, so that the limit on rows never makes a known instance seem gone.</param>
    public async Task<List<SeedRow>> ReadAsync(
        IEnumerable<string> clusters,
        CancellationToken cancellationToken,
        params IEnumerable<IPEndPoint> known
    )
    {
        var names = Numbered("@cluster", clusters);
        var addresses = Numbered("@known", known.Select(address => address.ToString()));
        var connection = await _source.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        await using var _ = connection.ConfigureAwait(false);
        using var command = Databases.Command(
            connection,
            _sql.Select(names.Select(value => value.Name), addresses.Select(value => value.Name)),
            [.. names, .. addresses]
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

    public Task RemoveExpiredAsync(string cluster, TimeSpan grace, CancellationToken cancellationToken) =>
        ExecuteAsync(
            _sql.RemoveExpired,
            [("@cluster", cluster), ("@grace", (long)grace.TotalMilliseconds)],
            cancellationToken
        );

    private static (string Name, object)[] Numbered(string prefix, IEnumerable<string> values) =>
        [.. values.Select((value, index) => ($"{prefix}{index}", (object)value))];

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
