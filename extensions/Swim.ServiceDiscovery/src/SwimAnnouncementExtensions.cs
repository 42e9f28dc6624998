using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Host;

namespace Swim.ServiceDiscovery;

/// <summary>
/// Extension methods that announce a member's services to the cluster, for service discovery.
/// </summary>
public static class SwimAnnouncementExtensions
{
    private static readonly TimeSpan DefaultDrainTime = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Announces that this instance provides a service, so that other members can call it by name, as in
    /// <c>http://catalog</c>.
    /// </summary>
    /// <remarks>
    /// The announcement is the tag <c>service.NAME</c>. When the host stops, the member drains while its
    /// server still answers, for 5 seconds unless <see cref="SwimOptions.DrainTime"/> is set. While one of
    /// its <see cref="ReadinessOptions">health checks</see> is unhealthy, the instance is called only if no
    /// other one is ready.
    /// </remarks>
    /// <param name="builder">The builder of the member.</param>
    /// <param name="name">
    /// The name of the service, such as <c>catalog</c>: up to 63 lower case letters, digits and hyphens. An endpoint with a
    /// name of its own is <c>_admin.catalog</c>.
    /// </param>
    /// <param name="addresses">
    /// The URLs at which other members call the service, such as <c>https://10.0.0.5:8443</c>, or
    /// <c>http://*:8080</c> for the member's own address. If none are given, the addresses of this host's
    /// server are announced, and each endpoint in Kestrel's configuration is also announced by its name, such
    /// as <c>_grpc.catalog</c>. A server that listens nowhere, such as a test server, announces nothing. The host
    /// fails to start if that leaves several ports with one scheme for the name.
    /// </param>
    /// <exception cref="ArgumentException">The name or an address cannot be used; the message says why.</exception>
    public static ISwimBuilder AnnounceService(
        this ISwimBuilder builder,
        string name,
        params string[] addresses
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(addresses);

        if (!ServiceName.IsValid(name))
        {
            throw new ArgumentException($"'{name}' {ServiceName.Rule}.", nameof(name));
        }

        if (Array.Find(addresses, address => !ServiceAddress.IsValid(address)) is { } wrong)
        {
            throw new ArgumentException($"'{wrong}' {ServiceAddress.Rule}.", nameof(addresses));
        }

        builder.AddDashboardPage<ServicesPage>();
        builder.Services.PostConfigure<SwimOptions>(builder.Name, options =>
            options.DrainTime ??= DefaultDrainTime
        );

        var (services, cluster) = (builder.Services, builder.Name);
        services.AddKeyedSingleton(cluster, new Announcement(name, [.. addresses]));

        if (
            services.Any(service =>
                service.ServiceType == typeof(Announcements) && cluster.Equals(service.ServiceKey)
            )
        )
        {
            return builder;
        }

        services.AddKeyedSingleton(cluster, (provider, _) =>
            new Announcements(provider, cluster, LoggerOf(provider))
        );
        services.AddKeyedSingleton<FirstTagEditor>(cluster, (provider, _) => Readiness(provider).StartAsync);
        return builder.AddTags(provider => Announced(provider).ToTags());

        Announcements Announced(IServiceProvider provider) =>
            provider.GetRequiredKeyedService<Announcements>(cluster);

        ReadinessService Readiness(IServiceProvider provider) =>
            new(provider, cluster, provider.GetMemberContext(cluster).CreateLogger(LoggerOf(provider)));
    }

    private static ILogger LoggerOf(IServiceProvider services) =>
        services.GetService<ILoggerFactory>()?.CreateLogger("Swim.ServiceDiscovery") ?? NullLogger.Instance;
}
