using Swim;

namespace CustomTransport;

/// <summary>Stores the members of one run in a file, so that the next run finds its cluster even if the seed is gone.</summary>
internal static class SavedMembers
{
    public static void Write(string path, IEnumerable<MemberRecord<Peer>> members)
    {
        // The file is replaced in one step, so a crash leaves either the old or the new list.
        File.WriteAllBytes(path + ".new", members.SelectMany(Encode).ToArray());
        File.Move(path + ".new", path, overwrite: true);
    }

    public static List<MemberRecord<Peer>> Read(string path)
    {
        List<MemberRecord<Peer>> members = [];
        ReadOnlySpan<byte> rest = File.Exists(path) ? File.ReadAllBytes(path) : [];

        while (Peer.Codec.TryDecodeMember(rest, out var member, out var size))
        {
            members.Add(member);
            rest = rest[size..];
        }

        return members;
    }

    private static byte[] Encode(MemberRecord<Peer> member)
    {
        var bytes = new byte[Peer.Codec.GetMemberSize(member)];
        Peer.Codec.EncodeMember(member, bytes);
        return bytes;
    }
}
