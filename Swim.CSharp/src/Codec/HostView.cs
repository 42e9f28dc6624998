using Swim.Core;

namespace Swim;

/// <summary>What the codec of shared items needs to know of a host, because the core has no clock and no sockets.</summary>
/// <param name="Believes">R17.2: whether an item can have this version. One that cannot is left out when it is read.</param>
/// <param name="Uptime">Reads the milliseconds since the member has started.</param>
/// <param name="DoStreamsPass">Says whether streams lead to other members; null if none has been tried.</param>
internal sealed record HostView(Predicate<ulong> Believes, Func<long> Uptime, Func<bool?> DoStreamsPass)
{
    /// <summary>R17.11: the age of an event that is so many milliseconds old now.</summary>
    /// <param name="assumesStreams">What counts while no stream has been tried.</param>
    public EventAge AgeOf(long milliseconds, bool assumesStreams) =>
        new(
            Uptime(),
            milliseconds,
            DoStreamsPass() ?? assumesStreams ? AgeCarriage.Required : AgeCarriage.Optional
        );
}
