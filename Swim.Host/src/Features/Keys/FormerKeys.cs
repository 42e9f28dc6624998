using System.Buffers.Binary;

namespace Swim.Host;

/// <summary>
/// The ids of the last keys that the cluster had. Those that are not in the ring are retired (R18.3). They travel as a state, for members
/// that join later.
/// </summary>
internal sealed class FormerKeys(IKeyHistory? history)
{
    public const string StateKey = SharedItem.ReservedPrefix + "former-keys";

    private IReadOnlyList<uint> _ids = history?.Former ?? [];
    private IReadOnlyList<uint> _reinstated = history?.Reinstated ?? [];

    /// <summary>Whether an operator has marked a key since the last call.</summary>
    public bool TakeNewMarks()
    {
        (var before, _reinstated) = (_reinstated, history?.Reinstated ?? []);
        return _reinstated.Except(before).Any();
    }

    public void Add(IEnumerable<SwimKey> keys) => Add(keys.Select(key => key.Number));

    public void Read(ReadOnlyMemory<byte> state) =>
        Add(
            Enumerable
                .Range(0, state.Length / sizeof(uint))
                .Select(at => BinaryPrimitives.ReadUInt32LittleEndian(state.Span[(at * sizeof(uint))..]))
        );

    public ReadOnlyMemory<byte> Encode()
    {
        var writer = new ContentWriter();
        _ids.ToList().ForEach(writer.WriteNumber);
        return writer.Written;
    }

    public SwimKey[] RetiredAmong(IReadOnlyList<SwimKey> keys, KeyRing ring) =>
        [
            .. keys.Except(ring.Keys)
                .Where(key => _ids.Contains(key.Number) && history?.Reinstated.Contains(key.Number) != true),
        ];

    private void Add(IEnumerable<uint> ids) => _ids = [.. _ids.Union(ids).TakeLast(IKeyHistory.MaxIds)];
}
