using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>
/// The ranges of <see cref="SwimNodeOptions.AllowedNetworks"/>, in a form that is checked without allocation (R18.6). An IPv4 address
/// and its IPv6-mapped form are the same address, and no other IPv6 range contains it.
/// </summary>
internal sealed class NetworkSet(IReadOnlyList<IPNetwork> networks)
{
    /// <summary>The most ranges that are allowed, because each packet and each record is compared with all ranges.</summary>
    public const int MaxCount = 256;

    private const int MappedPrefixLength = 96;
    private const int AddressLength = 128;

    private readonly Range[] _ranges = [.. networks.Select(RangeOf)];

    /// <summary>Whether any address is refused. An empty set allows all addresses.</summary>
    public bool IsLimited => _ranges.Length > 0;

    /// <summary>Reads a range in CIDR notation, or a single address.</summary>
    /// <exception cref="FormatException">The text is neither; the message says what to write.</exception>
    public static IPNetwork Parse(string text)
    {
        var parts = text.Trim().Split('/');

        if (
            parts.Length > 2
            || parts[0].Contains('%')
            || parts[0].Contains("]:")
            || AddressText.Address(parts[0]) is not { } address
        )
        {
            throw new FormatException(
                $"'{text}' is no range of addresses. Write an address and a prefix length, as in 10.0.0.0/16 or fd00::/64."
            );
        }

        var most = address.AddressFamily == AddressFamily.InterNetwork ? 32 : AddressLength;
        var length = most;

        if (
            parts is [_, var prefix]
            && !(
                int.TryParse(prefix, NumberStyles.None, CultureInfo.InvariantCulture, out length)
                && length <= most
            )
        )
        {
            throw new FormatException(
                $"'{text}' has no valid prefix length. Write a number from 0 to {most} after the slash, as in {address}/{most}."
            );
        }

        // A range with host bits is refused, because it is often meant as one address, and would allow many more.
        var first = FirstAddress(address, length);
        return first.Equals(address)
            ? new IPNetwork(address, length)
            : throw new FormatException(
                $"'{text}' does not begin at the first address of its range. Write {first}/{length} for the range, or {address} for the one address."
            );
    }

    public bool Allows(NodeIdentity member) => Allows(member.AddressBits);

    public bool Allows(IPAddress address) => Allows(BitsOf(address));

    public override string ToString() =>
        string.Join(", ", networks.Take(5)) + (networks.Count > 5 ? $" and {networks.Count - 5} more" : "");

    private bool Allows(UInt128 address)
    {
        foreach (var range in _ranges)
        {
            if ((address & range.Mask) == range.First && IsMapped(address) == IsMapped(range.First))
            {
                return true;
            }
        }

        return !IsLimited;
    }

    private static bool IsMapped(UInt128 address) => address >> 32 == 0xFFFF;

    private static Range RangeOf(IPNetwork network)
    {
        var mask = MaskOf(network.BaseAddress, network.PrefixLength);
        return new Range(BitsOf(network.BaseAddress) & mask, mask);
    }

    private static UInt128 MaskOf(IPAddress address, int prefixLength)
    {
        var length =
            prefixLength + (address.AddressFamily == AddressFamily.InterNetwork ? MappedPrefixLength : 0);
        return length == 0 ? UInt128.Zero : UInt128.MaxValue << (AddressLength - length);
    }

    private static UInt128 BitsOf(IPAddress address) =>
        BinaryPrimitives.ReadUInt128BigEndian(address.MapToIPv6().GetAddressBytes());

    private static IPAddress FirstAddress(IPAddress address, int prefixLength)
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, BitsOf(address) & MaskOf(address, prefixLength));
        return new IPAddress(address.AddressFamily == AddressFamily.InterNetwork ? bytes[12..] : bytes);
    }

    private readonly record struct Range(UInt128 First, UInt128 Mask);
}
