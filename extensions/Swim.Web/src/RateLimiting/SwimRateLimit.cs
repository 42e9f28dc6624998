using System.Globalization;
using System.Threading.RateLimiting;
using Swim.Web.RateLimiting;

namespace Swim.Web;

/// <summary>
/// A named rate limit of the cluster. It makes the limiters of <c>System.Threading.RateLimiting</c>, with one count for all instances.
/// </summary>
/// <remarks>
/// <para>
/// Get it with <c>GetSwimRateLimit</c>. Limiters share a count if they have the same name, key, kind and window. A key is compared by
/// its text, which is case-sensitive.
/// </para>
/// <para>
/// <c>AcquireAsync</c> may wait for the instance that has the count, for at most <see cref="SwimRateLimitOptions.OwnerTimeout"/>.
/// <c>AttemptAcquire</c> never waits, and so fails if only that instance knows the answer. <c>QueueLimit</c> holds for each instance,
/// and <c>AutoReplenishment</c> is ignored.
/// </para>
/// </remarks>
public sealed class SwimRateLimit
{
    private readonly LimitSource _source;

    internal SwimRateLimit(LimitSource source) => _source = source;

    /// <summary>Defines a partition with a fixed window that all instances share, in place of the same method of <see cref="RateLimitPartition"/>.</summary>
    /// <param name="partitionKey">The key, such as a user or an address. Its <c>ToString</c> must tell it from all others.</param>
    /// <param name="factory">Returns the options for a key. It is called often, so it should be quick.</param>
    /// <typeparam name="TKey">The type of the key.</typeparam>
    /// <returns>The partition.</returns>
    public RateLimitPartition<TKey> GetFixedWindowLimiter<TKey>(
        TKey partitionKey,
        Func<TKey, FixedWindowRateLimiterOptions> factory
    ) => Partition(partitionKey, factory, LimiterOptions.Of);

    /// <summary>Defines a partition with a sliding window that all instances share, in place of the same method of <see cref="RateLimitPartition"/>.</summary>
    /// <param name="partitionKey">The key, such as a user or an address. Its <c>ToString</c> must tell it from all others.</param>
    /// <param name="factory">Returns the options for a key. It is called often, so it should be quick.</param>
    /// <typeparam name="TKey">The type of the key.</typeparam>
    /// <returns>The partition.</returns>
    public RateLimitPartition<TKey> GetSlidingWindowLimiter<TKey>(
        TKey partitionKey,
        Func<TKey, SlidingWindowRateLimiterOptions> factory
    ) => Partition(partitionKey, factory, LimiterOptions.Of);

    /// <summary>Defines a partition with a token bucket that all instances share, in place of the same method of <see cref="RateLimitPartition"/>.</summary>
    /// <param name="partitionKey">The key, such as a user or an address. Its <c>ToString</c> must tell it from all others.</param>
    /// <param name="factory">Returns the options for a key. It is called often, so it should be quick.</param>
    /// <typeparam name="TKey">The type of the key.</typeparam>
    /// <returns>The partition.</returns>
    public RateLimitPartition<TKey> GetTokenBucketLimiter<TKey>(
        TKey partitionKey,
        Func<TKey, TokenBucketRateLimiterOptions> factory
    ) => Partition(partitionKey, factory, LimiterOptions.Of);

    /// <summary>Defines a partition with a limit on concurrent requests that all instances share, in place of the same method of <see cref="RateLimitPartition"/>.</summary>
    /// <param name="partitionKey">The key, such as a user or an address. Its <c>ToString</c> must tell it from all others.</param>
    /// <param name="factory">Returns the options for a key. It is called often, so it should be quick.</param>
    /// <typeparam name="TKey">The type of the key.</typeparam>
    /// <returns>The partition.</returns>
    public RateLimitPartition<TKey> GetConcurrencyLimiter<TKey>(
        TKey partitionKey,
        Func<TKey, ConcurrencyLimiterOptions> factory
    ) => Partition(partitionKey, factory, LimiterOptions.Of);

    /// <summary>Creates a limiter with a fixed window that all instances share, for example for a Polly pipeline.</summary>
    /// <param name="options">The options, which should be the same at all instances.</param>
    /// <returns>The limiter.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    public RateLimiter CreateFixedWindowLimiter(FixedWindowRateLimiterOptions options) =>
        new OwnedClusterLimiter(_source, LimiterOptions.Of(options));

    /// <summary>Creates a limiter with a sliding window that all instances share, for example for a Polly pipeline.</summary>
    /// <param name="options">The options, which should be the same at all instances.</param>
    /// <returns>The limiter.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    public RateLimiter CreateSlidingWindowLimiter(SlidingWindowRateLimiterOptions options) =>
        new OwnedClusterLimiter(_source, LimiterOptions.Of(options));

    /// <summary>Creates a limiter with a token bucket that all instances share, for example for a Polly pipeline.</summary>
    /// <param name="options">The options, which should be the same at all instances.</param>
    /// <returns>The limiter.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    public RateLimiter CreateTokenBucketLimiter(TokenBucketRateLimiterOptions options) =>
        new OwnedClusterLimiter(_source, LimiterOptions.Of(options));

    /// <summary>Creates a limiter with a limit on concurrent requests that all instances share, for example for a Polly pipeline.</summary>
    /// <param name="options">The options, which should be the same at all instances.</param>
    /// <returns>The limiter.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    public RateLimiter CreateConcurrencyLimiter(ConcurrencyLimiterOptions options) =>
        new OwnedClusterLimiter(_source, LimiterOptions.Of(options));

    internal RateLimitPartition<TKey> Partition<TKey>(
        TKey partitionKey,
        Func<TKey, LimiterOptions> optionsOf
    ) =>
        RateLimitPartition.Get(partitionKey, key => new ClusterLimiter(_source, TextOf(key), optionsOf(key)));

    private static string TextOf<TKey>(TKey key)
    {
        var text = Convert.ToString(key, CultureInfo.InvariantCulture) ?? "";

        if (key is not (null or string) && text == $"{key.GetType()}")
        {
            throw new ArgumentException(
                $"All keys of the type {text} have the same text, so they would share one count. Use a string or a record as the key, or override ToString.",
                nameof(key)
            );
        }

        return text;
    }

    private RateLimitPartition<TKey> Partition<TKey, TOptions>(
        TKey partitionKey,
        Func<TKey, TOptions> factory,
        Func<TOptions, LimiterOptions> check
    )
    {
        ArgumentNullException.ThrowIfNull(factory);
        return Partition(partitionKey, key => check(factory(key)));
    }
}
