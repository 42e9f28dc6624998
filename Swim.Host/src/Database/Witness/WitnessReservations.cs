using System.Numerics;

namespace Swim.Host;

/// <summary>
/// R24.7: the reservations of a process, which are the leases that it may hold or claim, as stored in the table of the witness. They are a Bloom
/// filter, because the column has room for only a hundred characters. So the filter can include a lease that was never added, but never lacks a lease
/// that was added.
/// </summary>
internal readonly record struct WitnessReservations(BigInteger Bits)
{
    private const int Bytes = 64;
    private const int BitsOfPosition = 9;
    private const int BitsPerLease = 7;

    public static WitnessReservations None => default;

    /// <summary>Returns the filter that contains only one lease, from a hash of the lease's name.</summary>
    public static WitnessReservations Of(ulong hash)
    {
        var bits = BigInteger.Zero;

        for (var i = 0; i < BitsPerLease; i++)
        {
            bits |= BigInteger.One << (int)((hash >> (i * BitsOfPosition)) % (8 * Bytes));
        }

        return new(bits);
    }

    /// <summary>Parses the filter from Base64. A damaged text counts as reserving all leases, because its process may hold any lease.</summary>
    public static WitnessReservations Parse(string text)
    {
        Span<byte> bytes = stackalloc byte[Bytes];

        if (!Convert.TryFromBase64String(text, bytes, out var length) || length != Bytes)
        {
            bytes.Fill(byte.MaxValue);
        }

        return new(new BigInteger(bytes, isUnsigned: true));
    }

    public WitnessReservations With(WitnessReservations other) => new(Bits | other.Bits);

    public bool Include(WitnessReservations other) => (Bits & other.Bits) == other.Bits;

    public override string ToString()
    {
        var bytes = new byte[Bytes];
        Bits.TryWriteBytes(bytes, out _, isUnsigned: true);
        return Convert.ToBase64String(bytes);
    }
}

/// <summary>R24.7: the reservations that this process wants in the table.</summary>
/// <param name="Version">Grows by one with each change, so that a lease can tell whether the table has its reservation.</param>
internal sealed record OwnReservations(WitnessReservations Reservations, long Version);
