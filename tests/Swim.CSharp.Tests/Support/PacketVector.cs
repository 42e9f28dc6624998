using System.Globalization;
using System.Text.Json;

namespace Swim.CSharp.Tests.Support;

/// <summary>A record in a vector, as people read it.</summary>
internal sealed record RecordVector(
    string Identity,
    ushort Incarnation,
    MemberStatus Status,
    string? Accuser = null
)
{
    public MemberRecord<NodeIdentity> ToRecord() =>
        new(Parse(Identity), Incarnation, Status, Accuser is null ? null : new(Parse(Accuser)));
}

/// <summary>A shared item in a vector. Without a content it is a notice.</summary>
internal sealed record ItemVector(
    SharedItemKind Kind,
    string Owner,
    ulong Version,
    int Length,
    string Key = "",
    string? Content = null
)
{
    public SharedItem<NodeIdentity> ToItem() =>
        new(Kind, Key, Parse(Owner), Version, Length, Convert.FromHexString(Content ?? ""));
}

/// <summary>One entry of <c>spec/vectors/packets.json</c>.</summary>
internal sealed record PacketVector(
    string Name,
    MessageKind Kind,
    string Source,
    ushort Incarnation,
    string Destination,
    string? Named,
    uint ProbeNumber,
    RecordVector[] Updates,
    string[] Broadcasts,
    string Hex,
    byte Health = 0,
    string? Digest = null,
    int Ranges = 0,
    Dictionary<int, string>? Sums = null,
    int[]? Differing = null,
    uint First = 0,
    uint Last = 0,
    ItemVector[]? Items = null
)
{
    public static Dictionary<string, PacketVector> All { get; } =
        VectorFile.Read<PacketVector>("packets").ToDictionary(vector => vector.Name);

    public Packet<NodeIdentity> ToPacket() =>
        Wire.Of(
                new(
                    Parse(Source),
                    Incarnation,
                    Parse(Destination),
                    Kind,
                    Named is null ? default : Parse(Named),
                    ProbeNumber,
                    Health
                ),
                Array.ConvertAll(Updates, record => record.ToRecord()),
                Array.ConvertAll(Broadcasts, Convert.FromHexString)
            )
            .With(
                VectorFile.Number(Digest ?? "0"),
                ToPart(),
                Array.ConvertAll(Items ?? [], item => item.ToItem())
            );

    private SyncPart? ToPart()
    {
        if (Sums is not null)
        {
            var sums = Enumerable.Range(0, Ranges).Select(range => Sums.GetValueOrDefault(range, "0"));
            return SyncPart.OfSums([.. sums.Select(VectorFile.Number)]);
        }

        return Differing is null
            ? null
            : SyncPart.OfRanges(
                [.. Enumerable.Range(0, Ranges).Select(range => Differing.Contains(range))],
                First,
                Last
            );
    }
}

/// <summary>One entry of <c>spec/vectors/digests.json</c>.</summary>
internal sealed record DigestVector(
    string Identity,
    ushort Incarnation,
    string Fingerprint,
    string Adds,
    string HashCode,
    string Place
)
{
    public static Dictionary<string, DigestVector> All { get; } =
        VectorFile.Read<DigestVector>("digests").ToDictionary(vector => vector.Identity);
}

/// <summary>One entry of <c>spec/vectors/items.json</c>.</summary>
internal sealed record ItemDigestVector(
    SharedItemKind Kind,
    string Owner,
    ulong Version,
    string Adds,
    string HashCode,
    string Place,
    string Key = ""
)
{
    public static Dictionary<string, ItemDigestVector> All { get; } =
        VectorFile.Read<ItemDigestVector>("items").ToDictionary(vector => $"{vector.Kind} '{vector.Key}'");
}

/// <summary>One entry of <c>spec/vectors/rejected.json</c>.</summary>
internal sealed record RejectedVector(string Name, string Why, SwimError Error, string Hex)
{
    public int MaxPacketSize { get; init; } = 65_507;

    public static Dictionary<string, RejectedVector> All { get; } =
        VectorFile.Read<RejectedVector>("rejected").ToDictionary(vector => vector.Name);
}

/// <summary>The files of <c>spec/vectors</c>: a note, and a list with the name of the file.</summary>
internal static class VectorFile
{
    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        Converters = { new System.Text.Json.Serialization.JsonStringEnumConverter() },
        UnmappedMemberHandling = System.Text.Json.Serialization.JsonUnmappedMemberHandling.Disallow,
    };

    /// <summary>The number that is written in hexadecimal digits.</summary>
    public static ulong Number(string digits) =>
        ulong.Parse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);

    public static List<T> Read<T>(string list)
    {
        using var document = JsonDocument.Parse(RepositoryFiles.Read("spec", "vectors", $"{list}.json"));
        return document.RootElement.GetProperty(list).Deserialize<List<T>>(Options)!;
    }
}
