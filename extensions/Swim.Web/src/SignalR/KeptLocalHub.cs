using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Swim.Web.SignalR;

/// <summary>A hub that has SignalR's own lifetime manager, and so neither uses the backplane nor waits for it.</summary>
/// <param name="Type">The class of the hub.</param>
internal sealed record KeptLocalHub(Type Type)
{
    /// <summary>Registers SignalR's own manager for one hub. The container prefers this registration to the backplane's registration for all hubs.</summary>
    public static void Add<THub>(IServiceCollection services)
        where THub : Hub
    {
        services.TryAddSingleton<HubLifetimeManager<THub>, DefaultHubLifetimeManager<THub>>();
        services.AddSingleton(new KeptLocalHub(typeof(THub)));
    }

    /// <summary>Keeps Blazor's hub local, because a circuit lives in one process. The hub's class is found by name, because the class is not public.</summary>
    [UnconditionalSuppressMessage(
        "Trimming",
        "IL2057",
        Justification = "An application with Blazor keeps the class, and others need none."
    )]
    [UnconditionalSuppressMessage(
        "Trimming",
        "IL2055",
        Justification = "The type parameter of both classes requires no members."
    )]
    public static void AddBlazor(IServiceCollection services)
    {
        // A constant name would make the trimmer keep Blazor in every application.
        var name = string.Format(null, "{0}.ComponentHub, {0}", "Microsoft.AspNetCore.Components.Server");

        if (RuntimeFeature.IsDynamicCodeSupported && System.Type.GetType(name) is { } hub)
        {
            services.TryAddSingleton(
                typeof(HubLifetimeManager<>).MakeGenericType(hub),
                typeof(DefaultHubLifetimeManager<>).MakeGenericType(hub)
            );
            services.AddSingleton(new KeptLocalHub(hub));
        }
    }
}
