namespace Swim.Host;

/// <summary>R17.4: two members exchange the remaining lifetimes of values, and both keep the shorter. Delays cannot make a value expire early.</summary>
internal static class AgeComparison
{
    // The lifetime that is reported for a version that the sender does not have. It is longer than any real lifetime.
    private const uint Unknown = uint.MaxValue;

    public static int SizeOf(SharedItem<NodeIdentity> state) =>
        FieldWriter.SizeOfText(state.Key) + sizeof(ulong) + sizeof(uint);

    public static HandoverRequest Request(ILifetimes lifetimes, SharedItem<NodeIdentity>[] states)
    {
        var writer = new FieldWriter(states.Sum(SizeOf));

        foreach (var state in states)
        {
            writer.WriteText(state.Key);
            writer.WriteNumber(state.Version);
            writer.WriteNumber(MillisecondsOf(lifetimes.RemainingOf(state.Key, state.Version)));
        }

        return new(HandoverKind.Ages, writer.ToArray()) { Replied = Read };

        void Read(ReadOnlyMemory<byte> reply)
        {
            var reader = new FieldReader(reply.Span);

            foreach (var state in states.Take(reply.Length / sizeof(uint)))
            {
                lifetimes.Shorten(
                    state.Key,
                    state.Version,
                    TimeSpan.FromMilliseconds(reader.ReadNumber<uint>())
                );
            }
        }
    }

    public static byte[] Answer(ILifetimes lifetimes, ReadOnlySpan<byte> request)
    {
        var reader = new FieldReader(request);
        var writer = new FieldWriter(request.Length);

        while (true)
        {
            var key = reader.ReadText();
            var version = reader.ReadNumber<ulong>();
            var remaining = TimeSpan.FromMilliseconds(reader.ReadNumber<uint>());

            if (reader.HasFailed)
            {
                return writer.ToArray();
            }

            lifetimes.Shorten(key, version, remaining);
            writer.WriteNumber(MillisecondsOf(lifetimes.RemainingOf(key, version)));
        }
    }

    private static uint MillisecondsOf(TimeSpan? remaining) =>
        remaining is { } time ? uint.CreateSaturating(Math.Ceiling(time.TotalMilliseconds)) : Unknown;
}
