using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.Infrastructure;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.KeyManagement.Internal;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swim.Host;

namespace Swim.Web.DataProtection;

/// <summary>Puts the shared key ring into a container, in place of ASP.NET Core's own.</summary>
internal static class KeyRingRegistration
{
    // The service key under which the replaced services of ASP.NET Core stay available.
    private static readonly object Replaced = new();

    public static void Add(IServiceCollection services, string cluster, DirectoryInfo? directory)
    {
        if (services.Any(service => service.ServiceType == typeof(KeyRingParts)))
        {
            throw new InvalidOperationException(
                "An application has one key ring. Call PersistKeysToSwim once."
            );
        }

        // The member must be registered first, so that it is started before the key ring waits for it.
        _ = cluster.Length == 0 ? services.AddSwim() : services.AddSwim(cluster);
        services.AddLogging();
        services.AddSingleton(provider => new KeyRingParts(provider, cluster, directory));
        services.AddSingleton(CreateRing);
        services.AddSingleton<IHostedService>(provider => new KeyRingService(Parts(provider).Extension));
        services.AddSingleton<IStartupFilter>(provider => new StartupGate(Parts(provider).Waits));
        services.AddOptions<KeyManagementOptions>().Configure<KeyRingParts>(SetRepository);
        services.AddOptions<KeyManagementOptions>().PostConfigure<KeyRingParts>(SetRepository);

        if (!SetAside<IKeyRingProvider>(services, ServiceLifetime.Transient))
        {
            throw new InvalidOperationException(
                "PersistKeysToSwim needs ASP.NET Core's own IKeyRingProvider. Register no other."
            );
        }

        services.AddSingleton<IKeyRingProvider>(provider => new PreloadGuard(
            Ring(provider),
            Parts(provider).Waits
        ));
        services.Replace(ServiceDescriptor.Singleton(CreateProtectionProvider));

        // The default name is the content root, which would keep instances in different folders from reading each other's cookies.
        if (SetAside<IApplicationDiscriminator>(services, ServiceLifetime.Singleton))
        {
            services.AddSingleton<IApplicationDiscriminator>(provider => new ApplicationName(
                KeyRingParts.DefaultNameOf(provider)
            ));
        }
    }

    private static KeyRingParts Parts(IServiceProvider services) =>
        services.GetRequiredService<KeyRingParts>();

    private static SharedKeyRing Ring(IServiceProvider services) =>
        services.GetRequiredService<SharedKeyRing>();

    /// <summary>Moves ASP.NET Core's implementation of a service to the key <see cref="Replaced"/>; false if the application has its own.</summary>
    private static bool SetAside<TService>(IServiceCollection services, ServiceLifetime lifetime)
    {
        var known = services.Last(service =>
            service.ServiceType == typeof(TService) && !service.IsKeyedService
        );

        if (known.ImplementationType is not { } type || type.Assembly != typeof(XmlKeyManager).Assembly)
        {
            return false;
        }

        services.Remove(known);
        services.Add(new ServiceDescriptor(typeof(TService), Replaced, known.ImplementationType, lifetime));
        return true;
    }

    /// <summary>Runs in the order of registration and again at the end, so that it notices another repository on either side.</summary>
    private static void SetRepository(KeyManagementOptions options, KeyRingParts parts)
    {
        options.XmlRepository ??= parts.Repository;

        if (options.XmlRepository != parts.Repository)
        {
            throw new InvalidOperationException(
                "The application calls PersistKeysToSwim and another PersistKeysTo method. Keep one of them. To keep the keys of PersistKeysToFileSystem, pass its directory to PersistKeysToSwim."
            );
        }
    }

    private static SharedKeyRing CreateRing(IServiceProvider services)
    {
        var parts = Parts(services);
        return new SharedKeyRing(
            services.GetRequiredService<IKeyManager>(),
            () => services.GetRequiredKeyedService<IKeyRingProvider>(Replaced),
            parts.Store.Replica,
            parts.Waits,
            parts.Problems
        );
    }

    private static IDataProtectionProvider CreateProtectionProvider(IServiceProvider services)
    {
        // ASP.NET Core's protectors are internal, and a container is the public way to get them for a given key ring.
        var inner = new ServiceCollection();
        inner.AddSingleton<IKeyRingProvider>(Ring(services));
        inner.AddSingleton(services.GetRequiredService<ILoggerFactory>());
        inner.AddDataProtection(options => options.ApplicationDiscriminator = null);
        using var container = inner.BuildServiceProvider();
        var root = container.GetRequiredService<IDataProtectionProvider>();

        var name = services
            .GetRequiredService<IOptions<DataProtectionOptions>>()
            .Value.ApplicationDiscriminator;

        if (string.IsNullOrEmpty(name))
        {
            return root;
        }

        // Only a directory can have brought keys from the time before this name.
        var former = services.GetKeyedService<IApplicationDiscriminator>(Replaced)?.Discriminator;
        var isRenamed =
            Parts(services).Store.DirectoryName is not null && name == KeyRingParts.DefaultNameOf(services);
        return isRenamed && !string.IsNullOrEmpty(former)
            ? new RenamedProtector(root.CreateProtector(name), root.CreateProtector(former))
            : root.CreateProtector(name);
    }

    private sealed record ApplicationName(string? Discriminator) : IApplicationDiscriminator;
}
