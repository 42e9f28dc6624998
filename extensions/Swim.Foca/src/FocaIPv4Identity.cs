using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Serialization;

namespace Swim.Foca;

/// <summary>
/// A compact member identity for IPv4 networks, compatible with foca's example <c>identity_golf</c>: a
/// <c>SocketAddrV4</c>, and a <c>u16</c> generation that foca calls the bump.
/// </summary>
[JsonConverter(typeof(SwimFocaJsonConverterFactory))]
public readonly struct FocaIPv4Identity : IIdentity<FocaIPv4Identity>
{
    private readonly uint _octets;
    private readonly ushort _port;

    /// <summary>Creates an identity from an IPv4 endpoint and a bump (generation).</summary>
    /// <param name="endPoint">The IPv4 endpoint of the member.</param>
    /// <param name="bump">
    /// The generation. Of two identities with the same address, the one with the larger bump is newer.
    /// </param>
    /// <exception cref="ArgumentException">The address is not an IPv4 address.</exception>
    public FocaIPv4Identity(IPEndPoint endPoint, ushort bump)
    {
        ArgumentNullException.ThrowIfNull(endPoint);

        if (endPoint.AddressFamily != AddressFamily.InterNetwork)
        {
            throw new ArgumentException(
                $"The address must be of IPv4, and not {endPoint.Address}.",
                nameof(endPoint)
            );
        }

        _octets = (uint)SocketAddress.Of(endPoint).Octets;
        _port = (ushort)endPoint.Port;
        Bump = bump;
    }

    private FocaIPv4Identity(uint octets, ushort port, ushort bump)
    {
        _octets = octets;
        _port = port;
        Bump = bump;
    }

    /// <summary>The address of the member.</summary>
    public IPEndPoint EndPoint => new SocketAddress(_octets, false, _port).EndPoint;

    /// <summary>
    /// The generation of the member. Of two identities with the same address, the one with the larger bump is
    /// newer.
    /// </summary>
    public ushort Bump { get; }

    /// <inheritdoc />
    public bool HasSameAddress(FocaIPv4Identity other) => _octets == other._octets && _port == other._port;

    /// <inheritdoc />
    public int GetAddressHashCode() => new SocketAddress(_octets, false, _port).HashCode;

    /// <inheritdoc />
    public bool TryRenew(out FocaIPv4Identity renewed)
    {
        renewed = new FocaIPv4Identity(_octets, _port, unchecked((ushort)(Bump + 1)));
        return Bump != ushort.MaxValue;
    }

    /// <inheritdoc />
    public bool TryRenewAbove(FocaIPv4Identity rival, out FocaIPv4Identity renewed) =>
        new FocaIPv4Identity(_octets, _port, Math.Max(Bump, rival.Bump)).TryRenew(out renewed);

    /// <inheritdoc />
    public bool WinsAddressConflict(FocaIPv4Identity other) => Bump > other.Bump;

    /// <summary>Whether the other identity has the same address and <see cref="Bump"/>.</summary>
    public bool Equals(FocaIPv4Identity other) => HasSameAddress(other) && Bump == other.Bump;

    /// <summary>Whether the object is an identity with the same address and <see cref="Bump"/>.</summary>
    public override bool Equals(object? obj) => obj is FocaIPv4Identity other && Equals(other);

    /// <summary>Returns a hash code of the address and <see cref="Bump"/>.</summary>
    public override int GetHashCode() => HashCode.Combine(_octets, _port, Bump);

    /// <summary>Returns the address and the bump as text, such as <c>10.0.0.1:7946#3</c>.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{EndPoint}#{Bump}");

    /// <summary>Whether the two identities are equal.</summary>
    public static bool operator ==(FocaIPv4Identity left, FocaIPv4Identity right) => left.Equals(right);

    /// <summary>Whether the two identities differ.</summary>
    public static bool operator !=(FocaIPv4Identity left, FocaIPv4Identity right) => !left.Equals(right);

    /// <summary>
    /// The wire format of <see cref="FocaIPv4Identity"/>: the address, followed by the bump.
    /// </summary>
    public readonly struct Format : IFocaIdentityFormat<FocaIPv4Identity>
    {
        /// <inheritdoc />
        public static int GetSize<TNumbers>(FocaIPv4Identity identity)
            where TNumbers : struct, IFocaNumbers =>
            sizeof(uint)
            + TNumbers.GetSize(identity._port, sizeof(ushort))
            + TNumbers.GetSize(identity.Bump, sizeof(ushort));

        /// <inheritdoc />
        public static int Write<TNumbers>(FocaIPv4Identity identity, Span<byte> destination)
            where TNumbers : struct, IFocaNumbers
        {
            BinaryPrimitives.WriteUInt32BigEndian(destination, identity._octets);
            var at =
                sizeof(uint) + TNumbers.Write(identity._port, sizeof(ushort), destination[sizeof(uint)..]);
            return at + TNumbers.Write(identity.Bump, sizeof(ushort), destination[at..]);
        }

        /// <inheritdoc />
        public static bool TryRead<TNumbers>(ref ReadOnlySpan<byte> source, out FocaIPv4Identity identity)
            where TNumbers : struct, IFocaNumbers
        {
            identity = default;

            if (!BinaryPrimitives.TryReadUInt32BigEndian(source, out var octets))
            {
                return false;
            }

            source = source[sizeof(uint)..];
            var isThere = TNumbers.TryRead(sizeof(ushort), ref source, out var port);
            isThere &= TNumbers.TryRead(sizeof(ushort), ref source, out var bump);
            identity = new FocaIPv4Identity(octets, (ushort)port, (ushort)bump);
            return isThere && identity != default;
        }
    }
}
