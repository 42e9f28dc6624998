using System.Data.Common;
using System.Diagnostics.CodeAnalysis;

namespace Swim.Host;

/// <summary>
/// Opens the connection of a witness from the application's data source. If the witness loses its connection while the application has exhausted the
/// pool, this class opens a connection outside the pool, for use until the pool has room again. Only the thread of the witness calls this class.
/// </summary>
internal sealed class WitnessConnector(DbDataSource source)
{
    private static readonly TimeSpan MinTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TokenTimeout = TimeSpan.FromSeconds(15);

    // The pending request for a pooled connection. It keeps its place in the pool's queue from one attempt to the next.
    private Task<DbConnection>? _request;

    // The timeout for a pooled connection; null until the pool has given the first connection, which shows how long an ordinary login takes.
    private TimeSpan? _timeout;

    /// <summary>Whether the last connection was opened outside the pool.</summary>
    public bool IsOutsidePool { get; private set; }

    /// <summary>Whether a pooled connection is ready to replace the connection outside the pool.</summary>
    public bool CanReturnToPool => _request is { IsCompletedSuccessfully: true };

    public DbConnection Open()
    {
        if (_timeout is not { } timeout)
        {
            var began = TimeProvider.System.GetTimestamp();
            var first = OpenInPool();
            _timeout = MinTimeout + TimeProvider.System.GetElapsedTime(began);
            return first;
        }

        var request = _request is { IsFaulted: false } waiting ? waiting : BeginRequest();
        IsOutsidePool = Task.WaitAny([request], timeout) < 0;
        _request = IsOutsidePool ? request : null;

        try
        {
            return IsOutsidePool ? OpenOutsidePool() : request.GetAwaiter().GetResult();
        }
        catch (Exception exception) when (IsOutsidePool)
        {
            throw new TimeoutException(
                "The database does not answer, or the pool of its data source is exhausted. In that case, give AddDatabaseWitness a data source of its own. "
                    + $"A connection outside the pool has failed: {exception.Message}",
                exception
            );
        }
    }

    /// <summary>Abandons the pending request. Its connection is returned to the pool as soon as the request completes.</summary>
    public void Abandon()
    {
        _request?.ContinueWith(
            ended =>
            {
                if (ended.Exception is null)
                {
                    ended.Result.Dispose();
                }
            },
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default
        );
        _request = null;
    }

    /// <summary>Requests a pooled connection on a separate thread, because a synchronous request cannot be cancelled.</summary>
    private Task<DbConnection> BeginRequest()
    {
        var request = new Task<DbConnection>(OpenInPool);
        ThreadStarter.Shared.Launch("Swim connector", () => request.RunSynchronously(TaskScheduler.Default));
        return request;
    }

    /// <summary>
    /// Whether an exception means that only asynchronous calls are supported. Synchronous calls are tried first because they need no thread pool, but
    /// a provider of access tokens may refuse them, as Npgsql recommends.
    /// </summary>
    private static bool RefusesSynchronousCall(Exception exception) =>
        exception.GetBaseException() is NotSupportedException or NotImplementedException;

    private DbConnection OpenInPool()
    {
        try
        {
            return source.OpenConnection();
        }
        catch (Exception exception) when (RefusesSynchronousCall(exception))
        {
            return source.OpenConnectionAsync().AsTask().GetAwaiter().GetResult();
        }
    }

    private DbConnection OpenOutsidePool()
    {
        using var template = source.CreateConnection();
        var connection = CopyOf(template, $"{source.ConnectionString};Pooling=false");

        try
        {
            connection.Open();
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Creates a connection like the template, with another connection string. It uses Npgsql's CloneWith if present, because Npgsql leaves the
    /// password out of the connection string of a data source, and only that method adds the password again.
    /// </summary>
    [UnconditionalSuppressMessage(
        "Trimming",
        "IL2075",
        Justification = "If the method was trimmed, the factory makes the connection, as for other drivers."
    )]
    private static DbConnection CopyOf(DbConnection template, string connectionString)
    {
        if (template.GetType().GetMethod("CloneWith", [typeof(string)]) is { } cloneWith)
        {
            try
            {
                return cloneWith.CreateDelegate<Func<string, DbConnection>>(template)(connectionString);
            }
            catch (Exception exception) when (RefusesSynchronousCall(exception))
            {
                return CopyWithToken(template, connectionString)
                    ?? throw new NotSupportedException(
                        "The password provider of the data source refuses a synchronous call.",
                        exception
                    );
            }
        }

        var connection = DbProviderFactories.GetFactory(template)?.CreateConnection()
            ?? throw new NotSupportedException("The driver has no factory for connections.");
        connection.ConnectionString = connectionString;
        return connection;
    }

    /// <summary>
    /// Copies a connection with CloneWithAsync, which Npgsql has since version 9; returns null if that method is missing. The result is read by
    /// reflection, because it is a ValueTask of a type that this library cannot name.
    /// </summary>
    [UnconditionalSuppressMessage(
        "Trimming",
        "IL2075",
        Justification = "If a member was trimmed, the result is null, and the hint names the cause."
    )]
    private static DbConnection? CopyWithToken(DbConnection template, string connectionString)
    {
        var pending = template
            .GetType()
            .GetMethod("CloneWithAsync", [typeof(string), typeof(CancellationToken)])
            ?.Invoke(template, [connectionString, CancellationToken.None]);

        if (pending?.GetType().GetMethod("AsTask")?.Invoke(pending, null) is not Task copying)
        {
            return null;
        }

        // A password provider that never answers must not block the thread of the witness.
        if (Task.WaitAny([copying], TokenTimeout) < 0)
        {
            throw new TimeoutException("The password provider of the data source does not answer.");
        }

        copying.GetAwaiter().GetResult();
        return copying.GetType().GetProperty("Result")?.GetValue(copying) as DbConnection;
    }
}
