using System.Buffers.Binary;

namespace Swim.Host;

/// <summary>
/// The end of the metadata of a member. The first release has none, and passes over it, as it is shorter than a claim of keys.
/// </summary>
/// <param name="LosesKeys">Whether the member cannot save keys for its next start.</param>
/// <param name="RankedAs">The generation by which its age counts if its clock is behind that of older members; otherwise 0 or 1.</param>
/// <param name="ReportsNamesakes">Whether the member sets <paramref name="HasNamesake"/>. Those of the second release do not.</param>
/// <param name="HasNamesake">Whether the member sees a younger active member with its own name.</param>
/// <param name="HasOwnership">Whether the member computes the owners of keys. Those of the second release do not tell.</param>
internal sealed record MemberTraits(
    bool LosesKeys = false,
    ulong RankedAs = 0,
    bool ReportsNamesakes = true,
    bool HasNamesake = false,
    bool HasOwnership = false
)
{
    public const int MaxSize = 1 + sizeof(ulong);

    private const int LosesKeysBit = 1;
    private const int ReportsNamesakesBit = 2;
    private const int HasNamesakeBit = 4;
    private const int HasOwnershipBit = 8;

    /// <summary>
    /// These traits, with a request that all members publish theirs. Since the second release, a member does that when it sees any rank.
    /// The rank 1 is below every generation, so it changes nothing else.
    /// </summary>
    public MemberTraits RequestingTraits() => this with { RankedAs = Math.Max(RankedAs, 1) };

    public void Write(ContentWriter writer)
    {
        Span<byte> bytes = stackalloc byte[MaxSize];
        bytes[0] = (byte)(
            (LosesKeys ? LosesKeysBit : 0)
            | (ReportsNamesakes ? ReportsNamesakesBit : 0)
            | (HasNamesake ? HasNamesakeBit : 0)
            | (HasOwnership ? HasOwnershipBit : 0)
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
            ReportsNamesakes: (bits & ReportsNamesakesBit) != 0,
            HasNamesake: (bits & HasNamesakeBit) != 0,
            HasOwnership: (bits & HasOwnershipBit) != 0
        );
    }
}
