using Microsoft.Extensions.Logging;

namespace Swim.Partitioning;

/// <summary>The log messages of keyed workers. Their ids are stable.</summary>
internal static partial class WorkerLog
{
    [LoggerMessage(40, LogLevel.Debug, "The worker {Worker} for {Key} begins, with the number {Number}")]
    public static partial void Begins(ILogger logger, string worker, string key, long number);

    [LoggerMessage(41, LogLevel.Debug, "The worker {Worker} for {Key} has ended after its cancellation")]
    public static partial void Cancelled(ILogger logger, string worker, string key);

    [LoggerMessage(
        42,
        LogLevel.Information,
        "The worker {Worker} for {Key} has returned, and is not started again until its key moves"
    )]
    public static partial void Returned(ILogger logger, string worker, string key);

    [LoggerMessage(
        43,
        LogLevel.Error,
        "The worker {Worker} for {Key} failed, and starts again in {Seconds:0.#} s"
    )]
    public static partial void Failed(
        ILogger logger,
        Exception exception,
        string worker,
        string key,
        double seconds
    );

    [LoggerMessage(44, LogLevel.Warning, "The worker {Worker} for {Key} failed after its cancellation")]
    public static partial void FailedToEnd(ILogger logger, Exception exception, string worker, string key);

    [LoggerMessage(45, LogLevel.Error, "The keys of the workers {Worker} cannot be read")]
    public static partial void KeysFailed(ILogger logger, Exception exception, string worker);

    [LoggerMessage(
        46,
        LogLevel.Information,
        "{Count} of the workers {Worker} move to members that have fewer"
    )]
    public static partial void Moves(ILogger logger, int count, string worker);

    [LoggerMessage(
        47,
        LogLevel.Warning,
        "The workers {Worker} continue without a majority, with the members that this one reaches, {Count} in all. If the others still run, a key can have two workers"
    )]
    public static partial void ContinuesAlone(ILogger logger, string worker, int count);

    [LoggerMessage(
        48,
        LogLevel.Warning,
        "This member leaves the workers {Worker} to the others until it can read their keys again, as the others can"
    )]
    public static partial void StandsBack(ILogger logger, string worker);

    [LoggerMessage(
        49,
        LogLevel.Information,
        "This member now has {Count} of the {Keys} keys of the workers {Worker}, and had {Before} before"
    )]
    public static partial void Share(ILogger logger, int count, int keys, string worker, int before);

    [LoggerMessage(
        50,
        LogLevel.Information,
        "The list of keys of the workers {Worker} is empty, so none of them runs"
    )]
    public static partial void NoKeys(ILogger logger, string worker);

    [LoggerMessage(
        51,
        LogLevel.Warning,
        "{Count} of the workers {Worker} still run, but this member stops and cannot wait any longer. Unless this process ends now, these keys get a second worker: {Keys}. Pass the CancellationToken on, or raise HostOptions.ShutdownTimeout"
    )]
    public static partial void OutliveMember(ILogger logger, int count, string worker, string keys);

    [LoggerMessage(
        52,
        LogLevel.Warning,
        "A service of the workers {Worker} has thrown an exception when it was disposed"
    )]
    public static partial void NotDisposed(ILogger logger, Exception exception, string worker);

    [LoggerMessage(
        54,
        LogLevel.Warning,
        "The worker {Worker} for {Key} has failed {Failures} times in a row at this member, so another member takes it over. Further workers may follow"
    )]
    public static partial void HandsOver(ILogger logger, string worker, string key, int failures);

    [LoggerMessage(
        56,
        LogLevel.Warning,
        "{Count} instances in a row have crashed or were lost while they ran the workers {Worker} for {Keys}, so their next attempt may wait for up to {Seconds:0} s. Check whether a key with the highest count crashes its process, for example by using too much memory. If the processes were killed from outside, the option WaitAfterCrashes = false turns the wait off"
    )]
    public static partial void KeepCrashing(
        ILogger logger,
        int count,
        string worker,
        string keys,
        double seconds
    );
}
