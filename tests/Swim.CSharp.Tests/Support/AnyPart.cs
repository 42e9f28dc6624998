namespace Swim.CSharp.Tests.Support;

/// <summary>The parts of messages of a sync (R16.3) for the tests that throw dice.</summary>
internal static class AnyPart
{
    /// <summary>A part for a message of this kind.</summary>
    /// <param name="random">The dice.</param>
    /// <param name="kind">The kind of the message.</param>
    /// <param name="mostBits">There are up to 2 to the power of that many ranges.</param>
    public static SyncPart? Of(Random random, MessageKind kind, int mostBits = 8)
    {
        var count = 1 << random.Next(mostBits + 1);

        if (kind == MessageKind.SyncDigest)
        {
            return SyncPart.OfSums([.. Enumerable.Range(0, count).Select(_ => (ulong)random.NextInt64())]);
        }

        var first = random.Next(2) == 0 ? 0 : (uint)random.NextInt64(1L << 32);
        var last = random.Next(2) == 0 ? uint.MaxValue : (uint)random.NextInt64(first, 1L << 32);

        return SyncPart.OfRanges(
            [.. Enumerable.Range(0, count).Select(_ => random.Next(3) != 0)],
            first,
            last
        );
    }
}
