using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Session;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Swim.Web.Checks;

/// <summary>Finds the features of a started application that need more than a load balancer to work on several instances.</summary>
internal sealed class WebFeatures(IServiceProvider services)
{
    // The class is not public.
    private const string BlazorHub = "Microsoft.AspNetCore.Components.Server.ComponentHub";

    // Building the endpoints takes time, so they are read only if the application has the service that a question is about.
    private IReadOnlyList<Endpoint> Endpoints =>
        field ??= services.GetService<EndpointDataSource>()?.Endpoints ?? [];

    private IEnumerable<Type> Hubs =>
        Has<IHubProtocolResolver>()
            ? Endpoints
                .Select(endpoint => endpoint.Metadata.GetMetadata<HubMetadata>()?.HubType)
                .OfType<Type>()
            : [];

    public bool Has<TService>() =>
        services.GetService<IServiceProviderIsService>()?.IsService(typeof(TService)) == true;

    /// <summary>The registration of Data Protection says nothing, because AddAuthentication and AddMvc also make it for an API with JWTs.</summary>
    public IEnumerable<string> UsersOfDataProtection()
    {
        if (services.GetRequiredService<IOptions<AuthenticationOptions>>().Value.Schemes.Any(IssuesTickets))
        {
            yield return "logins";
        }

        if (Has<IAntiforgery>() && Endpoints.Any(ValidatesForms))
        {
            yield return "forms";
        }

        if (Has<ISessionStore>())
        {
            yield return "sessions";
        }

        if (Hubs.Any(hub => hub.FullName == BlazorHub))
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

    public IEnumerable<string> StatesInMemory()
    {
        if (Hubs.Any(hub => hub.FullName == BlazorHub))
        {
            yield return "Blazor Server circuits";
        }

        if (Hubs.Any(hub => hub.FullName != BlazorHub))
        {
            yield return "SignalR connections";
        }

        if (Has<ISessionStore>() && services.GetService<IDistributedCache>() is MemoryDistributedCache)
        {
            yield return "sessions in memory";
        }
    }

    /// <summary>These are cookies and Identity's bearer tokens. A policy scheme has the same interface, but only chooses another scheme.</summary>
    private static bool IssuesTickets(AuthenticationSchemeBuilder scheme) =>
        typeof(IAuthenticationSignInHandler).IsAssignableFrom(scheme.HandlerType)
        && scheme.HandlerType != typeof(PolicySchemeHandler);

    private static bool ValidatesForms(Endpoint endpoint) =>
        endpoint.Metadata.GetMetadata<IAntiforgeryMetadata>() is { RequiresValidation: true }
        || endpoint.Metadata.Any(item =>
            item is ValidateAntiForgeryTokenAttribute or AutoValidateAntiforgeryTokenAttribute
        );
}
