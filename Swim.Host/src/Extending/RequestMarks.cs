namespace Swim.Host;

/// <summary>
/// The numbers with which extensions mark an HTTP request that they have handled. An extension that passes the request to another instance
/// carries the marks there, so that the work is not repeated (R27.9). Neither package needs the other for that.
/// </summary>
internal sealed class RequestMarks
{
    /// <summary>The marks of the instance that has passed the request on.</summary>
    public IReadOnlyList<ulong> Elsewhere { get; init; } = [];

    /// <summary>The marks of this instance.</summary>
    public List<ulong> Here => field ??= [];
}
