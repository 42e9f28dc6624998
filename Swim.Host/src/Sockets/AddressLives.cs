using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>Tells which IPv6 addresses are temporary or deprecated. .NET knows that only on Windows, and Linux has it in a table.</summary>
/// <param name="linuxTable">The lines of <c>/proc/net/if_inet6</c>: address, interface number, prefix length, scope, flags and interface.</param>
internal sealed class AddressLives(IEnumerable<string> linuxTable)
{
    // IFA_F_TEMPORARY, IFA_F_DADFAILED and IFA_F_DEPRECATED of Linux.
    private const int Temporary = 0x01;
    private const int Duplicate = 0x08;
    private const int Deprecated = 0x20;

    private readonly ILookup<string, string> _flags = linuxTable
        .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        .Where(fields => fields.Length > 4)
        .ToLookup(fields => fields[0], fields => fields[4]);

    public AddressLife Of(UnicastIPAddressInformation unicast)
    {
        if (!OperatingSystem.IsWindows() || unicast.Address.AddressFamily != AddressFamily.InterNetworkV6)
        {
            return Of(unicast.Address);
        }

        return unicast.DuplicateAddressDetectionState
                is DuplicateAddressDetectionState.Deprecated
                    or DuplicateAddressDetectionState.Duplicate
                ? AddressLife.Deprecated
            : unicast.SuffixOrigin == SuffixOrigin.Random ? AddressLife.Temporary
            : AddressLife.Stable;
    }

    /// <summary>Looks up an address in the table of Linux. An address that the table lacks counts as stable.</summary>
    public AddressLife Of(IPAddress address)
    {
        var text = _flags[Convert.ToHexStringLower(address.GetAddressBytes())].FirstOrDefault();
        _ = int.TryParse(text, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var flags);

        return (flags & (Deprecated | Duplicate)) != 0 ? AddressLife.Deprecated
            : (flags & Temporary) != 0 ? AddressLife.Temporary
            : AddressLife.Stable;
    }
}
