using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Host;

namespace Swim.Caching;

/// <summary>The backplane of one cache in the container. Any kind of cache is added through this.</summary>
internal sealed class CacheRegistration
{
    private readonly Action<IServiceProvider> _resolveCache;
    private string _cluster;

    private CacheRegistration(
        string cluster,
        string topic,
        ClusterCacheOptions options,
        Action<IServiceProvider> resolveCache
    )
    {
        _resolveCache = resolveCache;
        _cluster = cluster;
        Topic = topic;
        Options = options;
    }

    public string Topic { get; private set; }

    public ClusterCacheOptions Options { get; private set; }

    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    public static ClusterCacheOptions OptionsOf(Action<ClusterCacheOptions>? configure)
    {
        var options = new ClusterCacheOptions();
        configure?.Invoke(options);
        options.Validate();
        return options;
    }

    public static bool IsTaken(ISwimBuilder builder, string topic) =>
        builder.Services.Any(service =>
            service.ServiceKey is CacheRegistration other
            && other._cluster == builder.Name
            && other.Topic == topic
        );

    /// <summary>Adds a backplane, which runs while the host does.</summary>
    /// <param name="builder">The builder of the member.</param>
    /// <param name="topic">The name of the backplane's messages and events, and of the member's tag.</param>
    /// <param name="resolveCache">Resolves the cache, which must have attached itself to <see cref="BackplaneOf"/> then.</param>
    /// <exception cref="InvalidOperationException">Another cache of the member has this topic.</exception>
    public static CacheRegistration Add(
        ISwimBuilder builder,
        string topic,
        ClusterCacheOptions options,
        Action<IServiceProvider> resolveCache
    )
    {
        RequireFree(builder, topic);
        var registration = new CacheRegistration(builder.Name, topic, options, resolveCache);
        builder.Services.AddKeyedSingleton(registration, (services, _) => registration.Create(services));
        registration.AddTo(builder);
        return registration;
    }

    /// <summary>Adds a check that returns a problem which prevents startup, or null.</summary>
    public static void AddCheck(ISwimBuilder builder, Func<IServiceProvider, string?> find) =>
        builder.Services.AddKeyedSingleton<StartupCheck>(builder.Name, (services, _) => _ => find(services));

    public static ILogger LoggerOf(IServiceProvider services) =>
        services.GetService<ILoggerFactory>()?.CreateLogger(Backplane.LogCategory) ?? NullLogger.Instance;

    public Backplane BackplaneOf(IServiceProvider services) =>
        services.GetRequiredKeyedService<Backplane>(this);

    /// <summary>Gives the cache another member, another topic and other options, before the container is built.</summary>
    /// <exception cref="InvalidOperationException">Another cache of the member has this topic.</exception>
    public void Change(ISwimBuilder builder, string topic, ClusterCacheOptions options)
    {
        if (topic != Topic || builder.Name != _cluster)
        {
            RequireFree(builder, topic);
        }

        if (builder.Name != _cluster)
        {
            AddTo(builder);
        }

        _cluster = builder.Name;
        Topic = topic;
        Options = options;
    }

    private static void RequireFree(ISwimBuilder builder, string topic)
    {
        if (IsTaken(builder, topic))
        {
            throw new InvalidOperationException(
                $"Two caches of this service would share their removals as {topic}. Add each cache once, and give each its own Name."
            );
        }
    }

    /// <summary>Adds the cache's tag and its start to a member. Both callbacks check that the cache has not since moved to another member.</summary>
    private void AddTo(ISwimBuilder builder)
    {
        builder.AddTags(_ =>
            builder.Name == _cluster ? new Dictionary<string, string> { [Topic] = "on" } : []
        );
        builder.AddExtension(Start);

        void Start(IServiceProvider services, IMemberContext member)
        {
            if (builder.Name == _cluster)
            {
                _resolveCache(services);
                var backplane = BackplaneOf(services);
                backplane.Start();
                backplane.Driver.When(member.Started, _ =>
                    member
                        .Cluster?.GetPages()
                        .GetOrAdd(CachesPage.PageName, () => new CachesPage())
                        ?.Add(backplane)
                );
            }
        }
    }

    private Backplane Create(IServiceProvider services) =>
        new(services.GetMemberContext(_cluster), Topic, Options, LoggerOf(services));
}
