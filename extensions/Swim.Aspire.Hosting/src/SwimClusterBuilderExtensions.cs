using System.Net.Sockets;
using Aspire.Hosting.ApplicationModel;

namespace Aspire.Hosting;

/// <summary>
/// Extension methods that add a Swim cluster to an Aspire AppHost, and make resources its members.
/// </summary>
public static class SwimClusterBuilderExtensions
{
    internal const string EndpointName = "swim";

    /// <summary>
    /// Adds a Swim cluster resource to the AppHost. Resources become its members by calling
    /// <c>WithReference</c> with it.
    /// </summary>
    /// <remarks>
    /// The members encrypt their traffic with the key in the secret parameter <c>NAME-key</c>. A deployment needs a value for that
    /// parameter. Without a value, an AppHost that runs locally makes a key for that run.
    /// </remarks>
    /// <param name="builder">The builder of the AppHost.</param>
    /// <param name="name">The name of the resource, and of the cluster: members of clusters with other names are refused.</param>
    /// <returns>The builder of the cluster.</returns>
    public static IResourceBuilder<SwimClusterResource> AddSwimCluster(
        this IDistributedApplicationBuilder builder,
        [ResourceName] string name
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrWhiteSpace(name);

        return builder
            .AddResource(new SwimClusterResource(name) { Key = ClusterKey.CreateParameter(builder, name) })
            .WithInitialState(new() { ResourceType = "SwimCluster", Properties = [] })
            .ExcludeFromManifest()
            .OnInitializeResource(SeedsWriter.RunAsync);
    }

    /// <summary>
    /// Chooses the parameter that holds the key with which the members of the cluster encrypt their traffic.
    /// </summary>
    /// <param name="cluster">The builder of the cluster.</param>
    /// <param name="key">
    /// A secret parameter with 32 bytes in Base64, as <c>swim keygen</c> makes them. It replaces the
    /// cluster's parameter <c>NAME-key</c>.
    /// </param>
    /// <returns>The builder of the cluster.</returns>
    /// <exception cref="ArgumentException">The parameter is not secret.</exception>
    public static IResourceBuilder<SwimClusterResource> WithEncryption(
        this IResourceBuilder<SwimClusterResource> cluster,
        IResourceBuilder<ParameterResource> key
    )
    {
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentNullException.ThrowIfNull(key);

        if (!key.Resource.Secret)
        {
            throw new ArgumentException(
                $"The key must be a secret parameter, but '{key.Resource.Name}' is shown to all: add it with secret: true.",
                nameof(key)
            );
        }

        cluster.Resource.Key = key.Resource;
        return cluster;
    }

    /// <summary>Makes every replica of a resource a member of a Swim cluster.</summary>
    /// <remarks>
    /// Each replica gets its own address on this machine, the addresses of all other members, and the
    /// cluster's name and key, as environment variables that <c>AddSwim()</c> reads. When the AppHost is
    /// published, the resource gets only the name and the key.
    /// </remarks>
    /// <param name="member">The builder of a project or an executable.</param>
    /// <param name="cluster">The builder of the cluster.</param>
    /// <typeparam name="T">The type of the resource.</typeparam>
    /// <returns>The builder of the resource.</returns>
    /// <exception cref="ArgumentException">
    /// The resource is a container, which the others could not reach, or a member of a cluster already.
    /// </exception>
    public static IResourceBuilder<T> WithReference<T>(
        this IResourceBuilder<T> member,
        IResourceBuilder<SwimClusterResource> cluster
    )
        where T : IResourceWithEnvironment, IResourceWithEndpoints
    {
        ArgumentNullException.ThrowIfNull(member);
        ArgumentNullException.ThrowIfNull(cluster);
        RequireFreeProcess(member.Resource, cluster.Resource);

        member
            .WithAnnotation(new SwimMemberAnnotation(cluster.Resource))
            .WithReferenceRelationship(cluster.Resource)
            .WithEnvironment(context => AddSettings(context.EnvironmentVariables, cluster.Resource));

        return member.ApplicationBuilder.ExecutionContext.IsRunMode
            ? WithAddress(member, cluster.Resource)
            : member;
    }

    private static void RequireFreeProcess(IResource member, SwimClusterResource cluster)
    {
        if (member.IsContainer())
        {
            throw new ArgumentException(
                $"A member must be a project or an executable, but '{member.Name}' is a container, which others cannot reach.",
                nameof(member)
            );
        }

        if (member.TryGetLastAnnotation<SwimMemberAnnotation>(out var annotation))
        {
            throw new ArgumentException(
                $"A resource can be in one cluster only, but '{member.Name}' is in '{annotation.Cluster.Name}' already and cannot join '{cluster.Name}'.",
                nameof(member)
            );
        }
    }

    private static void AddSettings(Dictionary<string, object> variables, SwimClusterResource cluster)
    {
        variables["Swim__ClusterName"] = cluster.Name;

        if (cluster.Key is { } key)
        {
            variables["Swim__Keys__0"] = key;
        }
    }

    // The orchestrator gives each replica a port of its own for an endpoint. What it offers at the port of the endpoint itself is a
    // proxy to any replica, which is no address of a member: so it is not shown.
    private static IResourceBuilder<T> WithAddress<T>(IResourceBuilder<T> member, SwimClusterResource cluster)
        where T : IResourceWithEnvironment, IResourceWithEndpoints
    {
        member
            .WithEndpoint(name: EndpointName, scheme: "udp", protocol: ProtocolType.Udp)
            .WithUrlForEndpoint(EndpointName, url => url.DisplayLocation = UrlDisplayLocation.DetailsOnly);

        var port = member.GetEndpoint(EndpointName).Property(EndpointProperty.TargetPort);

        return member
            .WithEnvironment(SeedsWriter.AddressVariable, $"127.0.0.1:{port}")
            .WithEnvironment(context => context.EnvironmentVariables["Swim__SeedsFile"] = cluster.SeedsFile);
    }
}
