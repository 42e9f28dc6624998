namespace Swim.Host;

/// <summary>
/// The query for what members believe, and its answers. The query has the identities of those that are to answer. An answer has
/// a version, the local health, whether the host runs late, and whether all records are there. Then follow the records as packets
/// have them, each after a byte that says whether the link is at fault.
/// </summary>
internal static class BeliefsFormat
{
    /// <summary>Users cannot answer it in their own way.</summary>
    public const string QueryName = SharedItem.ReservedPrefix + "beliefs";

    private const byte Version = 1;
    private const int HeadSize = 4;

    public static ReadOnlyMemory<byte> EncodeAsked(IReadOnlyCollection<NodeIdentity> members)
    {
        var asked = new byte[members.Sum(NodeIdentityCodec.GetIdentitySize)];
        var at = 0;

        foreach (var member in members)
        {
            at += NodeIdentityCodec.EncodeIdentity(member, asked.AsSpan(at));
        }

        return asked;
    }

    /// <summary>Whether a member is to answer. It may have renewed its identity since.</summary>
    public static bool IsAsked(ReadOnlySpan<byte> asked, NodeIdentity member)
    {
        var at = 0;

        while (NodeIdentityCodec.TryDecodeIdentity(asked, ref at, out var next))
        {
            if (next.HasSameAddress(member))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Where not all records fit, those that a reader looks for come first.</summary>
    public static ReadOnlyMemory<byte> Encode(SwimBeliefs beliefs)
    {
        var codec = NodeIdentityCodec.Instance;
        var links = beliefs.ImpairedLinks.ToHashSet();
        var content = new byte[SharedItem.MaxLength];
        var at = HeadSize;
        var isComplete = beliefs.IsComplete;

        foreach (
            var record in beliefs.Records.OrderBy(record =>
                record.Status == MemberStatus.Alive && !links.Contains(record.Identity)
            )
        )
        {
            var size = 1 + codec.GetMemberSize(record);

            if (at + size > content.Length)
            {
                isComplete = false;
                break;
            }

            content[at] = ToByte(links.Contains(record.Identity));
            codec.EncodeMember(record, content.AsSpan(at + 1));
            at += size;
        }

        content[0] = Version;
        content[1] = (byte)beliefs.LocalHealth;
        content[2] = ToByte(beliefs.IsImpaired);
        content[3] = ToByte(isComplete);
        return content.AsMemory(0, at);
    }

    /// <summary>Reads what another member sent; null if it is of another version, or cut off.</summary>
    public static SwimBeliefs? Decode(NodeIdentity observer, ReadOnlySpan<byte> content)
    {
        if (content.Length < HeadSize || content[0] != Version)
        {
            return null;
        }

        var records = new List<MemberRecord<NodeIdentity>>();
        var links = new List<NodeIdentity>();
        var rest = content[HeadSize..];

        while (!rest.IsEmpty)
        {
            if (!NodeIdentityCodec.Instance.TryDecodeMember(rest[1..], out var record, out var size))
            {
                return null;
            }

            records.Add(record);

            if (rest[0] == 1)
            {
                links.Add(record.Identity);
            }

            rest = rest[(1 + size)..];
        }

        return new SwimBeliefs(observer, content[1], content[2] == 1, records, content[3] == 1, links);
    }

    private static byte ToByte(bool value) => value ? (byte)1 : (byte)0;
}
