using System.Reflection;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Components.Server;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.KeyManagement.Internal;
using Microsoft.AspNetCore.Session;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Swim.Host;

namespace Swim.Web.Checks;

/// <summary>
/// Finds the features of an application that need more than a load balancer to work on several instances.
/// <para>
/// This class reads registrations and assemblies, and never creates a service, options or endpoints of the application. The code that creates those
/// may depend on data that arrives after the start, and ASP.NET Core would cache an early result or exception for all requests.
/// </para>
/// </summary>
internal sealed class WebFeatures(IServiceProvider services, IEnumerable<ServiceDescriptor> registrations)
{
    /// <summary>What the application's own assembly refers to.</summary>
    public ApplicationUses Uses => field ??= new(FindApplication());

    private bool HasBlazorServer => Has<IConfigureOptions<CircuitOptions>>();

    public bool Has<TService>() =>
        services.GetService<IServiceProviderIsService>()?.IsService(typeof(TService)) == true;

    public bool Satisfies(ProductionCheck check) =>
        services.GetServices<SatisfiedCheck>().Any(one => one.Check == check);

    /// <summary>
    /// Names the features that use Data Protection. The registration of Data Protection alone proves no use, because AddAuthentication and AddMvc
    /// also register it for an API with JWTs.
    /// </summary>
    public IEnumerable<string> UsersOfDataProtection()
    {
        if (registrations.Select(one => one.ServiceType).Distinct().Any(IssuesTickets))
        {
            yield return "logins";
        }

        if (Has<IAntiforgery>())
        {
            yield return "forms";
        }

        if (Has<ISessionStore>())
        {
            yield return "sessions";
        }

        if (HasBlazorServer)
        {
            yield return "Blazor pages";
        }
    }

    /// <summary>
    /// Whether the application has chosen a repository, or has replaced the classes that would use one. If it has replaced none, the hosted
    /// service of Data Protection has already built the options that are read here.
    /// </summary>
    public bool HasKeyStore() =>
        !RegistrationsOf<IHostedService>().Any(IsOfDataProtection)
        || !IsOfDataProtection(RegistrationsOf<IKeyRingProvider>().LastOrDefault())
        || !IsOfDataProtection(RegistrationsOf<IKeyManager>().LastOrDefault())
        || !IsOfDataProtection(RegistrationsOf<IDataProtectionProvider>().LastOrDefault())
        || services.GetRequiredService<IOptions<KeyManagementOptions>>().Value.XmlRepository is not null;

    public IEnumerable<string> StatesInMemory()
    {
        if (HasBlazorServer)
        {
            yield return "Blazor Server circuits";
        }
        else if ((Has<IHubProtocolResolver>() && Uses.Calls("MapHub")) || Uses.Calls("MapConnectionHandler"))
        {
            yield return "SignalR connections";
        }

        if (
            Has<ISessionStore>()
            && SourceOf(RegistrationsOf<IDistributedCache>().LastOrDefault())
                == typeof(MemoryDistributedCache)
        )
        {
            yield return "sessions in memory";
        }
    }

    /// <summary>The class of a service, or the class of the factory that will create it.</summary>
    private static Type? SourceOf(ServiceDescriptor? registration) =>
        registration?.ImplementationType
        ?? registration?.ImplementationInstance?.GetType()
        ?? registration?.ImplementationFactory?.Target?.GetType();

    private static bool IsOfDataProtection(ServiceDescriptor? registration) =>
        SourceOf(registration)?.Assembly == typeof(XmlKeyManager).Assembly;

    private IEnumerable<ServiceDescriptor> RegistrationsOf<TService>() =>
        registrations.Where(one => one.ServiceType == typeof(TService) && !one.IsKeyedService);

    private Assembly? FindApplication()
    {
        var name = services.GetService<IHostEnvironment>()?.ApplicationName;
        return Array.Find(AppDomain.CurrentDomain.GetAssemblies(), one => one.GetName().Name == name);
    }

    /// <summary>
    /// Whether an authentication handler issues tickets with the application's Data Protection keys, as those of cookies and of Identity's bearer
    /// tokens do. A policy scheme has the same interface, but only chooses another scheme.
    /// </summary>
    private bool IssuesTickets(Type handler) =>
        typeof(IAuthenticationSignInHandler).IsAssignableFrom(handler)
        && handler != typeof(PolicySchemeHandler)
        && !(handler == typeof(CookieAuthenticationHandler) && HasOwnCookieProtection());

    /// <summary>Whether the application, or a library that configures a cookie, has code that gives a cookie keys of its own.</summary>
    private bool HasOwnCookieProtection() =>
        RegistrationsOf<IConfigureOptions<CookieAuthenticationOptions>>()
            .Concat(RegistrationsOf<IPostConfigureOptions<CookieAuthenticationOptions>>())
            .Select(one =>
                one.ImplementationInstance switch
                {
                    ConfigureNamedOptions<CookieAuthenticationOptions> early =>
                        early.Action?.Target?.GetType(),
                    PostConfigureOptions<CookieAuthenticationOptions> late => late.Action?.Target?.GetType(),
                    _ => SourceOf(one),
                }
            )
            .Select(source => source?.Assembly)
            .Distinct()
            .Select(assembly => new ApplicationUses(assembly))
            .Prepend(Uses)
            .Any(uses => uses.Calls($"set_{nameof(CookieAuthenticationOptions.DataProtectionProvider)}"));
}
