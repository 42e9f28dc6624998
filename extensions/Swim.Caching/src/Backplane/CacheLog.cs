using Microsoft.Extensions.Logging;

namespace Swim.Caching;

/// <summary>The log messages of caches. Their ids are stable.</summary>
internal static partial class CacheLog
{
    [LoggerMessage(1, LogLevel.Information, "The memory of {Cache} was cleared, because {Reason}")]
    public static partial void Cleared(ILogger logger, string cache, string reason);

    [LoggerMessage(
        2,
        LogLevel.Warning,
        "Removals from {Cache} cannot be sent; the others clear their memory once they can. {Reason}"
    )]
    public static partial void NotSent(ILogger logger, string cache, string reason);

    [LoggerMessage(3, LogLevel.Warning, "The entries of {Cache} {Effect} for now, because {Reason}")]
    public static partial void Distrusted(ILogger logger, string cache, string effect, string reason);

    [LoggerMessage(
        4,
        LogLevel.Information,
        "{Cache} misses no more removals, so new entries live as long as their options say"
    )]
    public static partial void Trusted(ILogger logger, string cache);

    [LoggerMessage(
        5,
        LogLevel.Warning,
        "This instance stops, and its last removals from {Cache} may not have reached the others, because {Reason}"
    )]
    public static partial void NotDelivered(ILogger logger, string cache, string reason);

    [LoggerMessage(
        6,
        LogLevel.Warning,
        "A removal from {Cache} was not confirmed by {Instance}, and has waited until the memory of that instance expired"
    )]
    public static partial void NotConfirmed(ILogger logger, string cache, string instance);

    [LoggerMessage(
        7,
        LogLevel.Warning,
        "The second level of {Cache} may keep an old value until it expires, because removing it failed"
    )]
    public static partial void NotRepaired(ILogger logger, Exception exception, string cache);

    [LoggerMessage(
        8,
        LogLevel.Warning,
        "Removals from the HybridCache with the key {Key} do not reach other instances. {Advice}"
    )]
    public static partial void LeftOut(ILogger logger, string key, string advice);

    [LoggerMessage(
        9,
        LogLevel.Error,
        "{Cache} gets no more removals, so its entries expire after MaxStaleTime. Restart this instance"
    )]
    public static partial void Failed(ILogger logger, Exception exception, string cache);

    [LoggerMessage(
        10,
        LogLevel.Warning,
        "Changes of {Cache} reach no other instance, because its default entry options have SkipBackplaneNotifications. Remove that option, because Swim's backplane does not need it"
    )]
    public static partial void StaysLocal(ILogger logger, string cache);

    [LoggerMessage(
        11,
        LogLevel.Information,
        "Changes of the HybridCache with the key {Key} remove its entries at the other instances too, because AddClusterCache includes keyed caches. To keep it local, set IncludeKeyedCaches to false"
    )]
    public static partial void TakenUnasked(ILogger logger, object key);

    [LoggerMessage(
        12,
        LogLevel.Warning,
        "The handler of {Cache} has failed, so it is told to clear everything"
    )]
    public static partial void HandlerFailed(ILogger logger, Exception exception, string cache);

    [LoggerMessage(
        13,
        LogLevel.Warning,
        "The handler of {Cache} is too slow for MaxStaleTime, so it is told to clear everything. Let it only drop entries, and check that the thread pool is not starved"
    )]
    public static partial void HandlerLate(ILogger logger, string cache);

    [LoggerMessage(
        14,
        LogLevel.Warning,
        "The second level of {Cache} is a {Type}, which seems to wrap the cache of AddDistributedMemoryCache. It would keep values that other instances have removed. Use a shared store, or set DisableDistributedCache in the flags of the entries"
    )]
    public static partial void SecondLevelSeemsLocal(ILogger logger, string cache, string type);

    [LoggerMessage(
        15,
        LogLevel.Warning,
        "The HybridCache with the key {Key} is not Microsoft's, so AddClusterCache has left it out. If it wraps a cache of AddKeyedHybridCache, call AddClusterCache before you wrap that"
    )]
    public static partial void MayBeLeftOut(ILogger logger, object key);
}
