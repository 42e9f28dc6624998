using System.Globalization;

namespace Swim.Features.Tests;

/// <summary>Writes the values of the shared state as <c>SwimValues.tla</c> has them, whose numbers have only 31 bits.</summary>
internal sealed class TracedValues
{
    public const int LargeSize = 2000;

    private static readonly ulong StartOfRun = (ulong)(
        (Midnight - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond
    );

    private readonly IdentityOperations<NodeIdentity> _identities = new(NodeIdentityCodec.Instance);
    private readonly Dictionary<(NodeIdentity, ulong), long> _writtenAt = [];

    public static ulong VersionOf(ulong version) => version % StartOfRun;

    public static int KeyOf(SharedItem<NodeIdentity> item) =>
        int.Parse(item.Key, CultureInfo.InvariantCulture);

    public void NoteWrite(SharedItem<NodeIdentity> item, long ticks) =>
        _writtenAt[(item.Owner, item.Version)] = ticks / TimeSpan.TicksPerMicrosecond;

    public object Of(SharedItem<NodeIdentity> item) =>
        new
        {
            key = KeyOf(item),
            version = VersionOf(item.Version),
            owner = _identities.Fingerprint(item.Owner) >> 34,
            isLarge = item.Length == LargeSize,
            at = _writtenAt[(item.Owner, item.Version)],
        };
}
