using static Swim.Host.Bounds;

namespace Swim.Host;

/// <summary>
/// The kind of database that holds the table of seeds. It selects the SQL dialect for reading the clock and
/// for an upsert.
/// </summary>
public enum SeedDatabaseKind
{
    /// <summary>The table of seeds is in PostgreSQL.</summary>
    PostgreSql = 0,

    /// <summary>The table of seeds is in SQLite, which suits instances on one machine.</summary>
    Sqlite = 1,

    /// <summary>The table of seeds is in MySQL or MariaDB.</summary>
    MySql = 2,

    /// <summary>The table of seeds is in SQL Server 2016 or later, or in Azure SQL.</summary>
    SqlServer = 3,
}

/// <summary>The options of a database table in which the members of a cluster register, and find each other.</summary>
public sealed class DatabaseSeedOptions
{
    /// <summary>
    /// The name of the table of seeds, as <c>TABLE</c> or <c>SCHEMA.TABLE</c>. The default is
    /// <c>swim_seeds</c>.
    /// </summary>
    /// <remarks>
    /// Each part has up to 63 ASCII letters, digits and underscores, and does not begin with a digit. The
    /// name is not quoted, so it must not be an SQL keyword.
    /// </remarks>
    public string TableName { get; set; } = "swim_seeds";

    /// <summary>
    /// The interval at which a member renews its row in the table of seeds and reads the other rows, from 100
    /// ms to one minute. The default is 10 seconds.
    /// </summary>
    public TimeSpan RenewPeriod { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long a member's row stays valid after its last renewal, by the database's clock: at least twice
    /// <see cref="RenewPeriod"/> and at most one day. The default is 30 seconds.
    /// </summary>
    public TimeSpan Lifetime { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The kind of the database. With null, the default, it is detected from the class of the connections, so
    /// set it if a profiler wraps them.
    /// </summary>
    public SeedDatabaseKind? Kind { get; set; }

    /// <summary>Makes a copy, which the caller cannot change, and checks it.</summary>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    internal DatabaseSeedOptions Checked()
    {
        Databases.RequireTableName(TableName, "swim_seeds");
        Require(
            RenewPeriod >= TimeSpan.FromMilliseconds(100) && RenewPeriod <= TimeSpan.FromMinutes(1),
            nameof(RenewPeriod),
            $"must be from 100 milliseconds to a minute, but is {RenewPeriod}"
        );
        Require(
            Lifetime >= 2 * RenewPeriod && IsDuration(Lifetime),
            nameof(Lifetime),
            $"must be at least twice RenewPeriod ({RenewPeriod}) and at most a day, but is {Lifetime}"
        );
        Require(
            Kind is not { } kind || Enum.IsDefined(kind),
            nameof(Kind),
            "must be PostgreSql, Sqlite, MySql, SqlServer or null"
        );
        return (DatabaseSeedOptions)MemberwiseClone();
    }
}
