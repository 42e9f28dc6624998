using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Components.Server;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.Session;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Swim.Host;

namespace Swim.Web.Checks;

/// <summary>
/// Finds the features of an application that need more than a load balancer to work on several instances. It reads only services, because building
/// the endpoints takes seconds in a large application, and would keep that from adding routes and conventions later.
/// </summary>
internal sealed class WebFeatures(IServiceProvider services)
{
    private bool HasBlazorServer => Has<IConfigureOptions<CircuitOptions>>();

    public bool Has<TService>() =>
        services.GetService<IServiceProviderIsService>()?.IsService(typeof(TService)) == true;

    public bool Satisfies(ProductionCheck check) =>
        services.GetServices<SatisfiedCheck>().Any(one => one.Check == check);

    /// <summary>The registration of Data Protection says nothing, because AddAuthentication and AddMvc also make it for an API with JWTs.</summary>
    public IEnumerable<string> UsersOfDataProtection()
    {
        if (services.GetRequiredService<IOptions<AuthenticationOptions>>().Value.Schemes.Any(IssuesTickets))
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

    /// <summary>Whether the application has chosen a repository, or has replaced the classes that would use one.</summary>
    public bool HasKeyStore() =>
        services.GetRequiredService<IOptions<KeyManagementOptions>>().Value.XmlRepository is not null
        || services.GetService<IKeyManager>() is not XmlKeyManager
        || services.GetService<IDataProtectionProvider>()?.GetType().Assembly
            != typeof(XmlKeyManager).Assembly;

    public IEnumerable<string> StatesInMemory(ApplicationUses uses)
    {
        if (HasBlazorServer)
        {
            yield return "Blazor Server circuits";
        }
        else if ((Has<IHubProtocolResolver>() && uses.Calls("MapHub")) || uses.Calls("MapConnectionHandler"))
        {
            yield return "SignalR connections";
        }

        if (Has<ISessionStore>() && services.GetService<IDistributedCache>() is MemoryDistributedCache)
        {
            yield return "sessions in memory";
        }
    }

    /// <summary>These are cookies and Identity's bearer tokens. A policy scheme has the same interface, but only chooses another scheme.</summary>
    private bool IssuesTickets(AuthenticationSchemeBuilder scheme) =>
        typeof(IAuthenticationSignInHandler).IsAssignableFrom(scheme.HandlerType)
        && scheme.HandlerType != typeof(PolicySchemeHandler)
        && !HasOwnProtection(scheme);

    private bool HasOwnProtection(AuthenticationSchemeBuilder scheme) =>
        scheme.HandlerType == typeof(CookieAuthenticationHandler)
        && services
            .GetRequiredService<IOptionsMonitor<CookieAuthenticationOptions>>()
            .Get(scheme.Name)
            .DataProtectionProvider != services.GetService<IDataProtectionProvider>();
}
