using Swim.Core;

namespace Swim;

/// <summary>
/// R1.1: the rules of <see cref="IIdentity{TSelf}"/>. Each method returns the first broken rule as a sentence, or null. A member with such an
/// identity would report no error, but never join, or stay listed twice.
/// </summary>
internal static class IdentityContract
{
    /// <summary>Compares an identity with the copy that other members read from a packet, and with its renewal.</summary>
    public static string? FaultOf<TIdentity>(TIdentity identity, ICodec<TIdentity> codec)
        where TIdentity : IIdentity<TIdentity> =>
        FaultOfCopy(identity, codec)
        ?? (identity.TryRenew(out var renewed) ? FaultOfRenewal(identity, renewed, codec) : null);

    /// <summary>Compares two identities that must have the same address.</summary>
    public static string? FaultAtOneAddress<TIdentity>(TIdentity one, TIdentity other)
        where TIdentity : IIdentity<TIdentity>
    {
        if (!one.HasSameAddress(other) || !other.HasSameAddress(one))
        {
            return $"HasSameAddress is false for '{one}' and '{other}', which must have one address. Compare only the address, and keep it in a renewal.";
        }

        if (one.GetAddressHashCode() != other.GetAddressHashCode())
        {
            return $"GetAddressHashCode differs for '{one}' and '{other}', which have one address. Hash only the contents of the address.";
        }

        var hasWinner = one.WinsAddressConflict(other) != other.WinsAddressConflict(one);

        return (one.Equals(other), hasWinner) switch
        {
            (true, true) =>
                $"Equals is true for '{one}' and '{other}', although one wins over the other. Compare the generation too.",
            (false, false) =>
                $"WinsAddressConflict must be true for exactly one of '{one}' and '{other}'. Compare their generations, and then their other fields.",
            _ => null,
        };
    }

    /// <summary>Returns the identity as other members read it.</summary>
    /// <returns>False if the codec refuses the bytes that it has written.</returns>
    public static bool TryCopy<TIdentity>(TIdentity identity, ICodec<TIdentity> codec, out TIdentity copy)
    {
        var record = MemberRecord.alive(identity, 0);
        var bytes = new byte[codec.GetMemberSize(record)];
        codec.EncodeMember(record, bytes);
        var isRead = codec.TryDecodeMember(bytes, out var read, out _);
        copy = read.Identity;
        return isRead && copy is not null;
    }

    private static string? FaultOfCopy<TIdentity>(TIdentity identity, ICodec<TIdentity> codec)
        where TIdentity : IIdentity<TIdentity>
    {
        if (!TryCopy(identity, codec, out var copy))
        {
            return $"The codec refuses the identity '{identity}', which it has written itself. Read the fields that you write, in the same order.";
        }

        return identity.Equals(copy)
            ? FaultAtOneAddress(identity, copy)
            : $"The codec reads the identity '{identity}' back as '{copy}', and Equals is false for the two. Write each field that Equals compares, "
                + "and compare arrays and lists by their contents.";
    }

    private static string? FaultOfRenewal<TIdentity>(
        TIdentity identity,
        TIdentity renewed,
        ICodec<TIdentity> codec
    )
        where TIdentity : IIdentity<TIdentity>
    {
        if (renewed is null)
        {
            return $"TryRenew returns true for '{identity}' without an identity. Return false if it cannot be renewed.";
        }

        // The protocol treats a renewal that changes nothing as none. One that reads the clock does that now and then, which must not prevent a start.
        var loses = !renewed.Equals(identity) && !renewed.WinsAddressConflict(identity);

        return FaultAtOneAddress(identity, renewed)
            ?? (
                loses
                    ? $"TryRenew turns '{identity}' into '{renewed}', which does not win over it. WinsAddressConflict must be true for the newer identity."
                    : FaultOfCopy(renewed, codec)
            );
    }
}
