using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swim.Host;

/// <summary>
/// The address of a seed, through which a node joins: an IP address or DNS name with a port, or the name of
/// DNS SRV records, which supply the ports.
/// </summary>
public sealed record SeedAddress : IParsable<SeedAddress>
{
    // The longest name in the DNS.
    private const int LongestName = 253;

    private SeedAddress(string host, int port, IPEndPoint? literal) =>
        (Host, Port, Literal) = (host, port, literal);

    /// <summary>Creates a seed from the values of its properties, as System.Text.Json does when it reads them.</summary>
    /// <param name="host">The host, as <see cref="Host"/> has it.</param>
    /// <param name="port">The port, as <see cref="Port"/> has it.</param>
    /// <exception cref="JsonException"><see cref="Parse"/> refuses the seed.</exception>
    [JsonConstructor]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public SeedAddress(string host, int port)
        : this(ParseJson(port == 0 ? $"{host}" : $"{host}:{port}")) { }

    /// <summary>The DNS name or IP address of the seed.</summary>
    public string Host { get; }

    /// <summary>The port of the seed, from 1 to 65,535, or 0 if <see cref="Host"/> names SRV records.</summary>
    public int Port { get; }

    /// <summary>The endpoint of an IP address; null for a name.</summary>
    internal IPEndPoint? Literal { get; }

    /// <summary>
    /// Parses a seed address, such as <c>10.0.0.1:7946</c>, <c>[fd00::1]:7946</c> or
    /// <c>seed.example.org:7946</c>. The default port is 7946.
    /// </summary>
    /// <remarks>A name of the form <c>_swim._udp.example.org</c> expands to all its SRV records.</remarks>
    /// <param name="text">The text, <c>HOST:PORT</c> or the name of SRV records.</param>
    /// <exception cref="FormatException">The text is not a seed; the message says why.</exception>
    public static SeedAddress Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        text = text.Trim();

        // The other messages quote the text, and a file of keys is easily named as a file of seeds.
        if (PrintableText.WithoutKeys(text) != text)
        {
            throw new FormatException("A seed must be HOST:PORT, but this one is an encryption key.");
        }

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

    /// <summary>Parses a seed as <see cref="Parse"/> does, and returns false if the text is not valid.</summary>
    public static bool TryParse(
        [NotNullWhen(true)] string? text,
        [NotNullWhen(true)] out SeedAddress? seed
    ) => Parsing.Try(text, Parse, out seed);

    static SeedAddress IParsable<SeedAddress>.Parse(string s, IFormatProvider? provider) => Parse(s);

    static bool IParsable<SeedAddress>.TryParse(
        [NotNullWhen(true)] string? s,
        IFormatProvider? provider,
        [MaybeNullWhen(false)] out SeedAddress result
    ) => TryParse(s, out result);

    /// <summary>Returns the seed address in the format that <see cref="Parse"/> accepts.</summary>
    public override string ToString() => Port == 0 ? Host : $"{Host}:{Port}";

    /// <summary>Returns the name of an SRV record's target for logs and hints. A name server can put any bytes into the host.</summary>
    internal static SeedAddress OfTarget(string host, int port) =>
        new(PrintableText.Of(host), port, literal: null);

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

    // ASP.NET Core answers 400 for a bad body only if the serializer throws a JsonException.
    private static SeedAddress ParseJson(string text)
    {
        try
        {
            return Parse(text);
        }
        catch (FormatException exception)
        {
            throw new JsonException(exception.Message, exception);
        }
    }
}
