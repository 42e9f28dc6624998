namespace Swim.CSharp.Tests.Support;

/// <summary>A recording of a few entries of every kind, and what is left of it when something is damaged.</summary>
internal static class SmallRecording
{
    /// <summary>All of it.</summary>
    public static readonly byte[] Bytes = Tape.Write(Write);

    /// <summary>Where its entries begin, the header being the first; and where the last one ends.</summary>
    public static readonly List<int> Boundaries = Tape.Boundaries(Bytes);

    /// <summary>Its entries.</summary>
    public static readonly List<RecordingEntry<NodeIdentity>> Entries = Tape.ReadWhole(Bytes);

    /// <summary>Which entry a byte is in; the header is entry 0.</summary>
    public static int EntryAt(int at) => Boundaries.FindLastIndex(boundary => boundary <= at);

    /// <summary>Whether all before that entry was read, and the damage is said to be there.</summary>
    public static void AssertDamage(
        List<RecordingEntry<NodeIdentity>> entries,
        RecordingDamage? damage,
        int entry,
        params string[] reasons
    )
    {
        var good = Math.Max(0, entry - 1);
        AssertGood(entries, good);
        Assert.NotNull(damage);
        Assert.Equal((Boundaries[entry], good), (damage.Offset, damage.GoodEntries));
        var noun = good == 1 ? "entry" : "entries";

        Assert.Contains(
            damage.Message,
            reasons.Select(reason =>
                $"tape is damaged at byte {damage.Offset}, after {good} good {noun}: {reason}"
            )
        );
    }

    /// <summary>Whether so many of the entries, and no others, were read.</summary>
    public static void AssertGood(List<RecordingEntry<NodeIdentity>> entries, int count)
    {
        Assert.Equal(count, entries.Count);

        foreach (var (expected, actual) in Entries.Zip(entries))
        {
            Assert.Equal(expected.GetType(), actual.GetType());
            Assert.Equal(
                (expected.Number, expected.Member, expected.Microseconds),
                (actual.Number, actual.Member, actual.Microseconds)
            );
        }
    }

    /// <summary>What is in an entry.</summary>
    public static byte[] PayloadOf(int entry)
    {
        var bytes = Bytes.AsSpan(Boundaries[entry], Boundaries[entry + 1] - Boundaries[entry]);
        var reader = new ByteReader(bytes);
        reader.Varint();
        reader.UInt32();
        return reader.Remainder().ToArray();
    }

    /// <summary>An entry with that in it; length and checksum are right.</summary>
    public static byte[] Seal(byte[] payload)
    {
        var writer = new ByteWriter(64);
        writer.Varint((ulong)payload.Length);
        writer.UInt32(Crc32C.Of(payload));
        writer.Bytes(payload);
        return writer.Written.ToArray();
    }

    private static void Write(RecordingWriter<NodeIdentity> tape)
    {
        var (config, now) = (SwimConfig.Lan(), 300);
        tape.MemberStarted(0, 100, Self, 1, config);
        tape.MemberStarted(1, now, Peer, 2, config);
        CoreEvent[] events =
        [
            CoreEvent.NewAnnounceTo(Peer),
            CoreEvent.NewTimerFired(CoreTimer.NewSendIndirectProbe(Peer, 300)),
            CoreEvent.NewApplyMany(new[] { Alive(At(3), 1) }, true),
            CoreEvent.NewBroadcastAccepted(new CoreTopicKey(1, 1), new byte[] { 1, 2 }),
            CoreEvent.NewPacketReceived(
                Wire.Of(Header(MessageKind.PingReq, Peer, Self, 9, At(3)), [Down(At(4))], [7, 8, 9])
            ),
        ];
        Array.ForEach(events, happened => tape.Note(happened, now += 1000, true, false));
        tape.ConfigChanged(1, 400_000, config);
        tape.MemberStopped(1, 500_000);
        tape.Checkpoint(2, 600_000, config, Experienced(config));
    }

    /// <summary>A state that has something of everything.</summary>
    private static State<NodeIdentity> Experienced(SwimConfig config)
    {
        var one = new TapedMember(null, At(5), config, randomSeed: 5);
        var known = new[] { Alive(At(6), 1), Suspect(At(7), 2), Alive(At(8)), Down(At(9)), Down(At(10)) };
        one.Step(CoreEvent.NewApplyMany(known, true));
        one.Step(CoreEvent.NewTimerFired(CoreTimer.NewRemoveDown(At(9), 0)));
        one.Step(CoreEvent.NewBroadcastAccepted(new CoreTopicKey(1, 1), new byte[] { 1, 2, 3 }));
        one.Step(CoreEvent.NewTimerFired(CoreTimer.NewProbeRandomMember(one.State.Token)));
        var target = one.State.Probe.Target.Value.Identity;
        one.Step(CoreEvent.NewTimerFired(CoreTimer.NewSendIndirectProbe(target, one.State.Token)));
        var ping = Header(MessageKind.Ping, At(6), At(5), 4, incarnation: 1);
        one.Step(CoreEvent.NewPacketReceived(Wire.Of(ping, [], [4, 5])));
        Assert.True(one.State.PendingReply.IsSome);
        Assert.NotEmpty(one.State.Probe.Helpers);
        return one.State;
    }
}
