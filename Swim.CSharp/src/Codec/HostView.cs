using Swim.Core;

namespace Swim;

/// <summary>What the codec of shared items needs to know of a host, because the core has no clock and no sockets.</summary>
/// <param name="Believes">R17.2: whether an item can have this version. One that cannot is left out when it is read.</param>
/// <param name="Uptime">Reads the milliseconds since the member has started.</param>
/// <param name="LacksStreams">Says whether streams are off, or have only failed so far.</param>
internal sealed record HostView(Predicate<ulong> Believes, Func<long> Uptime, Func<bool> LacksStreams)
{
    /// <summary>R17.11: the age of an event that is so many milliseconds old now.</summary>
    public EventAge AgeOf(long milliseconds) =>
        new(Uptime(), milliseconds, LacksStreams() ? AgeCarriage.Optional : AgeCarriage.Required);
}
