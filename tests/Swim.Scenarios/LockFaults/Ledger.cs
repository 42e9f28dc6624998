using Npgsql;

namespace Swim.Scenarios.LockFaults;

/// <summary>A write that the database has committed.</summary>
/// <param name="Lock">The lock that guards it.</param>
/// <param name="At">The second of its commit, by the clock of the database.</param>
/// <param name="IsStale">Whether the database had already issued a higher token for that lock.</param>
internal sealed record Write(string Lock, double At, bool IsStale);

/// <summary>What the database knows of tokens and writes. Triggers record both, so the sample needs no code for the trials.</summary>
internal sealed class Ledger(string connectionString)
{
    public const string Job = "Invoices";
    public const string Leader = "feed";

    // The triggers are deferred, so the ids have the order of the commits.
    private const string Triggers = $"""
        CREATE TABLE ledger (id bigserial, at timestamptz, is_write boolean, name text, token bigint);

        CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
            INSERT INTO ledger (at, is_write, name, token) VALUES (
                clock_timestamp(),
                TG_TABLE_NAME <> 'fences',
                coalesce(to_jsonb(NEW) ->> 'name', to_jsonb(NEW) ->> 'source', '{Job}'),
                NEW.token);
            RETURN NULL;
        END $$;

        CREATE CONSTRAINT TRIGGER note AFTER INSERT OR UPDATE ON fences INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION note();
        CREATE CONSTRAINT TRIGGER note AFTER INSERT ON invoice_runs INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION note();
        CREATE CONSTRAINT TRIGGER note AFTER INSERT ON imports INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION note();
        """;

    public static string[] Workers { get; } = ["tenant/acme", "tenant/bolt"];

    public static string[] Locks => [Job, Leader, .. Workers];

    public Task CreateAsync() =>
        QueryAsync(RepositoryFiles.Read("samples", "DatabaseLock", "schema.sql") + Triggers, _ => 0);

    public Task<List<Write>> WritesAsync() =>
        QueryAsync(
            """
            SELECT name, extract(epoch FROM at)::float8, token < newest
            FROM (SELECT *, max(token) OVER (PARTITION BY name ORDER BY id) AS newest FROM ledger) AS entries
            WHERE is_write
            """,
            row => new Write(row.GetString(0), row.GetDouble(1), row.GetBoolean(2))
        );

    /// <summary>The client's ports of the sessions in which a machine holds advisory locks.</summary>
    public Task<List<int>> PortsOfLocksAsync(string address) =>
        QueryAsync(
            $"SELECT DISTINCT client_port FROM pg_locks JOIN pg_stat_activity USING (pid) WHERE locktype = 'advisory' AND client_addr = '{address}'",
            row => row.GetInt32(0)
        );

    public Task EndSessionsAsync(List<int> ports) =>
        QueryAsync(
            $"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE client_port IN ({string.Join(", ", ports)})",
            _ => 0
        );

    private async Task<List<T>> QueryAsync<T>(string sql, Func<NpgsqlDataReader, T> read)
    {
        // A pooled connection would not survive a restart of the database.
        await using var connection = new NpgsqlConnection($"{connectionString};Pooling=false");
        await connection.OpenAsync();
        await using var command = new NpgsqlCommand(sql, connection);
        await using var reader = await command.ExecuteReaderAsync();
        var rows = new List<T>();

        while (await reader.ReadAsync())
        {
            rows.Add(read(reader));
        }

        return rows;
    }
}
