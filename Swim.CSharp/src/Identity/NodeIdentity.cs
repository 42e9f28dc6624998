using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Serialization;

namespace Swim;

/// <summary>
/// The identity of a member: an IPv4 or IPv6 endpoint, plus a generation that distinguishes the processes
/// that have used that endpoint.
/// </summary>
/// <remarks>
/// Of two identities with one endpoint, the higher generation wins. Renewing adds one to it.
/// <see cref="Create"/> takes the generation from the clock, so a restarted process wins over its predecessor
/// without stored state. An IPv6 scope is not part of the identity, because it has a meaning on only one
/// machine.
/// </remarks>
[JsonConverter(typeof(SwimValueJsonConverterFactory))]
public readonly struct NodeIdentity
    : IIdentity<NodeIdentity>,
        IEquatable<NodeIdentity>,
        IComparable<NodeIdentity>,
        IComparable,
        IParsable<NodeIdentity>
{
    // The halves of AddressBits. With a UInt128 among the fields, ReadyToRun could compile no method that takes or returns an identity.
    private readonly ulong _upper;
    private readonly ulong _lower;
    private readonly ushort _port;

    private const uint MappedPrefix = 0xFFFF;

    /// <summary>Creates an identity from an endpoint and a generation.</summary>
    /// <param name="endPoint">The endpoint: a concrete address, not "any", and a port from 1 to 65,535.</param>
    /// <param name="generation">The generation: of two identities with one endpoint the higher one wins.</param>
    /// <exception cref="ArgumentException">The address is "any" or not IPv4 or IPv6, or the port is 0.</exception>
    public NodeIdentity(IPEndPoint endPoint, ulong generation)
    {
        ArgumentNullException.ThrowIfNull(endPoint);

        if (endPoint.AddressFamily is not (AddressFamily.InterNetwork or AddressFamily.InterNetworkV6))
        {
            throw new ArgumentException("The endpoint must be an IPv4 or IPv6 endpoint.", nameof(endPoint));
        }

        Span<byte> bytes = stackalloc byte[16];
        endPoint.Address.MapToIPv6().TryWriteBytes(bytes, out _);
        _upper = BinaryPrimitives.ReadUInt64BigEndian(bytes);
        _lower = BinaryPrimitives.ReadUInt64BigEndian(bytes[8..]);
        _port = (ushort)endPoint.Port;
        Generation = generation;

        if (!IsReachable)
        {
            throw new ArgumentException(
                $"The endpoint {endPoint} must have a concrete address and a port from 1 to 65535, or no member can send to it.",
                nameof(endPoint)
            );
        }
    }

    private NodeIdentity(ulong upper, ulong lower, ushort port, ulong generation)
    {
        _upper = upper;
        _lower = lower;
        _port = port;
        Generation = generation;
    }

    /// <summary>
    /// Creates the identity for a member that is starting now, with the current time in microseconds as its
    /// generation.
    /// </summary>
    /// <param name="endPoint">The endpoint at which other members reach this one.</param>
    /// <param name="clock">The clock, or null for the system clock.</param>
    public static NodeIdentity Create(IPEndPoint endPoint, TimeProvider? clock = null)
    {
        var sinceEpoch = (clock ?? TimeProvider.System).GetUtcNow() - DateTimeOffset.UnixEpoch;

        // A clock before 1970 is not set. A negative time would become a generation that always wins.
        var microseconds = Math.Max(0, sinceEpoch.Ticks / TimeSpan.TicksPerMicrosecond);
        return new NodeIdentity(endPoint, (ulong)microseconds);
    }

    // R8.1, R12.12
    /// <summary>
    /// Creates a placeholder identity with generation 0, for announcing to a member of which only the
    /// endpoint is known. No real member has it.
    /// </summary>
    /// <param name="endPoint">The endpoint of the member.</param>
    public static NodeIdentity Unknown(IPEndPoint endPoint) => new(endPoint, 0);

    /// <summary>
    /// The number that distinguishes this identity from earlier ones at the same endpoint. A higher
    /// generation is newer.
    /// </summary>
    public ulong Generation { get; }

    /// <summary>Whether the endpoint has an IPv4 address.</summary>
    public bool IsIPv4 => _upper == 0 && _lower >> 32 == MappedPrefix;

    /// <summary>The endpoint at which other members reach the member.</summary>
    public IPEndPoint EndPoint => new(Address, _port);

    /// <summary>The port of the endpoint.</summary>
    public int Port => _port;

    private IPAddress Address
    {
        get
        {
            Span<byte> bytes = stackalloc byte[16];
            BinaryPrimitives.WriteUInt64BigEndian(bytes, _upper);
            BinaryPrimitives.WriteUInt64BigEndian(bytes[8..], _lower);
            return new IPAddress(IsIPv4 ? bytes[12..] : bytes);
        }
    }

    /// <summary>
    /// The IP address as a 128-bit big-endian number. An IPv4 address is in its IPv6-mapped form.
    /// </summary>
    public UInt128 AddressBits => new(_upper, _lower);

    /// <summary>
    /// Creates an identity from raw values, for use in codecs. Returns false if no member can have that
    /// endpoint.
    /// </summary>
    /// <param name="address">The IP address as a number, as <see cref="AddressBits"/> has it.</param>
    /// <param name="port">The port of the endpoint.</param>
    /// <param name="generation">Distinguishes this generation of the member from earlier ones.</param>
    /// <param name="identity">The identity.</param>
    public static bool TryCreate(UInt128 address, ushort port, ulong generation, out NodeIdentity identity)
    {
        identity = new NodeIdentity((ulong)(address >> 64), (ulong)address, port, generation);
        return identity.IsReachable;
    }

    internal static UInt128 MapIPv4(uint address) => new(0, ((ulong)MappedPrefix << 32) | address);

    // Neither "any" address, in either form, nor port 0.
    private bool IsReachable => _port != 0 && (_upper != 0 || _lower is not (0 or (ulong)MappedPrefix << 32));

    /// <inheritdoc />
    public bool HasSameAddress(NodeIdentity other) =>
        _lower == other._lower && _upper == other._upper && _port == other._port;

    /// <inheritdoc />
    public int GetAddressHashCode()
    {
        // The same on every machine, unlike HashCode.
        var bits = _upper ^ (_lower * 0x9E3779B97F4A7C15) ^ _port;
        return (int)(bits ^ (bits >> 32));
    }

    /// <inheritdoc />
    public bool TryRenew(out NodeIdentity renewed)
    {
        renewed = new NodeIdentity(_upper, _lower, _port, unchecked(Generation + 1));
        return Generation != ulong.MaxValue;
    }

    /// <inheritdoc />
    public bool TryRenewAbove(NodeIdentity rival, out NodeIdentity renewed) =>
        new NodeIdentity(_upper, _lower, _port, Math.Max(Generation, rival.Generation)).TryRenew(out renewed);

    /// <inheritdoc />
    public bool WinsAddressConflict(NodeIdentity other) => Generation > other.Generation;

    /// <summary>Whether the other identity has the same address and generation.</summary>
    public bool Equals(NodeIdentity other) => HasSameAddress(other) && Generation == other.Generation;

    /// <summary>Whether the object is an identity with the same address and generation.</summary>
    public override bool Equals(object? obj) => obj is NodeIdentity other && Equals(other);

    /// <summary>Returns a hash code of the identity's address and generation.</summary>
    public override int GetHashCode() => HashCode.Combine(GetAddressHashCode(), Generation);

    /// <summary>
    /// Returns the endpoint and the generation as text, such as <c>10.0.0.1:7946#1764000000000000</c>.
    /// </summary>
    public override string ToString() =>
        _port == 0 ? "(none)" : string.Create(CultureInfo.InvariantCulture, $"{EndPoint}#{Generation}");

    /// <summary>Parses an identity in the format of <see cref="ToString"/>.</summary>
    /// <exception cref="FormatException">The text is not a valid identity.</exception>
    public static NodeIdentity Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return TryParse(text, out var identity)
            ? identity
            : throw new FormatException(
                "An identity must be ADDRESS:PORT#GENERATION, such as 10.0.0.1:7946#1764000000000000."
            );
    }

    static NodeIdentity IParsable<NodeIdentity>.Parse(string s, IFormatProvider? provider) => Parse(s);

    static bool IParsable<NodeIdentity>.TryParse(
        string? s,
        IFormatProvider? provider,
        out NodeIdentity result
    ) => TryParse(s, out result);

    /// <summary>
    /// Parses an identity in the format of <see cref="ToString"/>, such as
    /// <c>10.0.0.1:7946#1764000000000000</c>.
    /// </summary>
    /// <returns>False if the text is not a valid identity.</returns>
    public static bool TryParse(string? text, out NodeIdentity identity)
    {
        identity = default;
        var at = text?.LastIndexOf('#') ?? -1;

        if (
            at < 0
            || !IPEndPoint.TryParse(text.AsSpan(0, at), out var endPoint)
            || !ulong.TryParse(
                text.AsSpan(at + 1),
                NumberStyles.None,
                CultureInfo.InvariantCulture,
                out var generation
            )
        )
        {
            return false;
        }

        var bits = new byte[16];
        endPoint.Address.MapToIPv6().TryWriteBytes(bits, out _);
        return TryCreate(
            BinaryPrimitives.ReadUInt128BigEndian(bits),
            (ushort)endPoint.Port,
            generation,
            out identity
        );
    }

    /// <summary>Whether the two identities are equal.</summary>
    public static bool operator ==(NodeIdentity left, NodeIdentity right) => left.Equals(right);

    /// <summary>Whether the two identities differ.</summary>
    public static bool operator !=(NodeIdentity left, NodeIdentity right) => !left.Equals(right);

    /// <summary>Whether the left identity comes before the right one, as <see cref="CompareTo(NodeIdentity)"/> orders them.</summary>
    public static bool operator <(NodeIdentity left, NodeIdentity right) => left.CompareTo(right) < 0;

    /// <summary>Whether the left identity does not come after the right one, as <see cref="CompareTo(NodeIdentity)"/> orders them.</summary>
    public static bool operator <=(NodeIdentity left, NodeIdentity right) => left.CompareTo(right) <= 0;

    /// <summary>Whether the left identity comes after the right one, as <see cref="CompareTo(NodeIdentity)"/> orders them.</summary>
    public static bool operator >(NodeIdentity left, NodeIdentity right) => left.CompareTo(right) > 0;

    /// <summary>Whether the left identity does not come before the right one, as <see cref="CompareTo(NodeIdentity)"/> orders them.</summary>
    public static bool operator >=(NodeIdentity left, NodeIdentity right) => left.CompareTo(right) >= 0;

    /// <summary>Orders identities by address, port and generation, so that they fit sorted collections, such as a <c>Set</c> of F#.</summary>
    public int CompareTo(NodeIdentity other) =>
        (_upper, _lower, _port, Generation).CompareTo(
            (other._upper, other._lower, other._port, other.Generation)
        );

    int IComparable.CompareTo(object? obj) =>
        obj switch
        {
            null => 1,
            NodeIdentity other => CompareTo(other),
            _ => throw new ArgumentException("The object must be a NodeIdentity.", nameof(obj)),
        };
}
