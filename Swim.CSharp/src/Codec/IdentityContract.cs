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

        return one.Equals(other) || one.WinsAddressConflict(other) != other.WinsAddressConflict(one)
            ? null
            : $"WinsAddressConflict must be true for exactly one of '{one}' and '{other}'. Compare their generations, and then their other fields.";
    }

    /// <summary>Returns the identity as other members read it.</summary>
    /// <returns>False if the codec refuses the bytes that it has written.</returns>
    public static bool TryCopy<TIdentity>(TIdentity identity, ICodec<TIdentity> codec, out TIdentity copy)
    {
        var isRead = codec.TryDecodeMember(Encode(identity, codec), out var read, out _);
        copy = read.Identity;
        return isRead && copy is not null;
    }

    private static byte[] Encode<TIdentity>(TIdentity identity, ICodec<TIdentity> codec)
    {
        var record = MemberRecord.alive(identity, 0);
        var bytes = new byte[codec.GetMemberSize(record)];
        codec.EncodeMember(record, bytes);
        return bytes;
    }

    private static string? FaultOfCopy<TIdentity>(TIdentity identity, ICodec<TIdentity> codec)
        where TIdentity : IIdentity<TIdentity>
    {
        TIdentity copy;

        try
        {
            if (!TryCopy(identity, codec, out copy))
            {
                return $"The codec refuses the identity '{identity}', which it has written itself. Read the fields that you write, in the same order.";
            }
        }
#pragma warning disable CA1031 // Any exception of the codec is a finding.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            return $"The codec throws {exception.GetType().Name} for the identity '{identity}': {exception.Message} It must write exactly as many bytes "
                + "as GetMemberSize returns, and read the same fields back.";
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

        if ((FaultAtOneAddress(identity, renewed) ?? FaultOfCopy(renewed, codec)) is { } fault)
        {
            return fault;
        }

        if (!renewed.Equals(identity))
        {
            return renewed.WinsAddressConflict(identity)
                ? null
                : $"TryRenew turns '{identity}' into '{renewed}', which does not win over it. WinsAddressConflict must be true for the newer identity.";
        }

        // The protocol treats a renewal that changes nothing as none. One that reads the clock does that now and then, which must not prevent a start.
        return Encode(renewed, codec).AsSpan().SequenceEqual(Encode(identity, codec))
            ? null
            : $"Equals is true for '{identity}' and its renewal '{renewed}', although the codec writes them differently. Compare the generation too.";
    }
}
