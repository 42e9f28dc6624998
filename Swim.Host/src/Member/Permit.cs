namespace Swim.Host;

/// <summary>
/// R17.12: what a member may do now. Jobs, workers, ownership, caches, logins and key changes read this value, and nothing else grants these rights. The
/// default value permits nothing.
/// </summary>
internal readonly record struct Permit
{
    /// <summary>How long a wait for other instances counts as normal. Until then the log only informs of the wait, because it usually ends by itself.</summary>
    public static readonly TimeSpan NormalWait = TimeSpan.FromMinutes(1);

    /// <summary>The level from which the rights follow. The health check and the messenger read it from the member's <see cref="Life"/>.</summary>
    public Admission Admission { get; init; }

    /// <summary>Whether the member may do what one side of a partition may do: answer requests, own keys, write and publish.</summary>
    public bool MayServe => Admission > Admission.Waiting;

    public bool MayChangeKeys => Admission >= Admission.Assumed;

    /// <summary>Whether no cluster is to be expected at the seeds, so that the member may begin a lease.</summary>
    public bool MayFoundLease { get; init; }

    /// <summary>Whether the member would hear of the removals of all other instances, as far as it knows.</summary>
    public bool MayTrustCache { get; init; }

    /// <summary>What the member waits for; null if it is admitted, or if only time is missing.</summary>
    public string? Obstacle { get; init; }

    /// <summary>Why the member's own settings keep it from all its seeds; null if no such reason is known. Jobs and workers then wait.</summary>
    public string? Misconfiguration { get; init; }
}
