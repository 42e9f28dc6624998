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
/// <param name="IsCause">Whether it explains the troubles of features.</param>
/// <param name="Text">Its text, which is empty if the report had no room for it.</param>
internal sealed record CheckupFinding(string Id, bool IsCause, string Text);

/// <summary>What one member answers to <c>swim doctor</c>. <c>spec/wire-format.md</c> has its bytes.</summary>
/// <param name="Tried">How many other members it has tried to reach.</param>
/// <param name="Failures">Those of them that did not answer.</param>
/// <param name="Findings">Its hints.</param>
internal sealed record CheckupReport(
    int Tried,
    IReadOnlyList<(NodeIdentity Member, FailedCarriers Carriers)> Failures,
    IReadOnlyList<CheckupFinding> Findings
)
{
    private const byte Version = 1;

    // A longer answer needs a stream, and blocked TCP is one of the things that it reports.
    private const int MaxLength = 1000;
    private const int FindingOverhead = 5;

    /// <summary>The ids of the findings take precedence over their texts, and earlier findings over later ones.</summary>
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

        var room = MaxLength - writer.Length - Findings.Sum(finding => FindingOverhead + finding.Id.Length);

        foreach (var finding in Findings)
        {
            var length = Encoding.UTF8.GetByteCount(finding.Text);
            var fits = length <= room;
            room -= fits ? length : 0;
            writer.Write(finding.Id);
            writer.WriteNumber((byte)(finding.IsCause ? 1 : 0));
            writer.Write(fits ? finding.Text : "");
        }

        return writer.Written;
    }

    /// <summary>Reads what another member sent; null if it is of another version, or damaged.</summary>
    public static CheckupReport? Decode(ReadOnlySpan<byte> content)
    {
        var reader = new ContentReader(content);
        var version = reader.ReadNumber<byte>();
        var tried = reader.ReadNumber<byte>();
        List<(NodeIdentity, FailedCarriers)> failures = [];
        List<CheckupFinding> findings = [];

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
            findings.Add(new(reader.ReadText(), reader.ReadNumber<byte>() == 1, reader.ReadText()));
        }

        return reader.HasFailed || version != Version ? null : new(tried, failures, findings);
    }
}
