using System.Net;

namespace Swim.Host;

/// <summary>
/// An address to join through: an IP address and a port, a DNS name and a port, or the name of SRV records, which have the
/// ports.
/// </summary>
public sealed record SeedAddress
{
    // The longest name in the DNS.
    private const int LongestName = 253;

    private SeedAddress(string host, int port, IPEndPoint? literal) =>
        (Host, Port, Literal) = (host, port, literal);

    /// <summary>The name or IP address.</summary>
    public string Host { get; }

    /// <summary>The port, from 1 to 65,535; 0 for the name of SRV records.</summary>
    public int Port { get; }

    /// <summary>The endpoint of an IP address; null for a name.</summary>
    internal IPEndPoint? Literal { get; }

    /// <summary>
    /// Reads a seed, such as <c>10.0.0.1:7946</c>, <c>[fd00::1]:7946</c> or <c>seed.example.org:7946</c>. A name of the form
    /// <c>_swim._udp.example.org</c> stands for all its SRV records. A host alone has the port 7946.
    /// </summary>
    /// <param name="text">The text, <c>HOST:PORT</c> or the name of SRV records.</param>
    /// <exception cref="FormatException">The text is not a seed; the message says why.</exception>
    public static SeedAddress Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        text = text.Trim();

        if (IsServiceName(text))
        {
            return ParseService(text);
        }

        var (host, given) = AddressText.Split(text, AddressText.DefaultPort);

        // The end of fd00::1:7946 may be a part of the address, or the port.
        var isAmbiguous =
            !text.StartsWith('[')
            && text.Split(':') is [_, _, .., { Length: >= 4 } last]
            && last.All(char.IsAsciiDigit);

        if (
            host.Length == 0
            || isAmbiguous
            || text.Contains('/')
            || host.StartsWith('_')
            || host.StartsWith('[') != host.EndsWith(']')
            || given is not ({ } port and not 0)
        )
        {
            throw new FormatException(
                $"The seed '{text}' must be HOST:PORT, for example 10.0.0.1:7946 or [fd00::1]:7946, or the name of "
                    + "SRV records, for example _swim._udp.example.org."
            );
        }

        if (IPAddress.TryParse(host.Trim('[', ']'), out var address))
        {
            if (AddressText.Address(host) is null || SwimNodeOptions.IsAny(address))
            {
                throw new FormatException(
                    $"The address '{host}' of the seed '{text}' must be the full address of one machine, without leading zeros, as in 10.0.0.1:7946."
                );
            }

            return new SeedAddress(host, port, new IPEndPoint(address, port));
        }

        return IsHostName(host)
            ? new SeedAddress(host, port, literal: null)
            : throw new FormatException(
                $"The host '{host}' of the seed '{text}' must be an IP address or a host name."
            );
    }

    /// <summary>The seed in the form that <see cref="Parse"/> reads.</summary>
    public override string ToString() => Port == 0 ? Host : $"{Host}:{Port}";

    private static SeedAddress ParseService(string text)
    {
        if (text.Contains(':'))
        {
            throw new FormatException(
                $"The seed '{text}' must have no port, because the SRV records of the name have the ports."
            );
        }

        // A host may not begin with an underscore, but the name of a service does.
        return IsHostName(text.Replace('_', 'x'))
            ? new SeedAddress(text, port: 0, literal: null)
            : throw new FormatException($"The seed '{text}' must be the host name of SRV records.");
    }

    private static bool IsHostName(string host) =>
        Uri.CheckHostName(host) == UriHostNameType.Dns
        && host.Length <= LongestName
        && host.Any(char.IsLetter);

    /// <summary>Whether a name begins with a service and a protocol, as <c>_swim._udp</c>.</summary>
    internal static bool IsServiceName(string text) =>
        text.StartsWith('_') && text.Split('.', 3) is [{ Length: > 1 }, ['_', _, ..], { Length: > 0 }];
}
