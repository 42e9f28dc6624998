using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.TestKit;

/// <summary>Wraps a registered service, as an application does for metrics or for a tenant's prefix.</summary>
public static class Wrapping
{
    public static IServiceCollection Wrap<T>(
        this IServiceCollection services,
        Func<T, T> wrap,
        ServiceLifetime lifetime = ServiceLifetime.Singleton,
        object? key = null
    )
        where T : class
    {
        var inner = services.Last(one => one.ServiceType == typeof(T) && Equals(one.ServiceKey, key));
        services.Remove(inner);
        services.Add(
            new ServiceDescriptor(typeof(T), key, (provider, _) => wrap((T)Create(provider)), lifetime)
        );
        return services;

        object Create(IServiceProvider provider) =>
            inner.IsKeyedService
                ? inner.KeyedImplementationFactory!(provider, key)
                : inner.ImplementationFactory?.Invoke(provider)
                    ?? ActivatorUtilities.CreateInstance(provider, inner.ImplementationType!);
    }

    /// <summary>Wraps an interface in an object that passes each call on.</summary>
    public static IServiceCollection Wrap<T>(this IServiceCollection services)
        where T : class =>
        services.Wrap<T>(inner =>
        {
            var wrapper = DispatchProxy.Create<T, PassingProxy>();
            ((PassingProxy)(object)wrapper).Inner = inner;
            return wrapper;
        });
}

public class PassingProxy : DispatchProxy
{
    public object? Inner { get; set; }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
        targetMethod?.Invoke(Inner, args);
}
