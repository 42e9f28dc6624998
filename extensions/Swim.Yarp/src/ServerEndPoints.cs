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
    /// requests only at a certain port or address. The port keeps its number if the other server has it, and is otherwise the one at the same
    /// position. What has no counterpart stays as it is, so a request never appears at an internal address that its client could not reach.
    /// </summary>
    public IPEndPoint CounterpartOf(IPEndPoint arrival, ServerEndPoints other)
    {
        var isMapped = arrival.Address.IsIPv4MappedToIPv6;
        var address = isMapped ? arrival.Address.MapToIPv4() : arrival.Address;
        var position = Array.FindIndex(
            Listeners,
            own => own.Port == arrival.Port && (IsAny(own.Address) || own.Address.Equals(address))
        );
        var atPosition = other.Listeners.ElementAtOrDefault(position);
        var listener =
            atPosition?.Port == arrival.Port
                ? atPosition
                : Array.Find(other.Listeners, one => one.Port == arrival.Port) ?? atPosition;

        if (listener is not { Port: > 0 })
        {
            return arrival;
        }

        if (!IsAny(listener.Address))
        {
            return listener;
        }

        var counterpart = address.Equals(Member) ? other.Member : address;
        var needsMapping = isMapped && counterpart.AddressFamily == AddressFamily.InterNetwork;
        return new(needsMapping ? counterpart.MapToIPv6() : counterpart, listener.Port);
    }

    private static bool IsAny(IPAddress address) =>
        address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);
}
