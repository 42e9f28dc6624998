using System.Data.Common;
using System.Diagnostics.CodeAnalysis;

namespace Swim.Host;

/// <summary>
/// Opens the connection of a witness. It asks the application's data source first. If that has no connection to give, because the application
/// has exhausted the pool, it opens one outside the pool. Only the thread of the witness calls it.
/// </summary>
internal sealed class WitnessConnector(DbDataSource source)
{
    private static readonly TimeSpan PoolPatience = TimeSpan.FromSeconds(1);

    // The request that waits in the pool. It keeps its place there from one attempt to the next.
    private Task<DbConnection>? _request;

    /// <summary>Whether the last connection was opened outside the pool.</summary>
    public bool IsOutsidePool { get; private set; }

    public DbConnection Open()
    {
        // A synchronous request cannot be cancelled, so it waits on a thread of its own.
        var request = _request ??= Task.Factory.StartNew(
            OpenInPool,
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );

        try
        {
            if (Task.WaitAny([request], PoolPatience) < 0)
            {
                var connection = OpenOutsidePool();
                IsOutsidePool = true;
                Abandon();
                return connection;
            }
        }
        catch (Exception exception) when (!request.IsCompleted)
        {
            throw new TimeoutException(
                "The database does not answer, or the pool of its data source is exhausted. In that case, give AddDatabaseWitness a data source of its own. "
                    + $"A connection outside the pool has failed: {exception.Message}",
                exception
            );
        }
        catch (Exception)
        {
            // The pool has answered meanwhile, and its answer counts.
        }

        _request = null;
        IsOutsidePool = false;
        return request.GetAwaiter().GetResult();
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

    /// <summary>A synchronous open needs no thread pool. But a provider of access tokens may refuse it, as Npgsql recommends.</summary>
    private DbConnection OpenInPool()
    {
        try
        {
            return source.OpenConnection();
        }
        catch (Exception exception)
            when (exception.GetBaseException() is NotSupportedException or NotImplementedException)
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
            return cloneWith.CreateDelegate<Func<string, DbConnection>>(template)(connectionString);
        }

        var connection =
            DbProviderFactories.GetFactory(template)?.CreateConnection()
            ?? throw new NotSupportedException("The driver has no factory for connections.");
        connection.ConnectionString = connectionString;
        return connection;
    }
}
