using System.Net;
using System.Net.Sockets;

namespace Swim.Yarp;

/// <summary>Where the web server of one instance listens.</summary>
/// <param name="Listeners">The listeners, in the server's order.</param>
/// <param name="Member">The address of the instance's member.</param>
internal sealed record ServerEndPoints(IPEndPoint[] Listeners, IPAddress Member)
{
    /// <summary>
    /// Translates the local end of a client's connection to this server into that of another server, because applications allow some
    /// requests only at a certain port or address. Returns null if the listeners do not correspond, because a guess could name an internal one.
    /// </summary>
    public IPEndPoint? CounterpartOf(IPEndPoint arrival, ServerEndPoints other)
    {
        var isMapped = arrival.Address.IsIPv4MappedToIPv6;
        var address = isMapped ? arrival.Address.MapToIPv4() : arrival.Address;
        var position = Array.FindIndex(Listeners, own =>
            own.Port == arrival.Port && (IsAny(own.Address) || own.Address.Equals(address))
        );

        if (position < 0 || ListenerFor(position, other) is not { Port: > 0 } listener)
        {
            return null;
        }

        if (!IsAny(listener.Address))
        {
            return listener;
        }

        // A client that came to another interface than the member's, such as a public one, must not appear at the other member's address.
        var counterpart = address.Equals(Member) ? other.Member : address;
        var needsMapping = isMapped && counterpart.AddressFamily == AddressFamily.InterNetwork;
        return new(needsMapping ? counterpart.MapToIPv6() : counterpart, listener.Port);
    }

    private static bool IsAny(IPAddress address) =>
        address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    /// <summary>
    /// Returns the other server's listener that corresponds to this position. Instances on one machine have different ports in the same order, and instances
    /// on several machines have the same ports in any order. If the numbers of listeners differ, as in a deployment, only a port that both servers bind for
    /// all addresses corresponds.
    /// </summary>
    private IPEndPoint? ListenerFor(int position, ServerEndPoints other)
    {
        var own = Listeners[position];
        var namesake = Array.FindAll(other.Listeners, one => one.Port == own.Port) is [var only]
            ? only
            : null;

        if (Listeners.Length != other.Listeners.Length)
        {
            return namesake is not null && IsAny(own.Address) && IsAny(namesake.Address) ? namesake : null;
        }

        var hasSamePorts = Listeners.All(one => other.Listeners.Any(theirs => theirs.Port == one.Port));
        return (hasSamePorts ? namesake : null) ?? other.Listeners[position];
    }
}
