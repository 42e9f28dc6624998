using System.Collections.Concurrent;
using System.Data.Common;
using System.Security.Cryptography;
using System.Text;

namespace Swim.Host;

/// <summary>
/// The table of the witness in a real database. This class has its own thread and connection and calls the driver synchronously, because the member's
/// row must be renewed even while the application has exhausted its thread pool or its connections. The SQL is the same for all databases.
/// <para>
/// R24.7: the reservations of a process, which are the leases that it may hold or claim, are in a second row, because the table has no free column
/// and the application may not be allowed to add a column. The second row has another cluster name, so it is never read as the row of a member. One statement
/// renews both rows.
/// </para>
/// </summary>
internal sealed class WitnessDatabase : IWitnessTable, IDisposable
{
    private const int TimeoutSeconds = 3;
    private const string ReservationsPrefix = "swim:marks/";

    private static readonly TimeSpan Retention = TimeSpan.FromHours(1);

    private readonly BlockingCollection<Action> _statements = new(new ConcurrentQueue<Action>());
    private readonly WitnessConnector _connector;
    private DbConnection? _connection;

    public WitnessDatabase(DbDataSource source, string name)
    {
        _connector = new WitnessConnector(source);
        Name = name;
        ThreadStarter.Shared.Launch("Swim witness", Work);
    }

    public string Name { get; }

    private string Create =>
        $"""
            CREATE TABLE {Name} (
                member_id VARCHAR(100) NOT NULL PRIMARY KEY,
                cluster_name VARCHAR(80) NOT NULL,
                renewals BIGINT NOT NULL,
                removals BIGINT NOT NULL,
                renewed_at BIGINT NOT NULL,
                seat BIGINT NOT NULL,
                winner VARCHAR(100) NOT NULL,
                requests BIGINT NOT NULL
            )
            """;

    // The column that has the open vote is named "seat" in the tables of all releases.
    public Task<long> RegisterAsync(string cluster, WitnessRow row, long vote, DateTimeOffset now) =>
        Begin(() =>
        {
            // The row of reservations is inserted first, because a process without that row counts as if it had reserved every lease.
            if (FindVote(ReservationsIdOf(row.Member)) is null)
            {
                Insert(
                    ReservationsIdOf(row.Member),
                    ReservationsNameOf(cluster),
                    seat: 0,
                    winner: TextOf(row.Reservations)
                );
            }

            if (FindVote($"{row.Member}") is { } present)
            {
                return present;
            }

            Insert($"{row.Member}", cluster, vote, winner: "");
            Execute(
                $"DELETE FROM {Name} WHERE renewed_at < @limit",
                ("@limit", (now - Retention).ToUnixTimeMilliseconds())
            );
            return vote;

            void Insert(string id, string name, long seat, string winner) =>
                Execute(
                    $"INSERT INTO {Name} (member_id, cluster_name, renewals, removals, renewed_at, seat, winner, requests) "
                        + "VALUES (@member, @cluster, @renewals, @removals, @now, @seat, @winner, 0)",
                    [.. ValuesOf(id, row, seat, now), ("@cluster", name), ("@winner", winner)]
                );
        });

    public Task<bool> RenewAsync(WitnessRow row, long vote, DateTimeOffset now) =>
        Begin(() =>
            Change(
                $"UPDATE {Name} SET renewals = @renewals, removals = @removals, renewed_at = @now, "
                    + "winner = CASE WHEN member_id = @second THEN @reservations ELSE winner END "
                    + "WHERE member_id IN (@member, @second) AND (member_id = @second OR seat = @seat) AND renewals <= @renewals",
                [
                    .. ValuesOf($"{row.Member}", row, vote, now),
                    ("@second", ReservationsIdOf(row.Member)),
                    ("@reservations", TextOf(row.Reservations)),
                ]
            ) == 2
        );

    /// <summary>
    /// Claims a vote, and returns whether the asker has it. The statement also increments the column <c>requests</c>, so that a repeated claim
    /// changes the row, because some drivers of MySQL report only the rows that have changed.
    /// </summary>
    public Task<bool> ClaimVoteAsync(NodeIdentity owner, long vote, NodeIdentity asker) =>
        Begin(() =>
            Change(
                $"UPDATE {Name} SET seat = @next, winner = @asker, requests = requests + 1 "
                    + "WHERE member_id = @member AND (seat = @seat OR (seat = @next AND winner = @asker))",
                ("@member", $"{owner}"),
                ("@seat", vote),
                ("@next", vote + 1),
                ("@asker", $"{asker}")
            ) > 0
        );

    public Task<WitnessRow[]> ReadAsync(string cluster) =>
        Begin<WitnessRow[]>(() =>
        {
            using var command = Command(
                $"SELECT member_id, renewals, removals, cluster_name, winner FROM {Name} WHERE cluster_name IN (@cluster, @reservations)",
                ("@cluster", cluster),
                ("@reservations", ReservationsNameOf(cluster))
            );
            using var reader = command.ExecuteReader();
            var rows = new List<WitnessRow>();
            var reservations = new Dictionary<string, WitnessReservations?>();

            while (reader.Read())
            {
                var id = reader.GetString(0);

                // The cluster name is compared again, because some databases compare texts case-insensitively.
                if (reader.GetString(3) == cluster && NodeIdentity.TryParse(id, out var member))
                {
                    rows.Add(
                        new WitnessRow(member, reader.GetInt64(1), reader.GetInt64(2), Reservations: null)
                    );
                }
                else if (id.StartsWith(ReservationsPrefix, StringComparison.Ordinal))
                {
                    reservations[id] = WitnessReservations.Parse(reader.GetString(4));
                }
            }

            return
            [
                .. rows.Select(row =>
                    row with
                    {
                        Reservations = reservations.GetValueOrDefault(ReservationsIdOf(row.Member)),
                    }
                ),
            ];
        });

    public Task<bool> DeleteAsync(NodeIdentity member) =>
        Begin(() =>
            Change(
                $"DELETE FROM {Name} WHERE member_id IN (@member, @second)",
                ("@member", $"{member}"),
                ("@second", ReservationsIdOf(member))
            ) > 0
        );

    /// <summary>Stops accepting statements, and returns at once. The thread closes the connection after the queued statements have run.</summary>
    public void Dispose()
    {
        lock (_statements)
        {
            _statements.CompleteAdding();
        }
    }

    private static string ReservationsIdOf(NodeIdentity member) => $"{ReservationsPrefix}{member}";

    /// <summary>
    /// Returns the cluster name for rows of reservations. It contains a hash of the real name, because the real name alone can fill the column.
    /// </summary>
    private static string ReservationsNameOf(string cluster) =>
        ReservationsPrefix + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(cluster)), 0, 8);

    private static string TextOf(WitnessReservations? reservations) =>
        $"{reservations ?? WitnessReservations.None}";

    private static (string, object)[] ValuesOf(string id, WitnessRow row, long vote, DateTimeOffset now) =>
        [
            ("@member", id),
            ("@renewals", row.Renewals),
            ("@removals", row.Removals),
            ("@now", now.ToUnixTimeMilliseconds()),
            ("@seat", vote),
        ];

    /// <summary>
    /// Returns the open vote of a row; null if the row is missing. After any error of the database, this method tries to create the table, because
    /// each driver has its own code for a missing table. The creation fails too if another instance has just created the table, so only the second
    /// read shows whether anything is wrong.
    /// </summary>
    private long? FindVote(string id)
    {
        long? vote = null;

        if (Try(Read) is null)
        {
            return vote;
        }

        // A connection outside the pool has not run the data source's initializers, and so may be in another schema.
        var creationError = _connector.IsOutsidePool
            ? "It is not created while the pool of the data source is exhausted."
            : Try(() => Execute(Create))?.Message;
        return Try(Read) is { } error
            ? throw new InvalidOperationException(
                $"The table must exist, and allow SELECT, INSERT, UPDATE and DELETE. {creationError ?? error.Message}",
                error
            )
            : vote;

        void Read()
        {
            using var command = Command(
                $"SELECT seat FROM {Name} WHERE member_id = @member",
                ("@member", id)
            );
            vote = (long?)command.ExecuteScalar();
        }
    }

    private DbException? Try(Action statement)
    {
        try
        {
            statement();
            return null;
        }
        catch (DbException exception) when (_connection?.State == System.Data.ConnectionState.Open)
        {
            return exception;
        }
    }

    private int Execute(string sql, params (string, object)[] parameters)
    {
        using var command = Command(sql, parameters);
        return command.ExecuteNonQuery();
    }

    /// <summary>Executes a statement, and returns how many rows have matched.</summary>
    private int Change(string sql, params (string, object)[] parameters) =>
        Execute(sql, parameters) is >= 0 and var rows
            ? rows
            : throw new InvalidOperationException(
                "The database does not report how many rows a statement has changed, as with SET NOCOUNT ON. Turn that off for this connection."
            );

    private DbCommand Command(string sql, params (string, object)[] parameters)
    {
        var command = Databases.Command(_connection ?? Open(), sql, parameters);
        command.CommandTimeout = TimeoutSeconds;
        return command;
    }

    /// <summary>
    /// Opens the connection and sets the options of its session. A MySQL server may have autocommit off, so that no other member would see a write.
    /// SQL Server may have NOCOUNT on, so that no update would report whether its condition held.
    /// </summary>
    private DbConnection Open()
    {
        _connection = _connector.Open();
        var preparation = _connection.GetType().Name switch
        {
            "MySqlConnection" => "SET autocommit = 1",
            "SqlConnection" => "SET NOCOUNT OFF",
            _ => null,
        };

        if (preparation is not null)
        {
            Execute(preparation);
        }

        return _connection;
    }

    private Task<T> Begin<T>(Func<T> statement)
    {
        var result = new TaskCompletionSource<T>();

        lock (_statements)
        {
            if (_statements.IsAddingCompleted)
            {
                return Task.FromException<T>(new ObjectDisposedException(nameof(WitnessDatabase)));
            }

            _statements.Add(Run);
        }

        return result.Task;

        void Run()
        {
            // A pooled connection is preferred, because the data source has initialized it.
            if (_connector.CanReturnToPool)
            {
                Close();
            }

            try
            {
                result.SetResult(statement());
            }
            catch (Exception exception)
            {
                Close();
                result.TrySetException(exception);
            }
        }
    }

    private void Work()
    {
        foreach (var statement in _statements.GetConsumingEnumerable())
        {
            statement();
        }

        Close();
        _connector.Abandon();
    }

    private void Close()
    {
        try
        {
            _connection?.Dispose();
        }
        catch (Exception)
        {
            // A broken connection may fail to close too, and an exception on this thread would end the process.
        }

        _connection = null;
    }
}
