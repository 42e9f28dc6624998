namespace Swim.CSharp.Tests.Support;

/// <summary>Recordings in memory.</summary>
internal static class Tape
{
    public static readonly IdentityOperations<NodeIdentity> Identities = new(NodeIdentityCodec.Instance);

    private static readonly State<NodeIdentity> Fresh = State.create(Self, 1);

    public static Core.Rules<NodeIdentity> RulesOf(SwimConfig config) =>
        Core.Rules.create(config, Identities, new PacketCodec<NodeIdentity>(NodeIdentityCodec.Instance));

    public static RecordingReplay<NodeIdentity> NewReplay() => new(Identities, NodeIdentityCodec.Instance);

    /// <summary>The steps of a whole recording, taken again.</summary>
    public static List<ReplayedStep<NodeIdentity>> Replayed(byte[] bytes) =>
        Replayed(NodeIdentityCodec.Instance, bytes);

    public static List<ReplayedStep<T>> Replayed<T>(ICodec<T> codec, byte[] bytes)
        where T : IIdentity<T>
    {
        var (replay, (entries, damage)) = (
            new RecordingReplay<T>(new IdentityOperations<T>(codec), codec),
            Read(codec, bytes)
        );
        Assert.Null(damage);
        return [.. entries.Select(replay.Apply).OfType<ReplayedStep<T>>()];
    }

    public static RecordingReader<NodeIdentity> Open(byte[] bytes) =>
        new(new MemoryStream(bytes), NodeIdentityCodec.Instance, "tape");

    /// <summary>Records an event that leaves a new member as it was.</summary>
    public static void Note(
        this RecordingWriter<NodeIdentity> tape,
        CoreEvent happened,
        long now = 0,
        params bool[] answers
    ) => tape.Stepped(0, now, Fresh, happened, answers, Fresh, Effects<NodeIdentity>.Empty);

    /// <summary>What is written to a recording.</summary>
    public static byte[] Write(
        Action<RecordingWriter<NodeIdentity>> write,
        RecordingOptions? options = null
    ) => Write(NodeIdentityCodec.Instance, write, options);

    public static byte[] Write<T>(
        ICodec<T> codec,
        Action<RecordingWriter<T>> write,
        RecordingOptions? options = null
    )
    {
        var sink = new MemoryStream();

        using (var writer = new RecordingWriter<T>(sink, codec, options ?? new RecordingOptions()))
        {
            write(writer);
        }

        return sink.ToArray();
    }

    /// <summary>All entries of a recording called "tape", up to its end or its damage.</summary>
    public static (List<RecordingEntry<NodeIdentity>> Entries, RecordingDamage? Damage) Read(byte[] bytes) =>
        Read(NodeIdentityCodec.Instance, bytes);

    public static (List<RecordingEntry<T>> Entries, RecordingDamage? Damage) Read<T>(
        ICodec<T> codec,
        byte[] bytes
    )
    {
        using var reader = new RecordingReader<T>(new MemoryStream(bytes), codec, "tape");
        var entries = reader.ReadAll().ToList();
        Assert.Equal(entries.Count, reader.GoodEntries);
        return (entries, reader.Damage);
    }

    /// <summary>All entries of a recording that is whole.</summary>
    public static List<RecordingEntry<NodeIdentity>> ReadWhole(byte[] bytes)
    {
        var (entries, damage) = Read(bytes);
        Assert.Null(damage);
        return entries;
    }

    /// <summary>Where each entry of a whole recording begins, the header being the first; and where the last ends.</summary>
    public static List<int> Boundaries(byte[] bytes)
    {
        using var entries = new EntryStream(new MemoryStream(bytes), "tape");
        Assert.Null(entries.ReadPrelude());
        var boundaries = new List<int>();

        while (entries.TryNext(out _, out var fault))
        {
            Assert.Null(fault);
            boundaries.Add((int)entries.Offset);
        }

        return [.. boundaries, (int)entries.Offset];
    }

    public static void AssertAllocatesNothing(Action step)
    {
        Allocated();
        Assert.Equal(0, Allocated());

        long Allocated()
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            for (var count = 0; count < 1_000; count++)
            {
                step();
            }

            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }
}
