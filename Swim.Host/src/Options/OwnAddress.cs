using System.Net;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>How long an address is likely to last, the shortest first. Only IPv6 has other addresses than stable ones.</summary>
internal enum AddressLife
{
    /// <summary>The system is giving it up, or has found that another machine has it.</summary>
    Deprecated,

    /// <summary>The system replaces it regularly for privacy (RFC 8981), so neither DNS nor a firewall knows it.</summary>
    Temporary,

    Stable,
}

/// <summary>An address of this machine.</summary>
/// <param name="Address">The address.</param>
/// <param name="Interface">The name of the network interface that has it; empty if the system does not tell.</param>
/// <param name="ReachesSeeds">Whether the system sends from it to a seed.</param>
/// <param name="IsDefault">Whether it sends from it by the default route.</param>
/// <param name="IsDown">Whether its interface has no link.</param>
/// <param name="Life">Stable if the system does not tell.</param>
/// <param name="PrefixLength">The bits of the address that name its network; null if the system does not tell.</param>
/// <param name="IsOnLoopback">Whether the loopback interface has it. Servers behind a load balancer with direct return keep the shared address there.</param>
internal readonly record struct OwnAddress(
    IPAddress Address,
    string Interface,
    bool ReachesSeeds = false,
    bool IsDefault = false,
    bool IsDown = false,
    AddressLife Life = AddressLife.Stable,
    int? PrefixLength = null,
    bool IsOnLoopback = false
)
{
    // Every machine with such software has the same address there.
    private static readonly string[] Bridges =
    [
        "docker",
        "br-",
        "virbr",
        "podman",
        "cni",
        "lxcbr",
        "lxdbr",
        "vmnet",
        "vboxnet",
    ];

    /// <summary>Whether it leads to containers or virtual machines on this one.</summary>
    public bool IsBridge => Bridges.Any(NameBeginsWith);

    private bool IsIPv4 => Address.AddressFamily == AddressFamily.InterNetwork;

    private bool IsLinkLocal =>
        Address.IsIPv6LinkLocal || (IsIPv4 && Address.GetAddressBytes() is [169, 254, ..]);

    /// <summary>RFC 1918 for IPv4, RFC 4193 for IPv6.</summary>
    private bool IsPrivate =>
        IsIPv4
            ? Address.GetAddressBytes() is [10, ..] or [172, >= 16 and <= 31, ..] or [192, 168, ..]
            : Address.IsIPv6UniqueLocal;

    /// <summary>The address and its interface, such as <c>10.0.0.5 (eth0)</c>.</summary>
    public override string ToString() => $"{Address} ({Interface})";

    /// <summary>The best addresses to advertise, which are equally good.</summary>
    /// <param name="own">The addresses of the machine.</param>
    /// <param name="within">An interface or a network that they must belong to; null for any but loopback.</param>
    public static IReadOnlyList<OwnAddress> Best(IEnumerable<OwnAddress> own, string? within) =>
        own.Where(one => !one.IsDown && !one.IsLinkLocal && one.IsWithin(within))
            .DistinctBy(one => one.Address)
            .GroupBy(one =>
                (
                    one.ReachesSeeds,
                    !(one.IsBridge || one.IsOnLoopback) || one.IsDefault,
                    one.IsIPv4,
                    one.Life,
                    one.IsPrivate,
                    one.IsDefault
                )
            )
            .MaxBy(alike => alike.Key)
            ?.ToList()
        ?? [];

    /// <summary>
    /// The address that serves a route as well as its source does, and lasts longer; the source itself if there is none. Systems prefer to
    /// send from a temporary address, so a route alone would hardly ever show a stable one.
    /// </summary>
    public static IPAddress LastingSource(
        IReadOnlyList<OwnAddress> own,
        IPAddress source,
        IPAddress destination
    ) =>
        (
            from used in own
            where used.Address.Equals(source)
            from other in own
            where other.Life > used.Life && other.Interface == used.Interface
            where !other.IsIPv4 && !other.IsLinkLocal && other.IsPrivate == used.IsPrivate
            orderby other.Life descending, other.IsInNetworkOf(destination) descending, other.IsInNetworkOf(
                source
            ) descending
            select other.Address
        ).FirstOrDefault(source);

    /// <summary>
    /// Returns the address that counts in place of another address of this machine. An address that was added to a network of its interface, or without a
    /// network, may be a floating one that later moves to another machine. So the oldest address takes its place.
    /// </summary>
    /// <param name="own">The addresses of the machine, with the oldest of each interface first.</param>
    /// <param name="address">The address that a route or a seed names.</param>
    public static IPAddress PrimaryFor(IReadOnlyList<OwnAddress> own, IPAddress address) =>
        (
            from added in own
            where added.Address.Equals(address)
            from older in own
            where older.IsPrimaryOf(added)
            select older.Address
        ).FirstOrDefault(address);

    public bool IsWithin(string? within) =>
        within is null ? !IPAddress.IsLoopback(Address)
        : AddressText.Network(within) is { } network ? network.Contains(Address)
        : Interface.Equals(within, StringComparison.OrdinalIgnoreCase);

    // The network of an IPv6 link is the first 64 bits.
    private bool IsInNetworkOf(IPAddress other) =>
        other.GetAddressBytes().AsSpan().StartsWith(Address.GetAddressBytes().AsSpan(0, 8));

    private bool IsPrimaryOf(OwnAddress other) =>
        (Interface, IsIPv4, Life) == (other.Interface, other.IsIPv4, other.Life)
        && !IsLinkLocal
        && !IsOnLoopback
        && (
            other.PrefixLength == (IsIPv4 ? 32 : 128)
            || (PrefixLength is { } bits and > 0 && new IPNetwork(Address, bits).Contains(other.Address))
        );

    private bool NameBeginsWith(string prefix) => Interface.StartsWith(prefix, StringComparison.Ordinal);
}
