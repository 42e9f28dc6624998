using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.Host;

/// <summary>Attaches an extension, or resolves the service that does. It runs when the host begins to start.</summary>
internal delegate void ExtensionStarter(IServiceProvider services, IMemberContext member);

/// <summary>The ways in which an extension finds its member. No other code looks at the class of a cluster.</summary>
internal static class MemberContexts
{
    private static readonly ConditionalWeakTable<ISwimCluster, Lazy<MemberContext>> OfForeign = [];

    /// <summary>Has an extension attached when the host begins to start, before the member does.</summary>
    public static void AddExtension(this ISwimBuilder builder, ExtensionStarter attach) =>
        builder.Services.AddExtension(builder.Name, attach);

    /// <summary>The same for a feature that is added through another library's builder, before or after its member.</summary>
    public static void AddExtension(
        this IServiceCollection services,
        string cluster,
        ExtensionStarter attach
    ) => services.AddKeyedSingleton(cluster, attach);

    /// <summary>The context of the member that <c>AddSwim</c> has registered under a name, whatever wraps its public interfaces.</summary>
    public static IMemberContext GetMemberContext(this IServiceProvider services, string cluster) =>
        services.GetRequiredKeyedService<SwimService>(cluster).Context;

    /// <summary>The context of a node or a service; null for any other class, whose context is known only once it has started.</summary>
    public static IMemberContext? FindContext(this ISwimCluster cluster) =>
        cluster switch
        {
            SwimNode node => node.Context,
            SwimService service => service.Context,
            _ => null,
        };

    /// <summary>
    /// The context of any cluster. One that the application has implemented must have started. If it wraps a member of this process, it has
    /// that member's context, because a feature needs the member's channels for its guarantee.
    /// </summary>
    public static IMemberContext GetContext(this ISwimCluster cluster) =>
        cluster.FindContext()
        ?? RunningNodes.Find(cluster.Identity)?.Context
        ?? OfForeign.GetValue(cluster, _ => new(() => MemberContext.OfForeign(cluster))).Value;
}
