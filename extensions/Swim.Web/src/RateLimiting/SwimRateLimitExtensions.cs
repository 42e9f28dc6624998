using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.RateLimiting;
using Swim.Host;
using Swim.Web;
using Swim.Web.RateLimiting;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Extension methods for rate limits that have one count for all instances.</summary>
public static class SwimRateLimitExtensions
{
    /// <summary>Lets this instance use the cluster's rate limits, and count its part of their keys.</summary>
    /// <param name="builder">The builder that <c>AddSwim</c> returned.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <returns>The builder.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    /// <exception cref="InvalidOperationException">Another member of this application has rate limits.</exception>
    /// <example>
    /// <code>
    /// builder.Services.AddSwim().AddClusterRateLimits();
    /// builder.Services.AddRateLimiter(limits => limits.AddSwimFixedWindowLimiter("search", window =>
    /// {
    ///     window.PermitLimit = 100;
    ///     window.Window = TimeSpan.FromMinutes(1);
    /// }));
    /// </code>
    /// </example>
    public static ISwimBuilder AddClusterRateLimits(
        this ISwimBuilder builder,
        Action<SwimRateLimitOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        var registration = LimitRegistration.Of(builder);
        configure?.Invoke(registration.Options);
        registration.Options.Checked();
        return builder;
    }

    /// <summary>Returns a named rate limit for the request that the middleware is limiting. A refused request gets <c>Retry-After</c>.</summary>
    /// <param name="context">The request.</param>
    /// <param name="name">The name of the limit in the whole cluster, of 1 to 64 characters. An instance can have 256 names.</param>
    /// <returns>The limit, which stands in place of <see cref="RateLimitPartition"/>.</returns>
    /// <exception cref="InvalidOperationException"><see cref="AddClusterRateLimits"/> was not called, or there are too many names.</exception>
    public static SwimRateLimit GetSwimRateLimit(this HttpContext context, string name)
    {
        ArgumentNullException.ThrowIfNull(context);
        return NamedLimits.In(context.RequestServices).Get(name, isForRequests: true);
    }

    /// <summary>Returns a named rate limit for anything but incoming requests, such as calls to another service.</summary>
    /// <param name="services">The services of the application.</param>
    /// <param name="name">The name of the limit in the whole cluster, of 1 to 64 characters. An instance can have 256 names.</param>
    /// <returns>The limit.</returns>
    /// <exception cref="InvalidOperationException"><see cref="AddClusterRateLimits"/> was not called, or there are too many names.</exception>
    public static SwimRateLimit GetSwimRateLimit(this IServiceProvider services, string name)
    {
        ArgumentNullException.ThrowIfNull(services);
        return NamedLimits.In(services).Get(name, isForRequests: false);
    }

    /// <summary>Adds a policy with a fixed window that all instances share, in place of <c>AddFixedWindowLimiter</c>.</summary>
    /// <param name="options">The options of the middleware.</param>
    /// <param name="policyName">The name of the policy, which is also that of its limit in the whole cluster.</param>
    /// <param name="configureOptions">Sets the options of the limiter.</param>
    /// <returns>The options of the middleware.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    public static RateLimiterOptions AddSwimFixedWindowLimiter(
        this RateLimiterOptions options,
        string policyName,
        Action<FixedWindowRateLimiterOptions> configureOptions
    ) => AddPolicy(options, policyName, configureOptions, LimiterOptions.Of);

    /// <summary>Adds a policy with a sliding window that all instances share, in place of <c>AddSlidingWindowLimiter</c>.</summary>
    /// <param name="options">The options of the middleware.</param>
    /// <param name="policyName">The name of the policy, which is also that of its limit in the whole cluster.</param>
    /// <param name="configureOptions">Sets the options of the limiter.</param>
    /// <returns>The options of the middleware.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    public static RateLimiterOptions AddSwimSlidingWindowLimiter(
        this RateLimiterOptions options,
        string policyName,
        Action<SlidingWindowRateLimiterOptions> configureOptions
    ) => AddPolicy(options, policyName, configureOptions, LimiterOptions.Of);

    /// <summary>Adds a policy with a token bucket that all instances share, in place of <c>AddTokenBucketLimiter</c>.</summary>
    /// <param name="options">The options of the middleware.</param>
    /// <param name="policyName">The name of the policy, which is also that of its limit in the whole cluster.</param>
    /// <param name="configureOptions">Sets the options of the limiter.</param>
    /// <returns>The options of the middleware.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    public static RateLimiterOptions AddSwimTokenBucketLimiter(
        this RateLimiterOptions options,
        string policyName,
        Action<TokenBucketRateLimiterOptions> configureOptions
    ) => AddPolicy(options, policyName, configureOptions, LimiterOptions.OfPartition);

    /// <summary>Adds a policy with a limit on concurrent requests that all instances share, in place of <c>AddConcurrencyLimiter</c>.</summary>
    /// <param name="options">The options of the middleware.</param>
    /// <param name="policyName">The name of the policy, which is also that of its limit in the whole cluster.</param>
    /// <param name="configureOptions">Sets the options of the limiter.</param>
    /// <returns>The options of the middleware.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    public static RateLimiterOptions AddSwimConcurrencyLimiter(
        this RateLimiterOptions options,
        string policyName,
        Action<ConcurrencyLimiterOptions> configureOptions
    ) => AddPolicy(options, policyName, configureOptions, LimiterOptions.Of);

    private static RateLimiterOptions AddPolicy<TOptions>(
        RateLimiterOptions options,
        string policyName,
        Action<TOptions> configureOptions,
        Func<TOptions, LimiterOptions> check
    )
        where TOptions : new()
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(configureOptions);
        NamedLimits.RequireName(policyName, nameof(policyName));
        var configured = new TOptions();
        configureOptions(configured);
        var limiter = check(configured);
        return options.AddPolicy(policyName, context =>
            context.GetSwimRateLimit(policyName).Partition("", _ => limiter)
        );
    }
}
