using Microsoft.Extensions.DependencyInjection;

namespace Swim.Host;

/// <summary>
/// Production checks that look for a call that the application has forgotten. The host finds these checks itself, because a forgotten call registers nothing.
/// </summary>
internal interface IApplicationChecks
{
    /// <summary>Returns the mistakes that prevent startup, each with what to write.</summary>
    IEnumerable<string> FindProblems(
        IServiceProvider services,
        IEnumerable<ServiceDescriptor> registrations,
        SwimNodeOptions options
    );

    /// <summary>Is called when the host begins to start, before the member does.</summary>
    /// <param name="registrations">The registrations of the services, which a check can read without creating a service.</param>
    void Attach(
        IServiceProvider services,
        IEnumerable<ServiceDescriptor> registrations,
        IMemberContext member
    );
}

/// <summary>Records in the container that the call which a check looks for was made. It serves checks that cannot refer to the call's package.</summary>
internal sealed record SatisfiedCheck(ProductionCheck Check);
