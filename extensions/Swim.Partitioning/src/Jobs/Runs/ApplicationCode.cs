using System.Diagnostics;
using System.Runtime.ExceptionServices;
using Microsoft.Extensions.DependencyInjection;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Calls the code of jobs and workers, so that its outcome arrives whatever else that code does wrong.</summary>
internal static class ApplicationCode
{
    /// <summary>Begins the code without any lock. The exception that comes back can be printed without another exception.</summary>
    public static void BeginWork(this IExtensionEffects effects, Func<Task> work, Action<Exception?> ended)
    {
        effects.Begin(RunAsync, ended);

        async Task RunAsync()
        {
            try
            {
                await work().ConfigureAwait(false);
            }
            catch (Exception exception)
            {
                if (IsPrintable(exception))
                {
                    throw;
                }

                throw StandInFor(exception);
            }
        }
    }

    /// <summary>
    /// R22.6: runs a job, and throws if it returns after its cancellation, because a loop that checks its token returns with work left. A later cancellation,
    /// as during the disposal of its scope, does not undo its success.
    /// </summary>
    public static async Task RunToEndAsync(Func<CancellationToken, Task> job, CancellationToken stop)
    {
        await job(stop).ConfigureAwait(false);
        stop.ThrowIfCancellationRequested();
    }

    /// <summary>Runs the code in a new scope. An exception from the disposal of that scope never replaces one of the code.</summary>
    /// <param name="services">The services of the host.</param>
    /// <param name="notDisposed">Gets the exception of the disposal, and whether the code has succeeded.</param>
    public static async Task RunInScopeAsync(
        IServiceProvider services,
        Func<IServiceProvider, Task> work,
        Action<Exception, bool> notDisposed
    )
    {
        var scope = services.CreateAsyncScope();
        var hasSucceeded = false;

        try
        {
            await work(scope.ServiceProvider).ConfigureAwait(false);
            hasSucceeded = true;
        }
        finally
        {
            try
            {
                await scope.DisposeAsync().ConfigureAwait(false);
            }
            catch (Exception exception)
            {
                notDisposed(exception, hasSucceeded);
            }
        }
    }

    private static bool IsPrintable(Exception exception)
    {
        var type = exception.GetType();

        // Thousands of workers can be cancelled at once, and a stack trace is slow to print.
        if (
            exception.InnerException is null
            && (type == typeof(OperationCanceledException) || type == typeof(TaskCanceledException))
        )
        {
            return true;
        }

        try
        {
            return exception.ToString() is not null && ActiveRun.TextOf(exception) is not null;
        }
        catch (Exception)
        {
            return false;
        }
    }

    private static Exception StandInFor(Exception exception)
    {
        var message = $"The code has thrown {exception.GetType().Name}, whose message cannot be read.";
        return ExceptionDispatchInfo.SetRemoteStackTrace(
            exception is OperationCanceledException
                ? new OperationCanceledException(message)
                : new InvalidOperationException(message),
            new StackTrace(exception, fNeedFileInfo: true).ToString()
        );
    }
}
