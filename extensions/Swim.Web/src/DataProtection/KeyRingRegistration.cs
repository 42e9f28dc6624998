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

        if (HasOwnProtectionProvider(services))
        {
            throw new InvalidOperationException(
                "PersistKeysToSwim would replace the application's own IDataProtectionProvider. To wrap that service, call PersistKeysToSwim first."
            );
        }

        // The member must be registered first, so that it is started before the key ring waits for it.
        _ = cluster.Length == 0 ? services.AddSwim() : services.AddSwim(cluster);
        services.AddLogging();
        services.AddSingleton(provider => new KeyRingParts(provider, cluster, directory));
        services.TryAddSingleton(provider =>
            DefaultFolder.Find(provider.GetRequiredService<ILoggerFactory>())
        );
        services.AddKeyedSingleton<StartupCheck>(cluster, (provider, key) =>
            _ => Parts(provider).Guard.FindOtherDeployment()
        );
        services.AddSingleton(CreateRing);
        services.AddSingleton<IHostedService>(CreateService);
        services.AddSingleton<IStartupFilter>(provider => Parts(provider).Gate);

        // The first step keeps ASP.NET Core from choosing a repository, and the second finds one that the application has set.
        services
            .AddOptions<KeyManagementOptions>()
            .Configure<KeyRingParts>((options, parts) => options.XmlRepository ??= parts.Repository)
            .PostConfigure<KeyRingParts>((options, parts) => parts.ReplaceRepository(options));

        if (!SetAside<IKeyRingProvider>(services, ServiceLifetime.Transient))
        {
            throw new InvalidOperationException(
                "PersistKeysToSwim needs ASP.NET Core's own IKeyRingProvider. Register no other, and wrap it only after this call."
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
            services.AddSingleton<IApplicationDiscriminator>(provider => new DefaultName(provider));
        }
    }

    /// <summary>The name that ASP.NET Core gives an application that sets none, which is its content root.</summary>
    public static string? ContentRootOf(IServiceProvider services) =>
        services.GetKeyedService<IApplicationDiscriminator>(Replaced)?.Discriminator?.Trim();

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

    private static bool HasOwnProtectionProvider(IServiceCollection services) =>
        services.LastOrDefault(one =>
            one.ServiceType == typeof(IDataProtectionProvider) && !one.IsKeyedService
        )
            is { } known
        && known.ImplementationFactory?.Target?.GetType().Assembly != typeof(XmlKeyManager).Assembly;

    private static KeyRingService CreateService(IServiceProvider services)
    {
        // Reading the options runs KeyRingParts.ReplaceRepository, which must happen before the member starts.
        _ = services.GetRequiredService<IOptions<KeyManagementOptions>>().Value;
        return new KeyRingService(Parts(services), services.GetService<IHostApplicationLifetime>());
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

        var parts = Parts(services);

        if (name != parts.Names.Default || parts.Names.ContentRoot is not { Length: > 0 } contentRoot)
        {
            return root.CreateProtector(name);
        }

        // Instances without Swim still use the former repository, and know only the content root.
        var (current, other) =
            parts.Store.Former is not null && !parts.Names.IsChosen
                ? (contentRoot, name)
                : (name, contentRoot);
        return new RenamedProtector(
            root.CreateProtector(current),
            root.CreateProtector,
            other,
            parts.Store.Replica
        );
    }
}
