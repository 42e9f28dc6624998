using System.Globalization;
using System.Net;
using System.Text.Json.Serialization;

namespace Swim.Foca;

/// <summary>
/// A member identity that is compatible with foca's own agent (<c>foca_insecure_udp_agent</c>): a
/// <c>SocketAddr</c>, and a <c>u64</c> generation that foca calls the bump. It is a good default for
/// services.
/// </summary>
[JsonConverter(typeof(SwimFocaJsonConverterFactory))]
public readonly struct FocaIdentity : IIdentity<FocaIdentity>
{
    private readonly SocketAddress _address;

    /// <summary>Creates an identity from an endpoint and a bump (generation).</summary>
    /// <param name="endPoint">
    /// The address exactly as the member gives it: <c>10.0.0.1</c> and <c>::ffff:10.0.0.1</c> are two members.
    /// </param>
    /// <param name="bump">
    /// The generation. Of two identities with the same address, the one with the larger bump is newer.
    /// </param>
    public FocaIdentity(IPEndPoint endPoint, ulong bump)
        : this(SocketAddress.Of(endPoint ?? throw new ArgumentNullException(nameof(endPoint))), bump) { }

    private FocaIdentity(SocketAddress address, ulong bump)
    {
        _address = address;
        Bump = bump;
    }

    /// <summary>
    /// Creates the identity for a member that is starting now, with the Unix time in seconds as its bump, as
    /// foca's agent does.
    /// </summary>
    /// <param name="endPoint">The address of the member.</param>
    /// <param name="clock">The clock, or null for the system clock.</param>
    public static FocaIdentity Create(IPEndPoint endPoint, TimeProvider? clock = null) =>
        new(endPoint, (ulong)Math.Max(0, (clock ?? TimeProvider.System).GetUtcNow().ToUnixTimeSeconds()));

    /// <summary>The address of the member.</summary>
    public IPEndPoint EndPoint => _address.EndPoint;

    /// <summary>
    /// The generation of the member. Of two identities with the same address, the one with the larger bump is
    /// newer.
    /// </summary>
    public ulong Bump { get; }

    /// <inheritdoc />
    public bool HasSameAddress(FocaIdentity other) => _address == other._address;

    /// <inheritdoc />
    public int GetAddressHashCode() => _address.HashCode;

    /// <inheritdoc />
    public bool TryRenew(out FocaIdentity renewed)
    {
        renewed = new FocaIdentity(_address, unchecked(Bump + 1));
        return Bump != ulong.MaxValue;
    }

    /// <inheritdoc />
    public bool TryRenewAbove(FocaIdentity rival, out FocaIdentity renewed) =>
        new FocaIdentity(_address, Math.Max(Bump, rival.Bump)).TryRenew(out renewed);

    /// <inheritdoc />
    public bool WinsAddressConflict(FocaIdentity other) => Bump > other.Bump;

    /// <summary>Whether the other identity has the same address and <see cref="Bump"/>.</summary>
    public bool Equals(FocaIdentity other) => HasSameAddress(other) && Bump == other.Bump;

    /// <summary>Whether the object is an identity with the same address and <see cref="Bump"/>.</summary>
    public override bool Equals(object? obj) => obj is FocaIdentity other && Equals(other);

    /// <summary>Returns a hash code of the address and <see cref="Bump"/>.</summary>
    public override int GetHashCode() => HashCode.Combine(GetAddressHashCode(), Bump);

    /// <summary>Returns the address and the bump as text, such as <c>10.0.0.1:7946#1764000000</c>.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{EndPoint}#{Bump}");

    /// <summary>Whether the two identities are equal.</summary>
    public static bool operator ==(FocaIdentity left, FocaIdentity right) => left.Equals(right);

    /// <summary>Whether the two identities differ.</summary>
    public static bool operator !=(FocaIdentity left, FocaIdentity right) => !left.Equals(right);

    /// <summary>The wire format of <see cref="FocaIdentity"/>: the address, followed by the bump.</summary>
    public readonly struct Format : IFocaIdentityFormat<FocaIdentity>
    {
        /// <inheritdoc />
        public static int GetSize<TNumbers>(FocaIdentity identity)
            where TNumbers : struct, IFocaNumbers =>
            identity._address.GetSize<TNumbers>() + TNumbers.GetSize(identity.Bump, sizeof(ulong));

        /// <inheritdoc />
        public static int Write<TNumbers>(FocaIdentity identity, Span<byte> destination)
            where TNumbers : struct, IFocaNumbers
        {
            var at = identity._address.Write<TNumbers>(destination);
            return at + TNumbers.Write(identity.Bump, sizeof(ulong), destination[at..]);
        }

        /// <inheritdoc />
        public static bool TryRead<TNumbers>(ref ReadOnlySpan<byte> source, out FocaIdentity identity)
            where TNumbers : struct, IFocaNumbers
        {
            var isThere = SocketAddress.TryRead<TNumbers>(ref source, out var address);
            isThere &= TNumbers.TryRead(sizeof(ulong), ref source, out var bump);
            identity = new FocaIdentity(address, bump);

            // The default value is no identity.
            return isThere && identity != default;
        }
    }
}
