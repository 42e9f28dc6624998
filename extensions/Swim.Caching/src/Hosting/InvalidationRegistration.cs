using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Swim.Host;

namespace Swim.Caching;

/// <summary>Registers the handler, the publisher and the backplane of an application's own cache.</summary>
internal static class InvalidationRegistration<
    [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler
>
    where THandler : class, ISwimInvalidationHandler
{
    private static string Name => typeof(THandler).Name;

    public static void Add(ISwimBuilder builder, ClusterCacheOptions options)
    {
        var registrations = builder.Services;

        if (registrations.Any(one => one.ServiceType == typeof(InvalidationPublisher<THandler>)))
        {
            throw new InvalidOperationException(
                $"AddClusterInvalidation was already called for {Name}. Give each cache its own handler class."
            );
        }

        var registration = CacheRegistration.Add(
            builder,
            $"swim:invalidation.{options.Name}",
            options,
            Attach
        );
        registrations.TryAddSingleton<THandler>();
        registrations.AddSingleton(services => new InvalidationPublisher<THandler>(
            registration.BackplaneOf(services)
        ));
        registrations.AddSingleton<ISwimInvalidationPublisher<THandler>>(PublisherOf);

        // The publisher does not depend on the handler, so one class can be the handler and have the publisher injected.
        void Attach(IServiceProvider services)
        {
            RequireOneObject(registrations);
            var backplane = PublisherOf(services).Backplane;
            backplane.Attach(new ApplicationCache(backplane, services.GetRequiredService<THandler>()));
        }
    }

    private static InvalidationPublisher<THandler> PublisherOf(IServiceProvider services) =>
        services.GetRequiredService<InvalidationPublisher<THandler>>();

    /// <summary>
    /// Throws if the container would create several objects of the handler's class, because the application would then read another cache than Swim
    /// invalidates.
    /// </summary>
    private static void RequireOneObject(IServiceCollection registrations)
    {
        var own = registrations.LastOrDefault(one =>
            one.ServiceType == typeof(THandler) && !one.IsKeyedService
        );

        if (own is { Lifetime: not ServiceLifetime.Singleton })
        {
            throw new InvalidOperationException(
                $"{Name} handles invalidations, so it must be a singleton, but it is registered as {own.Lifetime}. Use AddSingleton, or write a separate handler that creates a scope."
            );
        }

        var second = registrations.FirstOrDefault(one =>
            one.ServiceType != typeof(THandler)
            && (one.ImplementationType ?? one.ImplementationInstance?.GetType()) == typeof(THandler)
        );

        if (own?.ImplementationType is not null && second?.ServiceType.Name is { } service)
        {
            throw new InvalidOperationException(
                $"The {service} of this service would be a second {Name}, which gets no invalidations. Write the handler as a separate class, which takes your cache in its constructor."
            );
        }
    }
}
