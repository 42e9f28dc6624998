using System.Buffers.Binary;

namespace Swim.Host;

/// <summary>
/// The end of the metadata of a member. The first release has none, and passes over it, as it is shorter than a claim of keys.
/// </summary>
/// <param name="LosesKeys">Whether the member cannot save keys for its next start.</param>
/// <param name="RankedAs">The generation by which its age counts if its clock is behind that of older members; otherwise 0.</param>
internal sealed record MemberTraits(bool LosesKeys = false, ulong RankedAs = 0)
{
    public const int MaxSize = 1 + sizeof(ulong);

    public void Write(ContentWriter writer)
    {
        Span<byte> bytes = stackalloc byte[MaxSize];
        bytes[0] = LosesKeys ? (byte)1 : (byte)0;
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[1..], RankedAs);
        writer.Write(RankedAs == 0 ? bytes[..1] : bytes);
    }

    public static MemberTraits? Read(ref ContentReader reader) =>
        reader.Rest.IsEmpty ? null : new((reader.ReadNumber<byte>() & 1) == 1, reader.ReadNumber<ulong>());
}
