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
/// its text, which is case-sensitive unless you call <see cref="IgnoringCase"/>.
/// </para>
/// <para>
/// <c>AcquireAsync</c> may wait for the instance that has the count, for at most <see cref="SwimRateLimitOptions.OwnerTimeout"/>.
/// <c>AttemptAcquire</c> blocks its thread for that time, except in ASP.NET Core's middleware.
/// <c>QueueLimit</c> holds for each instance, and permits come back with time even if <c>AutoReplenishment</c> is false.
/// </para>
/// </remarks>
public sealed class SwimRateLimit
{
    private readonly LimitSource _source;
    private SwimRateLimit? _ignoringCase;

    internal SwimRateLimit(LimitSource source) => _source = source;

    /// <summary>
    /// Returns this limit with keys that are compared without case, as user names and e-mail addresses should be. It takes the place of
    /// <see cref="StringComparer.OrdinalIgnoreCase"/> in <c>PartitionedRateLimiter.Create</c>, which other instances cannot use.
    /// </summary>
    /// <returns>The limit.</returns>
    public SwimRateLimit IgnoringCase() => _ignoringCase ??= new(_source with { IgnoresCase = true });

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
    ) => Partition(partitionKey, factory, LimiterOptions.OfPartition);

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
    /// <returns>The limiter. It has no key, so all limiters that this overload makes with this name and period share one count. Only one of them may be a whole partition, and at most four may exist outside of partitions.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    public RateLimiter CreateFixedWindowLimiter(FixedWindowRateLimiterOptions options) =>
        new KeylessLimiter(_source, LimiterOptions.Of(options));

    /// <summary>Creates a limiter with a fixed window for one key, for example in <see cref="RateLimitPartition.Get"/> or in a chain.</summary>
    /// <param name="key">The key, such as a user or an address. Its <c>ToString</c> must tell it from all others.</param>
    /// <param name="options">The options, which should be the same at all instances.</param>
    /// <typeparam name="TKey">The type of the key.</typeparam>
    /// <returns>The limiter, which shares its count with those of the same key at all instances.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    public RateLimiter CreateFixedWindowLimiter<TKey>(TKey key, FixedWindowRateLimiterOptions options) =>
        new CreatedLimiter(_source, TextOf(key), LimiterOptions.Of(options));

    /// <summary>Creates a limiter with a sliding window that all instances share, for example for a Polly pipeline.</summary>
    /// <param name="options">The options, which should be the same at all instances.</param>
    /// <returns>The limiter. It has no key, so all limiters that this overload makes with this name and period share one count. Only one of them may be a whole partition, and at most four may exist outside of partitions.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    public RateLimiter CreateSlidingWindowLimiter(SlidingWindowRateLimiterOptions options) =>
        new KeylessLimiter(_source, LimiterOptions.Of(options));

    /// <summary>Creates a limiter with a sliding window for one key, for example in <see cref="RateLimitPartition.Get"/> or in a chain.</summary>
    /// <param name="key">The key, such as a user or an address. Its <c>ToString</c> must tell it from all others.</param>
    /// <param name="options">The options, which should be the same at all instances.</param>
    /// <typeparam name="TKey">The type of the key.</typeparam>
    /// <returns>The limiter, which shares its count with those of the same key at all instances.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    public RateLimiter CreateSlidingWindowLimiter<TKey>(TKey key, SlidingWindowRateLimiterOptions options) =>
        new CreatedLimiter(_source, TextOf(key), LimiterOptions.Of(options));

    /// <summary>Creates a limiter with a token bucket that all instances share, for example for a Polly pipeline.</summary>
    /// <param name="options">The options, which should be the same at all instances.</param>
    /// <returns>The limiter. It has no key, so all limiters that this overload makes with this name and period share one count. Only one of them may be a whole partition, and at most four may exist outside of partitions.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    public RateLimiter CreateTokenBucketLimiter(TokenBucketRateLimiterOptions options) =>
        new KeylessLimiter(_source, LimiterOptions.Of(options));

    /// <summary>Creates a limiter with a token bucket for one key, for example in <see cref="RateLimitPartition.Get"/> or in a chain.</summary>
    /// <param name="key">The key, such as a user or an address. Its <c>ToString</c> must tell it from all others.</param>
    /// <param name="options">The options, which should be the same at all instances.</param>
    /// <typeparam name="TKey">The type of the key.</typeparam>
    /// <returns>The limiter, which shares its count with those of the same key at all instances.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    public RateLimiter CreateTokenBucketLimiter<TKey>(TKey key, TokenBucketRateLimiterOptions options) =>
        new CreatedLimiter(
            _source,
            TextOf(key),
            options is { AutoReplenishment: false }
                ? LimiterOptions.OfPartition(options)
                : LimiterOptions.Of(options)
        );

    /// <summary>Creates a limiter with a limit on concurrent requests that all instances share, for example for a Polly pipeline.</summary>
    /// <param name="options">The options, which should be the same at all instances.</param>
    /// <returns>The limiter. It has no key, so all limiters that this overload makes with this name share one count. Only one of them may be a whole partition, and at most four may exist outside of partitions.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    public RateLimiter CreateConcurrencyLimiter(ConcurrencyLimiterOptions options) =>
        new KeylessLimiter(_source, LimiterOptions.Of(options));

    /// <summary>Creates a limiter with a limit on concurrent requests for one key, for example in <see cref="RateLimitPartition.Get"/> or in a chain.</summary>
    /// <param name="key">The key, such as a user or an address. Its <c>ToString</c> must tell it from all others.</param>
    /// <param name="options">The options, which should be the same at all instances.</param>
    /// <typeparam name="TKey">The type of the key.</typeparam>
    /// <returns>The limiter, which shares its count with those of the same key at all instances.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    public RateLimiter CreateConcurrencyLimiter<TKey>(TKey key, ConcurrencyLimiterOptions options) =>
        new CreatedLimiter(_source, TextOf(key), LimiterOptions.Of(options));

    internal RateLimitPartition<TKey> Partition<TKey>(
        TKey partitionKey,
        Func<TKey, LimiterOptions> optionsOf
    ) =>
        RateLimitPartition.Get(partitionKey, key => new PartitionLimiter(
            _source,
            TextOf(key),
            optionsOf(key)
        ));

    private string TextOf<TKey>(TKey key)
    {
        var text = Convert.ToString(key, CultureInfo.InvariantCulture) ?? "";

        if (key is not (null or string) && text == $"{key.GetType()}")
        {
            throw new ArgumentException(
                $"All keys of the type {text} have the same text, so they would share one count. Use a string or a record as the key, or override ToString.",
                nameof(key)
            );
        }

        return _source.IgnoresCase ? text.ToUpperInvariant() : text;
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
