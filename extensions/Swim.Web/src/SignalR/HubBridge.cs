using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.Web.SignalR;

/// <summary>The other backplane of a hub that has two, as far as Swim's backplane must know it.</summary>
internal interface IFormerBackplane
{
    /// <summary>
    /// A false connection id that ends the excluded ids of a message which was also sent through the former backplane. An instance that has the
    /// former backplane ignores the message. Any other instance, of any release, takes the id for an unknown connection.
    /// </summary>
    const string BridgedId = "swim:bridged";

    /// <summary>Repeats in the former backplane a group change that another instance has made for a connection of this instance.</summary>
    Task ChangeGroupAsync(GroupChange change);
}

/// <summary>Registers the <see cref="BridgedHubLifetimeManager{THub}"/> over the two backplanes of a container.</summary>
internal static class HubBridge
{
    public const string FormerKey = "swim:former-backplane";
    public const string SwimKey = "swim:backplane";

    /// <summary>
    /// Remembers the lifetime managers registered so far, because Swim's manager replaces the first registration, which may be the former
    /// backplane's.
    /// </summary>
    public static void RememberManagers(IServiceCollection services) =>
        services.AddSingleton(new EarlierManagers(ManagersIn(services)));

    public static void Add(IServiceCollection services)
    {
        var managers = services
            .Select(service => service.ImplementationInstance)
            .OfType<EarlierManagers>()
            .SelectMany(earlier => earlier.Registrations)
            .Concat(ManagersIn(services))
            .ToList();
        var swim = managers.Find(one => one.ImplementationType == typeof(SwimHubLifetimeManager<>));
        var former = managers.FindLast(one =>
            one.ImplementationType != typeof(DefaultHubLifetimeManager<>)
            && one.ImplementationType?.Assembly != typeof(HubBridge).Assembly
        );

        if (swim is null || former is null)
        {
            throw new InvalidOperationException(
                "KeepBackplaneBesideSwim needs two backplanes. Call it after AddSwim() and the method of the other one, such as AddStackExchangeRedis. If the application has only Swim's, remove the call."
            );
        }

        services.AddKeyedSingleton(typeof(HubLifetimeManager<>), FormerKey, former.ImplementationType!);
        services.AddKeyedSingleton(typeof(HubLifetimeManager<>), SwimKey, swim.ImplementationType!);
        services.AddSingleton(typeof(HubLifetimeManager<>), typeof(BridgedHubLifetimeManager<>));
    }

    private static ServiceDescriptor[] ManagersIn(IServiceCollection services) =>
        [
            .. services.Where(service =>
                service.ServiceType == typeof(HubLifetimeManager<>) && !service.IsKeyedService
            ),
        ];

    private sealed record EarlierManagers(ServiceDescriptor[] Registrations);
}
