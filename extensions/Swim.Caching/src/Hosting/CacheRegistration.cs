using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Host;

namespace Swim.Caching;

/// <summary>The backplane of one cache in the container, and the service that runs it. Any kind of cache is added through this.</summary>
internal sealed class CacheRegistration
{
    private string _cluster;

    private CacheRegistration(string cluster, string topic, ClusterCacheOptions options)
    {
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
    /// <param name="topic">The name of its messages and events, and of the member's tag.</param>
    /// <param name="options">Its options.</param>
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
        var registration = new CacheRegistration(builder.Name, topic, options);
        builder.Services.AddKeyedSingleton(registration, (services, _) => registration.Create(services));
        builder.Services.AddSingleton<IHostedService>(services =>
        {
            resolveCache(services);
            return new BackplaneService(
                registration.BackplaneOf(services),
                services.GetRequiredKeyedService<ISwimCluster>(registration._cluster),
                services.GetRequiredKeyedService<ISwimMessenger>(registration._cluster)
            );
        });
        registration.AddTag(builder);
        return registration;
    }

    public static ILogger LoggerOf(IServiceProvider services) =>
        services.GetService<ILogger<BackplaneService>>() ?? NullLogger<BackplaneService>.Instance;

    public Backplane BackplaneOf(IServiceProvider services) =>
        services.GetRequiredKeyedService<Backplane>(this);

    /// <summary>Gives it another member, another topic and other options, before the container is built.</summary>
    /// <exception cref="InvalidOperationException">Another cache of the member has this topic.</exception>
    public void Change(ISwimBuilder builder, string topic, ClusterCacheOptions options)
    {
        if (topic != Topic || builder.Name != _cluster)
        {
            RequireFree(builder, topic);
        }

        AddTag(builder);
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

    private void AddTag(ISwimBuilder builder) =>
        builder.AddTags(_ =>
            builder.Name == _cluster ? new Dictionary<string, string> { [Topic] = "on" } : []
        );

    private Backplane Create(IServiceProvider services) =>
        new(
            Topic,
            Options,
            services.GetService<TimeProvider>() ?? TimeProvider.System,
            new CacheMetrics(services.GetService<IMeterFactory>(), Topic, _cluster is "" ? null : _cluster),
            new QueuedLog(LoggerOf(services)) { NeverWaits = true }
        );
}
