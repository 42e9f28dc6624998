using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Swim.Host;

/// <summary>Answers the queries of one name.</summary>
internal sealed record NamedQueryHandler(string Name, QueryHandler Handler);

/// <summary>
/// Extension methods that configure a member's options, seeds, tags, and query and broadcast handlers.
/// </summary>
public static class SwimBuilderExtensions
{
    /// <summary>
    /// Reads the member's settings from the given configuration section instead of the section <c>Swim</c>.
    /// </summary>
    /// <param name="builder">The builder of the member.</param>
    /// <param name="section">
    /// The section, such as <c>configuration.GetSection(SwimOptions.SectionName)</c>.
    /// </param>
    public static ISwimBuilder Bind(this ISwimBuilder builder, IConfiguration section)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(section);

        if (section is IConfigurationSection chosen)
        {
            builder.Services.AddSingleton(new SettingsSource(builder.Name, chosen.Path, IsChosen: true));
        }

        builder.Services.AddSingleton<IOptionsChangeTokenSource<SwimOptions>>(
            new ConfigurationChangeTokenSource<SwimOptions>(builder.Name, section)
        );
        builder
            .Services.AddOptions<SwimOptions>(builder.Name)
            .Configure<IServiceProvider>(
                (options, services) => SettingsBinder.Read(section, options, services)
            );
        return builder;
    }

    /// <summary>
    /// Registers a callback that sets the member's options. It runs after all settings that were added before
    /// it.
    /// </summary>
    /// <param name="builder">The builder of the member.</param>
    /// <param name="configure">Sets the options.</param>
    public static ISwimBuilder Configure(this ISwimBuilder builder, Action<SwimOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(configure);
        builder.Services.Configure(builder.Name, configure);
        return builder;
    }

    /// <summary>
    /// Registers a provider of seeds, which are the addresses through which the member joins. The container
    /// creates the provider once, and disposes it.
    /// </summary>
    /// <param name="builder">The builder of the member.</param>
    /// <param name="create">Creates the provider from the services of the host.</param>
    public static ISwimBuilder AddSeeds(
        this ISwimBuilder builder,
        Func<IServiceProvider, ISeedProvider> create
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(create);
        builder.Services.AddKeyedSingleton(builder.Name, (services, _) => create(services));
        return builder;
    }

    /// <summary>
    /// Adds all addresses of a DNS name as seeds. The name is resolved each time the seeds are contacted.
    /// </summary>
    /// <param name="builder">The builder of the member.</param>
    /// <param name="host">The DNS name, such as <c>swim.default.svc.cluster.local</c>.</param>
    /// <param name="port">The port at which all members listen, from 1 to 65,535.</param>
    /// <exception cref="ArgumentException">The host is not a DNS name, or the port is out of bounds.</exception>
    public static ISwimBuilder AddDnsSeeds(this ISwimBuilder builder, string host, int port)
    {
        var seeds = new DnsSeedProvider(host, port);
        return builder.AddSeeds(_ => seeds);
    }

    /// <summary>
    /// Registers a callback that supplies tags which are known only at run time, such as the addresses of the
    /// web server.
    /// </summary>
    /// <remarks>
    /// The callback runs once, after all other hosted services have started.
    /// <see cref="ISwimCluster.UpdateTagsAsync"/> keeps these tags, unless it sets a tag with the same key.
    /// </remarks>
    /// <param name="builder">The builder of the member.</param>
    /// <param name="create">Creates the tags from the services of the host.</param>
    public static ISwimBuilder AddTags(
        this ISwimBuilder builder,
        Func<IServiceProvider, IReadOnlyDictionary<string, string>> create
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(create);
        builder.Services.AddKeyedSingleton(builder.Name, new TagSource(create));
        return builder;
    }

    /// <summary>
    /// Makes the member drain at shutdown until the application's own work is done, such as its last game or upload.
    /// </summary>
    /// <remarks>
    /// The member sets the tag <see cref="MemberMetadata.DrainingTag"/>, waits for <see cref="SwimOptions.DrainTime"/>, and then calls all
    /// conditions. It leaves when they have completed, and only then does the host stop its other services, in whatever order they were registered.
    /// The token is cancelled five seconds before the host's shutdown timeout, or after five sixths of a timeout below 30 seconds.
    /// </remarks>
    /// <param name="builder">The builder of the member.</param>
    /// <param name="waitAsync">Gets the services of the host, and completes when the member may leave. An exception is logged, and ends that wait.</param>
    public static ISwimBuilder AddDrainCondition(
        this ISwimBuilder builder,
        Func<IServiceProvider, CancellationToken, Task> waitAsync
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(waitAsync);
        builder.Services.AddKeyedSingleton(builder.Name, new DrainCondition(waitAsync));
        return builder;
    }

    /// <summary>
    /// Registers the handler that answers the queries with the given name, from other members and from the
    /// local one.
    /// </summary>
    /// <param name="builder">The builder of the member.</param>
    /// <param name="name">The name of the queries, of 1 to 80 characters. Each name has one handler: the last.</param>
    /// <param name="create">Creates the handler from the services of the host, once.</param>
    public static ISwimBuilder AddQueryHandler(
        this ISwimBuilder builder,
        string name,
        Func<IServiceProvider, QueryHandler> create
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(create);
        Bounds.RequireName(name, nameof(name));
        builder.Services.AddKeyedSingleton(builder.Name, (services, _) =>
            new NamedQueryHandler(name, create(services))
        );
        return builder;
    }

    /// <summary>Registers a callback that answers the queries with the given name with UTF-8 text.</summary>
    /// <param name="builder">The builder of the member.</param>
    /// <param name="name">The name of the queries, of 1 to 80 characters. Each name has one handler: the last.</param>
    /// <param name="answer">Creates the answer from the services of the host and the query.</param>
    public static ISwimBuilder AddQueryHandler(
        this ISwimBuilder builder,
        string name,
        Func<IServiceProvider, ClusterQuery, string> answer
    )
    {
        ArgumentNullException.ThrowIfNull(answer);
        return builder.AddQueryHandler(name, services =>
            (query, _) => new(Encoding.UTF8.GetBytes(answer(services, query)))
        );
    }

    /// <summary>
    /// Registers the handler of custom broadcasts. Without a handler, the member rejects them.
    /// </summary>
    /// <param name="builder">The builder of the member.</param>
    /// <param name="create">Creates the handler from the services of the host.</param>
    /// <typeparam name="TKey">The type of the key by which the handler identifies a broadcast.</typeparam>
    public static ISwimBuilder AddBroadcastHandler<TKey>(
        this ISwimBuilder builder,
        Func<IServiceProvider, IBroadcastHandler<NodeIdentity, TKey>> create
    )
        where TKey : IInvalidates<TKey>
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(create);

        builder.Services.AddKeyedSingleton<NodeStarter>(builder.Name, (services, _) =>
            options =>
                SwimNode.StartIn(services.GetSwimService(builder.Name).Context, options, create(services))
        );
        return builder;
    }
}
