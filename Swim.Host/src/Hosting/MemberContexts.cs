using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>Attaches an extension, or resolves the service that does. It runs when the host begins to start.</summary>
internal delegate void ExtensionStarter(IServiceProvider services, IMemberContext member);

/// <summary>The ways in which an extension finds its member. No other code looks at the class of a cluster.</summary>
internal static class MemberContexts
{
    /// <summary>Registers an extension, which is attached when the host begins to start, before the member does.</summary>
    public static void AddExtension(this ISwimBuilder builder, ExtensionStarter attach) =>
        builder.Services.AddExtension(builder.Name, attach);

    /// <summary>Registers an extension for a feature that is added through another library's builder, before or after its member is added.</summary>
    public static void AddExtension(
        this IServiceCollection services,
        string cluster,
        ExtensionStarter attach
    ) => services.AddKeyedSingleton(cluster, attach);

    /// <summary>The context of the member that <c>AddSwim</c> has registered under a name, whatever wraps its public interfaces.</summary>
    public static IMemberContext GetMemberContext(this IServiceProvider services, string cluster) =>
        services.GetSwimService(cluster).Context;

    /// <summary>The member that <c>AddSwim</c> has registered under a name, without any wrapper of the application.</summary>
    public static ISwimCluster GetOwnCluster(this IServiceProvider services, string cluster) =>
        services.GetSwimService(cluster);

    /// <summary>The settings of the member that <c>AddSwim</c> has registered under a name. They can be read before the member starts.</summary>
    public static MemberSettings GetMemberSettings(this IServiceProvider services, string cluster) =>
        services.GetRequiredKeyedService<MemberSettings>(cluster);

    /// <inheritdoc cref="CheckBoard.IsDevelopment"/>
    public static bool IsDevelopment(this IServiceProvider services) =>
        services.GetService<TestIsolation>() is not null
        || services.GetService<IHostEnvironment>()?.IsDevelopment() != false;

    /// <exception cref="InvalidOperationException">The application has not added that member.</exception>
    public static SwimService GetSwimService(this IServiceProvider services, string cluster)
    {
        var call = cluster.Length == 0 ? "AddSwim()" : $"AddSwim(\"{cluster}\")";
        return services.GetKeyedService<SwimService>(cluster)
            ?? throw new InvalidOperationException(
                $"This needs a member of a cluster. Also call builder.Services.{call}."
            );
    }

    /// <summary>The context of a node or a service; null for any other class, such as a wrapper.</summary>
    public static IMemberContext? FindContext(this ISwimCluster cluster) =>
        cluster switch
        {
            SwimNode node => node.Context,
            SwimService service => service.Context,
            _ => null,
        };

    /// <inheritdoc cref="IMemberContext.CreateLogger"/>
    public static ILogger CreateLogger(this ISwimCluster cluster, ILogger logger) =>
        cluster.FindContext()?.CreateLogger(logger) ?? new QueuedLog(logger);

    /// <summary>Waits until the member of a service has started, without the warning about a stuck start. A feature calls this before its own work.</summary>
    public static Task WaitForStartAsync(this ISwimCluster cluster, CancellationToken cancellationToken) =>
        cluster.FindContext()?.Started.WaitAsync(cancellationToken) ?? Task.CompletedTask;

    /// <inheritdoc cref="SwimNode.WaitForTagsAsync"/>
    public static Task WaitForTagsAsync(this ISwimCluster cluster, CancellationToken cancellationToken) =>
        cluster switch
        {
            SwimNode node => node.WaitForTagsAsync().WaitAsync(cancellationToken),
            SwimService service => service.WaitForTagsAsync(cancellationToken),
            _ => cluster.WaitWhileJoiningAsync(cancellationToken),
        };

    /// <summary>Waits until a member that has started may own keys (R17.12), or has ended.</summary>
    public static Task WaitForAdmissionAsync(
        this ISwimCluster cluster,
        CancellationToken cancellationToken
    ) =>
        (cluster as SwimNode ?? (cluster as SwimService)?.Running)
            ?.WaitForLifeAsync(life => life.IsAdmitted)
            .WaitAsync(cancellationToken)
        ?? Task.CompletedTask;

    /// <inheritdoc cref="RemovedMembers.RemoveReported"/>
    public static Task<NodeIdentity> RemoveReportedAsync(
        this ISwimCluster cluster,
        MemberRecord<NodeIdentity> record,
        CancellationToken cancellationToken
    ) => ((SwimNode)cluster.GetContext().Cluster!).RemoveReportedAsync(record, cancellationToken);

    /// <summary>Returns the context of a node or a service, or of the running member that a wrapper stands for; null for any other cluster.</summary>
    public static IMemberContext? FindWrappedContext(this ISwimCluster cluster) =>
        cluster.FindContext() ?? RunningNodes.Find(cluster.Identity)?.Context;

    /// <summary>Returns the context that a feature needs, because its guarantee rests on the member's messages.</summary>
    /// <exception cref="ArgumentException">The cluster is no member of this process.</exception>
    public static IMemberContext GetContext(this ISwimCluster cluster) =>
        cluster.FindWrappedContext()
        ?? throw new ArgumentException(
            $"This feature needs a real member, and {cluster.GetType()} is none. Pass a SwimNode, or the ISwimCluster of AddSwim. In a test, use SwimTestCluster or IsolateSwim.",
            nameof(cluster)
        );
}
