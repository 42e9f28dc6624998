namespace Swim.Host;

/// <summary>
/// The numbers with which extensions flag an HTTP request that they have handled. An extension that passes the request to another instance
/// carries the flags there, so that the work is not repeated (R27.9). Neither package needs the other for that.
/// </summary>
internal sealed class RequestFlags
{
    /// <summary>The flags of the instance that has passed the request on.</summary>
    public IReadOnlyList<ulong> Elsewhere { get; init; } = [];

    /// <summary>The flags of this instance.</summary>
    public List<ulong> Here => field ??= [];
}
