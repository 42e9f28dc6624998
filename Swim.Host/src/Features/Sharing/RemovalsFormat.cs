using System.Text;

namespace Swim.Host;

/// <summary>The two queries of R17.5, whose payload lists removals by key and version.</summary>
internal static class RemovalsFormat
{
    public const string Confirm = SharedItem.ReservedPrefix + "removed";
    public const string Forget = SharedItem.ReservedPrefix + "forget";

    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>The first removals that fit into so many bytes, and at least one.</summary>
    public static List<SharedItem<NodeIdentity>> Fitting(List<SharedItem<NodeIdentity>> removals, int room) =>
        [.. removals.TakeWhile((removal, index) => (room -= SizeOf(removal.Key)) >= 0 || index == 0)];

    public static ReadOnlyMemory<byte> Encode(string name, List<SharedItem<NodeIdentity>> removals)
    {
        var writer = new ContentWriter();

        foreach (var removal in removals)
        {
            writer.Write(removal.Key);
            writer.WriteNumber(removal.Version);
        }

        return new QueryFormat(name, Timeout, MemberFilter.All, writer.Written).Encode();
    }

    /// <summary>The removals that a query of this version can name: of keys of users, and before it.</summary>
    public static List<(string Key, ulong Version)> Decode(ReadOnlySpan<byte> payload, ulong asked)
    {
        var reader = new FieldReader(payload);
        var removals = new List<(string, ulong)>();

        while (reader.ReadText() is var key && reader.ReadNumber<ulong>() is var version && !reader.HasFailed)
        {
            if (version < asked && IsOfUser(key))
            {
                removals.Add((key, version));
            }
        }

        return removals;
    }

    public static bool IsOfUser(string key) =>
        Bounds.IsName(key) && !key.StartsWith(SharedItem.ReservedPrefix, StringComparison.Ordinal);

    private static int SizeOf(string key) => sizeof(ushort) + Encoding.UTF8.GetByteCount(key) + sizeof(ulong);
}
