using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using static Swim.Host.Bounds;

namespace Swim.Host;

/// <summary>
/// The bytes of <see cref="MemberMetadata"/>: the version, the instance id, the name, the tags, which keys the member
/// has, the one that it signs with, and its traits. A reader ignores further bytes.
/// </summary>
internal static class MetadataFormat
{
    private const byte Version = 1;
    private const int IdLength = 16;
    private const int KeyLength = ISignatures.SignatureSize;

    // A content is read once, however often a list is shown. An entry goes when its content does.
    private static readonly ConditionalWeakTable<byte[], MemberMetadata> Known = [];

    /// <exception cref="ArgumentException">The name or the tags are out of bounds; the message says which.</exception>
    public static ReadOnlyMemory<byte> Encode(
        string? name,
        IReadOnlyDictionary<string, string> tags,
        Guid instanceId,
        KeyClaim keys,
        ReadOnlySpan<byte> publicKey,
        string tagsField,
        MemberTraits? traits = null
    )
    {
        // A rotation adds keys, and must not fail because of the tags.
        var hasKeys = keys.Accepted.Count > 0 || !publicKey.IsEmpty;
        RequireMetadata(name, tags, hasKeys ? KeyClaim.MaxSize + publicKey.Length : 0, tagsField);
        var writer = new ContentWriter();
        writer.Write([Version]);
        writer.Write(instanceId.ToByteArray());
        writer.Write(name ?? "");
        writer.Write(tags);

        if (hasKeys)
        {
            keys.Write(writer);
        }

        writer.Write(publicKey);
        (traits ?? new()).Write(writer);
        return writer.Written;
    }

    /// <summary>What the content says; nothing if it is of another kind or version.</summary>
    public static MemberMetadata Decode(ReadOnlyMemory<byte> content) =>
        MemoryMarshal.TryGetArray(content, out var segment) && segment.Array?.Length == content.Length
            ? Known.GetValue(segment.Array, static array => Read(array))
            : Read(content.Span);

    /// <summary>Reads all but the tags, and keeps nothing.</summary>
    public static MetadataSummary Summarize(ReadOnlySpan<byte> content) =>
        ReadSummary(content, out _) ?? MetadataSummary.None;

    private static MemberMetadata Read(ReadOnlySpan<byte> content)
    {
        if (ReadSummary(content, out var tagReader) is not { } summary)
        {
            return MemberMetadata.None;
        }

        var tags = tagReader.ReadPairs();
        var offer = tags.TryGetValue(MemberOffer.TagKey, out var tag) ? MemberOffer.Parse(tag) : null;

        if (offer is not null)
        {
            tags.Remove(MemberOffer.TagKey);
        }

        return tagReader.HasFailed
            ? MemberMetadata.None
            : new MemberMetadata
            {
                Name = summary.Name,
                Tags = tags.AsReadOnly(),
                Offer = offer ?? MemberOffer.None,
                InstanceId = summary.InstanceId,
                Keys = summary.Keys,
                PublicKey = summary.PublicKey,
                Traits = summary.Traits,
            };
    }

    /// <param name="tagReader">Stands at the beginning of the tags.</param>
    private static MetadataSummary? ReadSummary(ReadOnlySpan<byte> content, out FieldReader tagReader)
    {
        var reader = new FieldReader(content);
        reader.Require(reader.ReadNumber<byte>() == Version);
        var id = reader.ReadBytes(IdLength);
        var name = reader.ReadText();
        tagReader = reader;
        reader.SkipPairs();

        if (reader.HasFailed)
        {
            return null;
        }

        return new(
            new Guid(id),
            name.Length == 0 ? null : name,
            KeyClaim.Read(ref reader),
            reader.Rest.Length < KeyLength ? default : reader.ReadBytes(KeyLength).ToArray(),
            MemberTraits.Read(ref reader)
        );
    }
}
