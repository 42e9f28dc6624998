using System.Data.Common;

namespace Swim.Host;

/// <summary>
/// The SQL for the table of seeds. The validated name of the table is the only text that is inserted, and all values are parameters. Times
/// are milliseconds since 1970 by the clock of the database, so neither the clocks of the instances nor the time zone of a session matter.
/// </summary>
internal sealed class SeedStatements(SeedDatabaseKind kind, string table)
{
    /// <summary>The most rows that a member reads, so that its work does not grow with the cluster.</summary>
    public const int MaxRows = 32;

    private const string OwnRow = "cluster_name = @cluster AND address = @address AND machine = @machine";

    public string Create =>
        $"""
            CREATE TABLE {table} (
                cluster_name VARCHAR(80) NOT NULL,
                address VARCHAR(64) NOT NULL,
                machine VARCHAR(255) NOT NULL,
                expires_at BIGINT NOT NULL,
                PRIMARY KEY (cluster_name, address, machine)
            )
            """;

    /// <summary>
    /// Inserts or renews a member's row. MySQL and SQL Server may match a row whose cluster name has another case, so their statements update the name too.
    /// </summary>
    public string Register =>
        kind switch
        {
            SeedDatabaseKind.MySql =>
                $"{Insert} ON DUPLICATE KEY UPDATE cluster_name = @cluster, expires_at = {Expiry}{Commit}",
            SeedDatabaseKind.SqlServer =>
                $"UPDATE {table} SET cluster_name = @cluster, expires_at = {Expiry} WHERE {OwnRow}; IF @@ROWCOUNT = 0 {Insert}",
            _ =>
                $"{Insert} ON CONFLICT (cluster_name, address, machine) DO UPDATE SET expires_at = excluded.expires_at",
        };

    public string Remove => $"DELETE FROM {table} WHERE {OwnRow}{Commit}";

    /// <summary>Deletes the rows of one cluster that have been expired for <c>@grace</c> milliseconds, and after a day those of clusters that no longer run.</summary>
    public string RemoveExpired =>
        $"DELETE FROM {table} WHERE (cluster_name = @cluster AND expires_at < {Now} - @grace) OR expires_at < {Now} - {TimeSpan.MillisecondsPerDay}{Commit}";

    // A server of MySQL may have autocommit off, and would undo the statement when its connection returns to the pool.
    private string Commit => kind == SeedDatabaseKind.MySql ? "; COMMIT" : "";

    // MySQL and SQL Server ignore case unless they are told otherwise.
    private string ExactName =>
        kind switch
        {
            SeedDatabaseKind.MySql => "CAST(cluster_name AS BINARY)",
            SeedDatabaseKind.SqlServer => "cluster_name COLLATE Latin1_General_BIN2",
            _ => "cluster_name",
        };

    private string Insert =>
        $"INSERT INTO {table} (cluster_name, address, machine, expires_at) VALUES (@cluster, @address, @machine, {Expiry})";

    private string Expiry => $"{Now} + @lifetime";

    private string Now =>
        kind switch
        {
            SeedDatabaseKind.PostgreSql => "CAST(EXTRACT(EPOCH FROM CURRENT_TIMESTAMP) * 1000 AS BIGINT)",
            SeedDatabaseKind.Sqlite => "CAST((julianday('now') - 2440587.5) * 86400000 AS INTEGER)",
            SeedDatabaseKind.MySql => "(TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(3)) DIV 1000)",
            _ => "DATEDIFF_BIG(MILLISECOND, '1970-01-01', SYSUTCDATETIME())",
        };

    /// <summary>Tells the kind of a database from the class of a connection, which needs no round trip.</summary>
    /// <exception cref="ArgumentException">The class is not known.</exception>
    public static SeedDatabaseKind KindOf(DbConnection connection) =>
        connection.GetType().Name switch
        {
            "NpgsqlConnection" => SeedDatabaseKind.PostgreSql,
            "SqliteConnection" or "SQLiteConnection" => SeedDatabaseKind.Sqlite,
            "MySqlConnection" => SeedDatabaseKind.MySql,
            "SqlConnection" => SeedDatabaseKind.SqlServer,
            var other => throw new ArgumentException(
                $"AddDatabaseSeeds cannot tell which database a {other} leads to. Set Kind in its options to PostgreSql, Sqlite, MySql or SqlServer."
            ),
        };

    /// <summary>Selects the address, the machine and the remaining milliseconds of the rows of some clusters.</summary>
    /// <param name="clusterParameters">The parameters that name the clusters.</param>
    /// <param name="addressParameters">The parameters that name the addresses whose rows come first. The most recently renewed rows follow.</param>
    public string Select(IEnumerable<string> clusterParameters, IEnumerable<string> addressParameters)
    {
        var limit =
            kind == SeedDatabaseKind.SqlServer
                ? $"OFFSET 0 ROWS FETCH NEXT {MaxRows} ROWS ONLY"
                : $"LIMIT {MaxRows}";
        var clusters = string.Join(", ", clusterParameters);
        var addresses = string.Join(", ", addressParameters);
        var known = addresses.Length == 0 ? "" : $"CASE WHEN address IN ({addresses}) THEN 0 ELSE 1 END, ";
        return $"SELECT address, machine, expires_at - {Now} FROM {table} WHERE cluster_name IN ({clusters}) AND {ExactName} IN ({clusters}) ORDER BY {known}expires_at DESC {limit}";
    }
}
