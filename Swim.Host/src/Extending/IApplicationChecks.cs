namespace Swim.Host;

/// <summary>Production checks that look for a call that the application has forgotten, so that no call of the application can register them.</summary>
internal interface IApplicationChecks
{
    /// <summary>Is called when the host begins to start, before the member does.</summary>
    void Attach(IServiceProvider services, IMemberContext member);
}

/// <summary>Is in the container if the application has called <c>AddInstanceAffinity</c>, whose package the checks cannot refer to.</summary>
internal sealed class AffinityMark;
