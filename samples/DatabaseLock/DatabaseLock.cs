using System.Data.Common;
using Medallion.Threading.Postgres;
using Npgsql;

/// <summary>An advisory lock in a session of its own, with a fencing token.</summary>
internal sealed class DatabaseLock(string name, string connectionString) : IAsyncDisposable
{
    // The server frees the lock after 15 s of silence, so the holder must give up sooner.
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(8);

    private readonly NpgsqlConnection _session = new($"{connectionString};Pooling=false");
    private readonly PeriodicTimer _timer = new(TimeSpan.FromSeconds(2));
    private readonly CancellationTokenSource _lost = new();
    private readonly Stack<PostgresDistributedReaderWriterLockHandle> _handles = new();
    private string _fences = "";
    private Task _heartbeat = Task.CompletedTask;

    public long Token { get; private set; }

    public CancellationToken Lost => _lost.Token;

    /// <summary>Throws if another process holds the lock, or if the database does not answer.</summary>
    public static async Task<DatabaseLock> AcquireAsync(string name, string database, CancellationToken stop)
    {
        var held = new DatabaseLock(name, $"{database};Timeout=5;Command Timeout=5");

        try
        {
            await held.TakeAsync(stop);
            return held;
        }
        catch
        {
            await held.DisposeAsync();
            throw;
        }
    }

    /// <summary>Commits the work only if no newer holder has a token.</summary>
    public Task WriteAsync(Func<NpgsqlConnection, Task> work, CancellationToken stop) =>
        WriteAsync((connection, _) => work(connection), stop);

    /// <summary>The same for work that needs the transaction, as EF Core does.</summary>
    public async Task WriteAsync(Func<NpgsqlConnection, NpgsqlTransaction, Task> work, CancellationToken stop)
    {
        await using var connection = new NpgsqlConnection(connectionString);
        await connection.OpenAsync(stop);
        await using var transaction = await connection.BeginTransactionAsync(stop);
        await FenceAsync(transaction, stop);
        await work(connection, transaction);
        await transaction.CommitAsync(stop);
    }

    /// <summary>Throws if the token is stale. Otherwise no newer token exists until the transaction ends.</summary>
    public async Task FenceAsync(DbTransaction transaction, CancellationToken stop)
    {
        // FOR SHARE makes the next token wait for this transaction, which the server ends if we fall silent.
        var fence = $"""
            SET LOCAL idle_in_transaction_session_timeout = '15s';
            SET LOCAL tcp_keepalives_idle = '5s';
            SET LOCAL tcp_keepalives_interval = '5s';
            SET LOCAL tcp_user_timeout = '15s';
            SELECT token FROM {_fences} WHERE name = @name FOR SHARE
            """;
        var connection = (NpgsqlConnection)transaction.Connection!;

        if (await QueryAsync(connection, fence, stop) is not long newest || newest != Token)
        {
            throw new InvalidOperationException($"The token {Token} of the lock {name} is stale.");
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (Token > 0)
        {
            Console.WriteLine($"Done with the token {Token} of the lock {name}");
        }

        _timer.Dispose();
        await _heartbeat;
        await using var closing = _session;

        while (_session.State == System.Data.ConnectionState.Open && _handles.TryPop(out var handle))
        {
            await handle.DisposeAsync();
        }
    }

    private async Task TakeAsync(CancellationToken stop)
    {
        await _session.OpenAsync(stop);
        await QueryAsync(_session, "SET idle_session_timeout = '15s'", stop);

        // Advisory locks belong to the whole database, so the key names the schema of the table too.
        const string Schema =
            "SELECT relnamespace::regnamespace::text FROM pg_class WHERE oid = 'fences'::regclass";
        _fences = $"{await QueryAsync(_session, Schema, stop)}.fences";
        Keep(await LockOf($"{_fences}/{name}").TryAcquireWriteLockAsync(TimeSpan.Zero, stop));

        // Earlier copies of this class lock the name alone. A shared lock excludes them, but no other schema.
        Keep(await LockOf(name).TryAcquireReadLockAsync(TimeSpan.Zero, stop));

        // The lock's own session draws the token, so a process that has lost the lock cannot get one.
        const string NextToken = """
            INSERT INTO fences VALUES (@name, 1)
            ON CONFLICT (name) DO UPDATE SET token = fences.token + 1 RETURNING token
            """;
        _lost.CancelAfter(MaxSilence);
        Token = (long)(await QueryAsync(_session, NextToken, stop))!;
        _heartbeat = SendHeartbeatsAsync();
        Console.WriteLine($"Got the token {Token} of the lock {name}");

        PostgresDistributedReaderWriterLock LockOf(string key) => new(new(key, allowHashing: true), _session);

        void Keep(PostgresDistributedReaderWriterLockHandle? handle) =>
            _handles.Push(
                handle ?? throw new InvalidOperationException($"Another process holds the lock {name}.")
            );
    }

    private async Task SendHeartbeatsAsync()
    {
        try
        {
            while (await _timer.WaitForNextTickAsync())
            {
                await QueryAsync(_session, "SELECT 1", CancellationToken.None);
                _lost.CancelAfter(MaxSilence);
            }
        }
        catch (NpgsqlException)
        {
            await _lost.CancelAsync();
        }
    }

    private async Task<object?> QueryAsync(NpgsqlConnection connection, string sql, CancellationToken stop)
    {
        await using var command = new NpgsqlCommand(sql, connection);
        command.Parameters.AddWithValue("name", name);
        return await command.ExecuteScalarAsync(stop);
    }
}
