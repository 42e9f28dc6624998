namespace Swim.Web.RateLimiting;

/// <summary>A request for permits to the owner of their key.</summary>
/// <param name="Key">The count.</param>
/// <param name="Permits">The permits needed, which are granted together or not at all. Zero only asks whether a permit is free.</param>
/// <param name="Prefetch">The permits that the instance would like to have beyond these, for its next requests.</param>
/// <param name="WillRepeat">Whether a refused request waits in a queue, so that the owner should keep its place.</param>
internal readonly record struct AcquireRequest(
    LimitKey Key,
    LimitRule Rule,
    int Permits,
    int Prefetch,
    bool WillRepeat
)
{
    /// <summary>
    /// R27.7: whether a refusal of this request also refuses the later requests for the same key in the same call, because those must wait behind
    /// this request.
    /// </summary>
    public bool KeepsOrder { get; init; }

    /// <summary>R27.7: whether further requests wait in the instance's queue, so that the owner should keep its share after a grant.</summary>
    public bool HasMore { get; init; }
}

/// <summary>Permits that are in use already, and that the owner of their key must count.</summary>
/// <param name="Key">The count.</param>
/// <param name="Permits">For a window or a bucket, the permits to add to the count. For concurrency, all permits that the holder has.</param>
/// <param name="Age">The ticks since they were taken, or since their holder has reported them.</param>
/// <param name="Holder">The id of the instance that must release them; zero unless the rule limits concurrency.</param>
internal readonly record struct PermitUse(LimitKey Key, LimitRule Rule, int Permits, long Age, ulong Holder);

/// <summary>An instance's decision on an <see cref="AcquireRequest"/>.</summary>
internal enum Verdict : byte
{
    Granted = 1,
    Refused = 2,

    /// <summary>The instance does not keep the count of that key, or not yet.</summary>
    NotOwner = 3,
}

/// <param name="Verdict">Whether the permits were granted.</param>
/// <param name="Prefetch">The permits that were granted beyond those needed.</param>
/// <param name="Remaining">The permits that are still free.</param>
/// <param name="Wait">For a grant, the ticks during which the prefetched permits may be used. For a refusal, the ticks until a retry can succeed.</param>
internal readonly record struct Answer(Verdict Verdict, int Prefetch, int Remaining, long Wait);

/// <summary>R27.3: whether an instance keeps counts for the cluster.</summary>
internal enum LimitRole : byte
{
    /// <summary>The instance has not told its role yet.</summary>
    Unknown = 0,

    /// <summary>The instance only asks for permits, because it is joining or leaving.</summary>
    Guest = 1,
    Owner = 2,
}

/// <summary>A message between the rate limiters of two instances.</summary>
internal abstract record LimitMessage;

/// <summary>A call to an owner. The owner adds the reports to its counts first, and then replies with an answer for each acquire request.</summary>
internal sealed record PermitBatch(IReadOnlyList<PermitUse> Reports, IReadOnlyList<AcquireRequest> Acquires)
    : LimitMessage;

/// <summary>One part of what an instance tells another when a role has changed.</summary>
/// <param name="Own">The role of the sender.</param>
/// <param name="Seen">The role of the receiver, as far as the sender knows.</param>
/// <param name="Counts">Counts that the sender has given up.</param>
internal sealed record Handover(LimitRole Own, LimitRole Seen, IReadOnlyList<PermitUse> Counts) : LimitMessage
{
    /// <summary>Whether the sender has no further counts for the receiver.</summary>
    public bool IsLast { get; init; }

    /// <summary>Whether the sender waits for the receiver to confirm its role.</summary>
    public bool IsUnconfirmed { get; init; }
}
