namespace Swim.Host;

/// <summary>
/// R27.9: the keys of rate limits that have counted an HTTP request. Forwarding makes it a feature of the request and carries it to the next
/// instance, so that the limiters there do not count the request again. Neither package needs the other for that.
/// </summary>
internal sealed class CountedLimits
{
    /// <summary>The keys that the instance has counted which forwarded the request.</summary>
    public IReadOnlyList<ulong> Elsewhere { get; init; } = [];

    /// <summary>The keys that this instance has counted.</summary>
    public List<ulong> Here => field ??= [];
}
