using System.Text.Json.Serialization;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Swim.Host;

namespace Swim.ServiceDiscovery;

/// <summary>
/// Options that select the health checks which decide whether an announced service receives requests, and set
/// how often they run.
/// </summary>
public sealed class ReadinessOptions
{
    /// <summary>
    /// Selects the health checks that decide readiness. The instance is not ready while one of them is
    /// unhealthy.
    /// </summary>
    /// <remarks>
    /// With null, the default, the checks with the tag <c>ready</c> or <c>readiness</c> decide, or all checks
    /// if none has such a tag. With <c>_ => false</c>, the instance is always ready. The check of
    /// <c>AddHealthChecks().AddSwim()</c> never counts.
    /// </remarks>
    [JsonIgnore]
    public Func<HealthCheckRegistration, bool>? Predicate { get; set; }

    /// <summary>
    /// The interval between two runs of a health check that has no
    /// <see cref="HealthCheckRegistration.Period"/> of its own: more than zero and at most one day. With
    /// null, the default, it is 5 seconds, or <see cref="HealthCheckPublisherOptions.Period"/> if that is
    /// shorter.
    /// </summary>
    public TimeSpan? Period { get; set; }

    internal void Validate()
    {
        if (Period is { } period)
        {
            Bounds.RequireDuration(period, $"{nameof(ReadinessOptions)}.{nameof(Period)}");
        }
    }
}
