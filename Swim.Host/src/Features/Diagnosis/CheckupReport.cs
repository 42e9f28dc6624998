using System.Text;

namespace Swim.Host;

/// <summary>The transports over which a member has failed to reach a peer.</summary>
[Flags]
internal enum FailedCarriers : byte
{
    None = 0,
    Udp = 1,
    Tcp = 2,
}

/// <summary>A hint in a <see cref="CheckupReport"/>.</summary>
/// <param name="Id">The id of its production check, or else the hyphenated name of its kind.</param>
/// <param name="IsCause">Whether the finding explains the problems of features.</param>
/// <param name="Text">The text of the finding, which is empty if the report had no room for it.</param>
internal sealed record CheckupFinding(string Id, bool IsCause, string Text);

/// <summary>What one member answers to <c>swim doctor</c>. <c>spec/wire-format.md</c> has its bytes.</summary>
/// <param name="Tried">The number of peers that the member has tried to reach.</param>
/// <param name="Failures">The peers that did not answer.</param>
internal sealed record CheckupReport(
    int Tried,
    IReadOnlyList<(NodeIdentity Member, FailedCarriers Carriers)> Failures,
    IReadOnlyList<CheckupFinding> Findings
)
{
    private const byte Version = 1;

    // The most bytes of a report. A longer report would need a stream, and the report must also arrive when TCP is blocked.
    private const int MaxLength = 1000;
    private const int FindingOverhead = 5;

    private enum FindingKind : byte
    {
        Hint,
        Cause,
        Advice,
    }

    /// <summary>The findings of the checks that are only advice.</summary>
    public IReadOnlyList<CheckupFinding> Advice { get; init; } = [];

    /// <summary>
    /// Encodes the report, and omits the texts that do not fit. All ids are kept. Earlier findings get room before later findings, and hints before advice.
    /// </summary>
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
