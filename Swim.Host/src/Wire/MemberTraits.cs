using System.Buffers.Binary;

namespace Swim.Host;

/// <summary>R17.12: marks a member that is not admitted. The values are the bits in the traits.</summary>
internal enum AdmissionMark
{
    None = 0,
    Waits = 16,

    /// <summary>The member's own seeds would let its group found a cluster.</summary>
    Willing = 32,
}

/// <summary>The end of the metadata of a member. It is shorter than a claim of keys, so a reader can tell whether such a claim precedes it.</summary>
/// <param name="LosesKeys">Whether the member cannot save keys for its next start.</param>
/// <param name="RankedAs">The generation by which its age counts if its clock is behind that of older members; otherwise below every generation.</param>
/// <param name="HasNamesake">Whether the member sees a younger active member with its own name.</param>
/// <param name="HasOwnership">Whether the member has an ownership, and so handles the keys that it owns.</param>
/// <param name="Mark">Whether the member waits for admission.</param>
/// <param name="HasNoQueryHandler">Whether the member answers only the queries of Swim itself (R17.3).</param>
/// <param name="SkipsDrainingOwners">Whether the member's ownership maps leave out draining members. The previous release leaves them out only if all owners say so.</param>
internal sealed record MemberTraits(
    bool LosesKeys = false,
    ulong RankedAs = 0,
    bool HasNamesake = false,
    bool HasOwnership = false,
    AdmissionMark Mark = AdmissionMark.None,
    bool HasNoQueryHandler = false,
    bool SkipsDrainingOwners = false
)
{
    public const int MaxSize = 1 + sizeof(ulong);

    private const int LosesKeysBit = 1;
    private const int HasNamesakeBit = 4;
    private const int HasOwnershipBit = 8;
    private const int HasNoQueryHandlerBit = 64;
    private const int SkipsDrainingOwnersBit = 128;

    public void Write(ContentWriter writer)
    {
        Span<byte> bytes = stackalloc byte[MaxSize];
        bytes[0] = (byte)(
            (LosesKeys ? LosesKeysBit : 0)
            | (HasNamesake ? HasNamesakeBit : 0)
            | (HasOwnership ? HasOwnershipBit : 0)
            | (int)Mark
            | (HasNoQueryHandler ? HasNoQueryHandlerBit : 0)
            | (SkipsDrainingOwners ? SkipsDrainingOwnersBit : 0)
        );
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[1..], RankedAs);
        writer.Write(RankedAs == 0 ? bytes[..1] : bytes);
    }

    public static MemberTraits? Read(ref FieldReader reader)
    {
        if (reader.Rest.IsEmpty)
        {
            return null;
        }

        var bits = reader.ReadNumber<byte>();
        return new(
            LosesKeys: (bits & LosesKeysBit) != 0,
            RankedAs: reader.ReadNumber<ulong>(),
            HasNamesake: (bits & HasNamesakeBit) != 0,
            HasOwnership: (bits & HasOwnershipBit) != 0,
            Mark: (bits & (int)AdmissionMark.Waits) != 0
                ? AdmissionMark.Waits
                : (AdmissionMark)(bits & (int)AdmissionMark.Willing),
            HasNoQueryHandler: (bits & HasNoQueryHandlerBit) != 0,
            SkipsDrainingOwners: (bits & SkipsDrainingOwnersBit) != 0
        );
    }
}
