using Medallion.Threading.Postgres;
using Npgsql;

namespace Swim.Partitioning.Tests.Jobs.LockRecipe;

/// <summary>The recipe as release 0.1.0-alpha.0.1233 has printed it. Applications have copies of it, so it must not change.</summary>
internal sealed class ReleasedLock(string name, string connectionString) : IAsyncDisposable
{
    // The server frees the lock after 15 s of silence, so the holder must give up sooner.
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(8);

    private readonly NpgsqlConnection _session = new($"{connectionString};Pooling=false");
    private readonly PeriodicTimer _timer = new(TimeSpan.FromSeconds(2));
    private readonly CancellationTokenSource _lost = new();
    private PostgresDistributedLockHandle? _handle;
    private Task _heartbeat = Task.CompletedTask;

    public long Token { get; private set; }

    public CancellationToken Lost => _lost.Token;

    /// <summary>Throws if another process holds the lock, or if the database does not answer.</summary>
    public static async Task<ReleasedLock> AcquireAsync(string name, string database, CancellationToken stop)
    {
        var held = new ReleasedLock(name, $"{database};Timeout=5;Command Timeout=5");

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
    public async Task WriteAsync(Func<NpgsqlConnection, Task> work, CancellationToken stop)
    {
        await using var connection = new NpgsqlConnection(connectionString);
        await connection.OpenAsync(stop);
        await using var transaction = await connection.BeginTransactionAsync(stop);

        // FOR SHARE makes the next token wait for this transaction, which the server ends if we fall silent.
        const string Fence = """
            SET LOCAL idle_in_transaction_session_timeout = '15s';
            SET LOCAL tcp_keepalives_idle = '5s';
            SET LOCAL tcp_keepalives_interval = '5s';
            SET LOCAL tcp_user_timeout = '15s';
            SELECT token FROM fences WHERE name = @name FOR SHARE
            """;

        if (await QueryAsync(connection, Fence, stop) is not long newest || newest != Token)
        {
            throw new InvalidOperationException($"The token {Token} of the lock {name} is stale.");
        }

        await work(connection);
        await transaction.CommitAsync(stop);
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

        if (_handle is not null && _session.State == System.Data.ConnectionState.Open)
        {
            await _handle.DisposeAsync();
        }
    }

    private async Task TakeAsync(CancellationToken stop)
    {
        await _session.OpenAsync(stop);
        await QueryAsync(_session, "SET idle_session_timeout = '15s'", stop);
        var key = new PostgresAdvisoryLockKey(name, allowHashing: true);
        _handle = await new PostgresDistributedLock(key, _session).TryAcquireAsync(TimeSpan.Zero, stop)
            ?? throw new InvalidOperationException($"Another process holds the lock {name}.");

        // The lock's own session draws the token, so a process that has lost the lock cannot get one.
        const string NextToken = """
            INSERT INTO fences VALUES (@name, 1)
            ON CONFLICT (name) DO UPDATE SET token = fences.token + 1 RETURNING token
            """;
        _lost.CancelAfter(MaxSilence);
        Token = (long)(await QueryAsync(_session, NextToken, stop))!;
        _heartbeat = SendHeartbeatsAsync();
        Console.WriteLine($"Got the token {Token} of the lock {name}");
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
