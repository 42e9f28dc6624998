using Microsoft.AspNetCore.Routing;
using Swim.Host;
using Swim.Web.SignalR;
using Swim.Yarp;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Lets an application do without sticky sessions.</summary>
public static class SwimAffinityBuilderExtensions
{
    /// <summary>
    /// Forwards a request to the instance that has its client's SignalR connection, Blazor circuit or in-memory session, so that a load
    /// balancer may send it to any instance. If that instance is gone, the request runs where it has arrived.
    /// </summary>
    /// <param name="builder">The builder that <c>AddSwim</c> returned.</param>
    /// <param name="configure">Sets the options, which are shared with <c>AddOwnerForwarding</c>; null for the defaults.</param>
    /// <returns>The builder.</returns>
    /// <exception cref="InvalidOperationException">The application forwards requests in another cluster already.</exception>
    public static ISwimBuilder AddInstanceAffinity(
        this ISwimBuilder builder,
        Action<OwnerForwardingOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        ForwardingServices.Add(builder, configure);
        var (services, name) = (builder.Services, builder.Name);

        if (services.Any(service => service.ServiceType == typeof(InstanceAffinity)))
        {
            return builder;
        }

        services.AddSingleton(new SatisfiedCheck(ProductionCheck.NoAffinity));
        LocalSessions.AddTo(services);
        services.AddSingleton<InstanceToken>();
        services.AddSingleton<InstanceAffinity>();
        services.AddSingleton<MatcherPolicy, HubStopGate>();
        services.AddSingleton<MatcherPolicy, EarlySendPolicy>();
        services.AddSingleton<MatcherPolicy, NegotiationPolicy>();
        services.AddSingleton<MatcherPolicy, HomePolicy>();
        services.AddSingleton(provider =>
            provider.GetMemberContext(name).Attach(effects => new InstanceDirectory(effects)).Shared
        );
        return builder.AddTags(provider => new Dictionary<string, string>
        {
            [InstanceToken.Tag] = provider.GetRequiredService<InstanceToken>().Text,
        });
    }
}
