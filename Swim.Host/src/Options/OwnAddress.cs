using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>An address of this machine, and the name of the network interface that has it.</summary>
internal readonly record struct OwnAddress(IPAddress Address, string Interface)
{
    /// <summary>The address and its interface, such as <c>10.0.0.5 (eth0)</c>.</summary>
    public override string ToString() => $"{Address} ({Interface})";

    /// <summary>The addresses of all network interfaces that are up.</summary>
    public static IReadOnlyList<OwnAddress> List() =>
        [
            .. NetworkInterface
                .GetAllNetworkInterfaces()
                // Some kinds of interfaces do not say whether they are up.
                .Where(network =>
                    network.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown
                )
                .SelectMany(network =>
                    network
                        .GetIPProperties()
                        .UnicastAddresses.Select(unicast => new OwnAddress(unicast.Address, network.Name))
                ),
        ];

    /// <summary>
    /// The addresses at which others may reach a member that listens at an "any" address: the private IPv4 addresses, or else
    /// the other IPv4 addresses. Without any, one that listens over IPv6 has the private IPv6 addresses, or else the others.
    /// Addresses that only this machine or its link can use are none.
    /// </summary>
    /// <param name="own">The addresses of the machine.</param>
    /// <param name="any">The "any" address, of IPv4 or IPv6.</param>
    public static IReadOnlyList<OwnAddress> Candidates(IEnumerable<OwnAddress> own, IPAddress any)
    {
        var reachable = own.Where(candidate => IsReachable(candidate.Address))
            .DistinctBy(candidate => candidate.Address)
            .ToLookup(candidate => (candidate.Address.AddressFamily, IsPrivate(candidate.Address)));

        (AddressFamily, bool)[] order =
        [
            (AddressFamily.InterNetwork, true),
            (AddressFamily.InterNetwork, false),
            (AddressFamily.InterNetworkV6, true),
            (AddressFamily.InterNetworkV6, false),
        ];

        // A socket of IPv6 that listens at "any" receives IPv4 too, but not the reverse.
        var usable = any.AddressFamily == AddressFamily.InterNetwork ? order[..2] : order;
        return [.. usable.Select(kind => reachable[kind]).FirstOrDefault(kind => kind.Any()) ?? []];
    }

    private static bool IsReachable(IPAddress address) =>
        !IPAddress.IsLoopback(address)
        && !SwimNodeOptions.IsAny(address)
        && !address.IsIPv6LinkLocal
        && !(
            address.AddressFamily == AddressFamily.InterNetwork && address.GetAddressBytes() is [169, 254, ..]
        );

    /// <summary>RFC 1918 for IPv4, RFC 4193 for IPv6.</summary>
    private static bool IsPrivate(IPAddress address) =>
        address.AddressFamily == AddressFamily.InterNetwork
            ? address.GetAddressBytes() is [10, ..] or [172, >= 16 and <= 31, ..] or [192, 168, ..]
            : address.IsIPv6UniqueLocal;
}
