using System.Text;

namespace Swim.Host;

/// <summary>The ways in which a member has failed to reach another one.</summary>
[Flags]
internal enum FailedCarriers : byte
{
    None = 0,
    Udp = 1,
    Tcp = 2,
}

/// <summary>A hint in a <see cref="CheckupReport"/>.</summary>
/// <param name="Id">The id of its production check, or else the hyphenated name of its kind.</param>
/// <param name="IsCause">Whether it explains the problems of features.</param>
/// <param name="Text">Its text, which is empty if the report had no room for it.</param>
internal sealed record CheckupFinding(string Id, bool IsCause, string Text);

/// <summary>What one member answers to <c>swim doctor</c>. <c>spec/wire-format.md</c> has its bytes.</summary>
/// <param name="Tried">How many other members it has tried to reach.</param>
/// <param name="Failures">Those of them that did not answer.</param>
internal sealed record CheckupReport(
    int Tried,
    IReadOnlyList<(NodeIdentity Member, FailedCarriers Carriers)> Failures,
    IReadOnlyList<CheckupFinding> Findings
)
{
    /// <summary>Asks for advice if it follows the identities of a question. It is no identity, so members of earlier releases ignore it.</summary>
    public const byte AdviceWish = 0xFF;

    private const byte Version = 1;

    // A longer answer needs a stream, and blocked TCP is one of the things that it reports.
    private const int MaxLength = 1000;
    private const int FindingOverhead = 5;

    private enum FindingKind : byte
    {
        Hint,
        Cause,
        Advice,
    }

    /// <summary>What its checks that are only advice have found.</summary>
    public IReadOnlyList<CheckupFinding> Advice { get; init; } = [];

    /// <summary>Leaves out the advice unless the question asks for it, because the doctor of an earlier release would take it for a problem.</summary>
    public CheckupReport AnswerTo(ReadOnlySpan<byte> question)
    {
        var length = 0;

        while (NodeIdentityCodec.TryDecodeIdentity(question, ref length, out _))
        {
            question = question[length..];
            length = 0;
        }

        return question is [AdviceWish, ..] ? this : this with { Advice = [] };
    }

    /// <summary>The ids of the findings take precedence over their texts, earlier findings over later ones, and hints over advice.</summary>
    public ReadOnlyMemory<byte> Encode()
    {
        var writer = new ContentWriter();
        writer.WriteNumber(Version);
        writer.WriteNumber((byte)Tried);
        writer.WriteNumber((byte)Failures.Count);

        foreach (var (member, carriers) in Failures)
        {
            var identity = new byte[NodeIdentityCodec.GetIdentitySize(member)];
            NodeIdentityCodec.EncodeIdentity(member, identity);
            writer.Write(identity);
            writer.WriteNumber((byte)carriers);
        }

        List<(CheckupFinding Finding, FindingKind Kind)> all =
        [
            .. Findings.Select(one => (one, one.IsCause ? FindingKind.Cause : FindingKind.Hint)),
            .. Advice.Select(one => (one, FindingKind.Advice)),
        ];
        var room = MaxLength - writer.Length - all.Sum(one => FindingOverhead + one.Finding.Id.Length);

        foreach (var (finding, kind) in all)
        {
            var length = Encoding.UTF8.GetByteCount(finding.Text);
            var fits = length <= room;
            room -= fits ? length : 0;
            writer.Write(finding.Id);
            writer.WriteNumber((byte)kind);
            writer.Write(fits ? finding.Text : "");
        }

        return writer.Written;
    }

    /// <summary>Reads what another member sent; null if it is of another version, or damaged.</summary>
    public static CheckupReport? Decode(ReadOnlySpan<byte> content)
    {
        var reader = new FieldReader(content);
        var version = reader.ReadNumber<byte>();
        var tried = reader.ReadNumber<byte>();
        List<(NodeIdentity, FailedCarriers)> failures = [];
        List<CheckupFinding> findings = [];
        List<CheckupFinding> advice = [];

        for (var count = reader.ReadNumber<byte>(); count > 0; count--)
        {
            var length = 0;

            if (!NodeIdentityCodec.TryDecodeIdentity(reader.Rest, ref length, out var member))
            {
                return null;
            }

            reader.ReadBytes(length);
            failures.Add((member, (FailedCarriers)reader.ReadNumber<byte>()));
        }

        while (!reader.HasFailed && !reader.Rest.IsEmpty)
        {
            var id = reader.ReadText();
            var kind = (FindingKind)reader.ReadNumber<byte>();
            var list = kind == FindingKind.Advice ? advice : findings;
            list.Add(new(id, kind == FindingKind.Cause, reader.ReadText()));
        }

        return reader.HasFailed || version != Version
            ? null
            : new(tried, failures, findings) { Advice = advice };
    }
}
