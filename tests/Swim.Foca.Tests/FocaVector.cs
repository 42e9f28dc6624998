using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swim.Foca.Tests;

/// <summary>A packet that foca 1.0.0 wrote or read, and what it did with it (<c>spec/vectors/foca</c>).</summary>
public sealed record FocaVector
{
    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Skip,
    };

    public required string Codec { get; init; }

    public required string Name { get; init; }

    public required string Hex { get; init; }

    public HeaderText? Description { get; init; }

    public IReadOnlyList<MemberText> Updates { get; init; } = [];

    public IReadOnlyList<string> Broadcasts { get; init; } = [];

    public IdentityText? Receiver { get; init; }

    public Reaction? Foca { get; init; }

    public byte[] Bytes => Convert.FromHexString(Hex);

    public FocaFormat Format =>
        Codec switch
        {
            "postcard" => FocaFormat.Postcard,
            "bincode" => FocaFormat.Bincode,
            _ => FocaFormat.BincodeLegacy,
        };

    public static IReadOnlyList<FocaVector> Read(string file) =>
        [
            .. RepositoryFiles
                .Read("spec", "vectors", "foca", file)
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => JsonSerializer.Deserialize<FocaVector>(line, Options)!),
        ];

    /// <summary>Checks the chosen vectors of a file, names each that fails, and returns how many there were.</summary>
    public static int Check(string file, Func<FocaVector, bool> isChosen, Action<FocaVector> check)
    {
        var vectors = Read(file).Where(isChosen).ToList();
        Assert.NotEmpty(vectors);
        Offenders.AssertNone(
            from vector in vectors
            let failure = Record.Exception(() => check(vector))
            where failure is not null
            select $"{vector}: {failure.Message}"
        );
        return vectors.Count;
    }

    /// <summary>A member answered as foca did. R5.3: ours also gossips a new identity, which those of the file could not take.</summary>
    public void AssertAnswers(IEnumerable<PacketHeader<FocaIdentity>> sent) =>
        Assert.Equal(
            Foca!
                .Answers.Select(answer =>
                    $"{answer.Message.Kind} {answer.Message.ProbeNumber} to {answer.To.Value}"
                )
                .Order(),
            sent.Where(header => !IsTurnUndead || header.Kind != MessageKind.Gossip)
                .Select(header => $"{header.Kind} {(byte)header.ProbeNumber} to {header.Destination}")
                .Order()
        );

    public bool IsTurnUndead => Name.StartsWith("turnundead", StringComparison.Ordinal);

    public override string ToString() => $"{Codec} {Name}";

    public sealed record IdentityText(string Addr, ulong Bump)
    {
        public FocaIdentity Value => new(IPEndPoint.Parse(Addr), Bump);
    }

    public sealed record HeaderText(
        IdentityText Src,
        ushort SrcIncarnation,
        IdentityText Dst,
        MessageText Message
    );

    public sealed record MessageText(
        string Kind,
        byte ProbeNumber,
        IdentityText? Target,
        IdentityText? Origin
    )
    {
        public MessageKind Value => Enum.Parse<MessageKind>(Kind);

        public FocaIdentity Named => (Target ?? Origin)?.Value ?? default;
    }

    public sealed record MemberText(IdentityText Id, ushort Incarnation, string State)
    {
        public MemberRecord<FocaIdentity> Value =>
            new(Id.Value, Incarnation, Enum.Parse<MemberStatus>(State), null);
    }

    public sealed record AnswerText(IdentityText To, MessageText Message, string Hex);

    public sealed record Reaction(
        string Result,
        JsonElement Members,
        IReadOnlyList<AnswerText> Answers,
        int Items
    )
    {
        /// <summary>The members that foca knows afterwards; null if the file has only their number.</summary>
        public IEnumerable<MemberRecord<FocaIdentity>>? Known =>
            Members.ValueKind == JsonValueKind.Array
                ? Members.Deserialize<MemberText[]>(Options)!.Select(member => member.Value)
                : null;
    }
}
