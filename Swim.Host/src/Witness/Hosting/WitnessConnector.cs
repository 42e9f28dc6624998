using System.Data.Common;
using System.Diagnostics.CodeAnalysis;

namespace Swim.Host;

/// <summary>
/// Opens the connection of a witness from the application's data source. If the witness loses it while the application has exhausted the pool,
/// this class opens one outside the pool, until the pool has one again. Only the thread of the witness calls it.
/// </summary>
internal sealed class WitnessConnector(DbDataSource source)
{
    private static readonly TimeSpan MinTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TokenTimeout = TimeSpan.FromSeconds(15);

    // The request that waits in the pool. It keeps its place there from one attempt to the next.
    private Task<DbConnection>? _request;

    // How long the pool may take; null until it has given a connection, which shows how slow an ordinary login is.
    private TimeSpan? _timeout;

    /// <summary>Whether the last connection was opened outside the pool.</summary>
    public bool IsOutsidePool { get; private set; }

    /// <summary>Whether the pool has a connection ready that is to replace the one outside it.</summary>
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

    /// <summary>Returns the connection of a waiting request to the pool as soon as it comes.</summary>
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

    /// <summary>A synchronous request cannot be cancelled, so it waits on a thread of its own.</summary>
    private Task<DbConnection> BeginRequest()
    {
        var request = new Task<DbConnection>(OpenInPool);
        ThreadStarter.Shared.Launch("Swim connector", () => request.RunSynchronously(TaskScheduler.Default));
        return request;
    }

    /// <summary>A synchronous call needs no thread pool. But a provider of access tokens may refuse it, as Npgsql recommends.</summary>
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

    /// <summary>Npgsql leaves the password out of the connection string of a data source, and only its method CloneWith adds it again.</summary>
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

        var connection =
            DbProviderFactories.GetFactory(template)?.CreateConnection()
            ?? throw new NotSupportedException("The driver has no factory for connections.");
        connection.ConnectionString = connectionString;
        return connection;
    }

    /// <summary>Npgsql has CloneWithAsync since version 9. It returns a ValueTask of a type that this library cannot name.</summary>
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

        // A provider that never answers must not hold the thread of the witness.
        if (Task.WaitAny([copying], TokenTimeout) < 0)
        {
            throw new TimeoutException("The password provider of the data source does not answer.");
        }

        copying.GetAwaiter().GetResult();
        return copying.GetType().GetProperty("Result")?.GetValue(copying) as DbConnection;
    }
}
