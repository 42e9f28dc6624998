using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>Addresses as people type them.</summary>
internal static class AddressText
{
    /// <summary>The port of a member that is given none.</summary>
    public const int DefaultPort = 7946;

    /// <summary>
    /// The entries of a list in one text, between commas, semicolons or blanks. A comment may follow them, as <c>swim keygen</c> prints one.
    /// </summary>
    public static string[] Entries(string text) =>
        [
            .. text.Split('\n')
                .Select(line => line.Trim().Split(" #")[0])
                .SelectMany(line =>
                    line.Split([',', ';', ' ', '\t', '\r'], StringSplitOptions.RemoveEmptyEntries)
                ),
        ];

    /// <summary>The host, with IPv6 in brackets, and the port; none if what follows the host is no port.</summary>
    public static (string Host, int? Port) Split(string text, int defaultPort)
    {
        var colon = text.LastIndexOf(':');

        if (colon < 0 || text.EndsWith(']'))
        {
            return (text, defaultPort);
        }

        return text.IndexOf(':') < colon && !text.StartsWith('[')
            ? ($"[{text}]", defaultPort)
            : (text[..colon], Port(text[(colon + 1)..]));
    }

    /// <summary>An IP address. To .NET, 10.1 is 10.0.0.1 and 010.0.0.5 is 8.0.0.5; here they are none.</summary>
    public static IPAddress? Address(string host)
    {
        var bare = host is ['[', .. var inner, ']'] ? inner : host;

        return
            IPAddress.TryParse(bare, out var address)
            && (address.AddressFamily == AddressFamily.InterNetworkV6 || $"{address}" == bare)
            ? address
            : null;
    }

    /// <summary>Whether the text is an address of this machine without a port.</summary>
    public static bool LacksPort(string? text) =>
        text is not null && Own(text, defaultPort: 0)?.Port != Own(text, DefaultPort)?.Port;

    /// <summary>An endpoint of this machine: an address or <c>localhost</c>, a port for all addresses, or both. Else null.</summary>
    public static IPEndPoint? Own(string text, int defaultPort)
    {
        text = text.Trim();
        var (host, port) = Port(text) is { } alone ? ("", alone) : Split(text, defaultPort);
        var address = host.ToUpperInvariant() switch
        {
            "" => IPAddress.Any,
            "LOCALHOST" => IPAddress.Loopback,
            _ => Address(host),
        };

        return text.Length > 0 && address is not null && port is not null ? new(address, port.Value) : null;
    }

    /// <summary>A network, such as <c>10.0.2.0/24</c>; else null.</summary>
    public static IPNetwork? Network(string text) =>
        Address(text.Split('/')[0]) is not null && IPNetwork.TryParse(text, out var network) ? network : null;

    /// <summary>Whether it is a network, or may be the name of an interface.</summary>
    public static bool IsInterfaceOrNetwork(string text) =>
        Network(text) is not null
        || (
            text is [var first, ..]
            && char.IsLetter(first)
            && !text.Contains(':')
            && !text.Contains('/')
            && Own(text, 0) is null
        );

    private static int? Port(string text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) ? port : null;
}
