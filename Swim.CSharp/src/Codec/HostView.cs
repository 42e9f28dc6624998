using Swim.Core;

namespace Swim;

/// <summary>What the codec of shared items needs to know of a host, because the core has no clock and no sockets.</summary>
/// <param name="Believes">R17.2: whether a version is plausible. The codec drops a received item whose version is not.</param>
/// <param name="Uptime">Reads the milliseconds since the member has started.</param>
/// <param name="ReadySince">Reads the uptime since which the member has been ready, or a time in the far future if it is not ready.</param>
internal sealed record HostView(Predicate<ulong> Believes, Func<long> Uptime, Func<long> ReadySince)
{
    /// <summary>R17.11: returns the age of an event that is now the given number of milliseconds old.</summary>
    public EventAge AgeOf(long milliseconds)
    {
        var uptime = Uptime();
        return new(
            uptime,
            milliseconds,
            AgeCarriage.Required,
            wasReady: ReadySince() <= uptime - milliseconds
        );
    }
}
