using Microsoft.Extensions.DependencyInjection;

namespace Swim.Host;

/// <summary>Production checks that look for a call that the application has forgotten, so that no call of the application can register them.</summary>
internal interface IApplicationChecks
{
    /// <summary>Is called when the host begins to start, before the member does.</summary>
    /// <param name="registrations">The registrations of the services, which a check can read without creating a service.</param>
    void Attach(
        IServiceProvider services,
        IEnumerable<ServiceDescriptor> registrations,
        IMemberContext member
    );
}

/// <summary>A call puts this into the container to satisfy a check that cannot refer to the call's package.</summary>
internal sealed record SatisfiedCheck(ProductionCheck Check);
