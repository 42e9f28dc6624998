namespace Swim.CSharp.Tests.Recording;

/// <summary>
/// A recording of version 5, as release 0.1.0-alpha.0.1233 has written it. Users keep such files, so a test that fails here is never
/// corrected by changing these bytes.
/// </summary>
public sealed class RecordingBytesTests
{
    private const string Listing = """
        ; the magic and the version
        5357494d52454305
        ; the header
        29c8a3f69c008080898b948b91030c4e6f64654964656e7469747912302e312e302d616c7068612e302e31323333
        ; a member starts
        44b8656425010005040a0000011f0a0000000000000001000000000000000000002ac0c39307c096b102030a8087a70e
        8080a7d39219808004f80a0101000000010000010001000000
        ; it learns of a member that is Alive, and of one that is Down and cannot renew
        31565e510f0200e8070005d5e99b2a080102040a0000021f0a0000000000000001000000040a0000031f0affffffffff
        ffffff000002
        ; say at
        29e4fc28490200e8070002d465db211014040a0000011f0a00000000000000010000008080898b948b9103016100
        ; say event
        22dd272eab0200e80700030dca8a6b1015040a0000011f0a000000000000000100000000016200
        ; restate event
        22eccaca4c0200e807000245eead201016040a0000021f0a000000000000000100000007016300
        ; fetch
        22060a42cc0200e8070002e5a039ea1017040a0000021f0a000000000000000100000000016400
        ; restate metadata
        214d51c0960200e807000106a340e01018040a0000021f0a0000000000000001000000070000
        ; it forgets the member that is Down
        1faacc144e0200e807000220934d0b0106040a0000031f0affffffffffffffff00000000
        ; a Feed of that member, which stays out
        337ecf1e6a0200e8070001a9fc04de0053570278449848070000040a0000031f0affffffffffffffff040a0000011f0a
        0000000000000001
        ; a checkpoint
        c30356018d6d0500c53ec0c39307c096b102030a8087a70e8080a7d39219808004f80a01010000000100000100010000
        00040a0000011f0a0000000000000001000000000100000000000000000000002a01040a0000021f0a00000000000000
        0100000000010000040a0000021f0a0000000000000001000000070101000000010100040a0000031f0affffffffffff
        ffff0000000002040a0000021f0a0000000000000001000000040a0000031f0affffffffffffffff000002010a120201
        020000000000000000000000000000000000000000020101040a0000021f0a00000000000000010000000100ce17e903
        5eb36bdf000003010161040a0000011f0a00000000000000010000008080898b948b910301010000020162040a000001
        1f0a00000000000000010000008180898b948b910301010000020163040a0000021f0a00000000000000010000000701
        01000003010161040a0000011f0a00000000000000010000008080898b948b9103010100020162040a0000011f0a0000
        0000000000010000008180898b948b9103010100020163040a0000021f0a000000000000000100000007010100030a24
        010309240102082401018180898b948b910300000000000000
        ; the member stops
        03feba0760040000
        """;

    private static readonly byte[] Version5 = Convert.FromHexString(
        string.Concat(Listing.Split('\n', StringSplitOptions.TrimEntries).Where(line => line[0] != ';'))
    );

    [Fact]
    public void Version_5_replays_with_its_new_changes_of_state()
    {
        var steps = Tape.Replayed(Version5);

        Assert.All(steps, step => Assert.Null(step.Difference));
        Assert.Equal(
            [
                StateChange.SayAt,
                StateChange.SayEvent,
                StateChange.RestateEvent,
                StateChange.Fetch,
                StateChange.RestateMetadata,
            ],
            steps.Select(step => step.Entry.Event).Where(one => one.IsChangeState).Select(one => one.change)
        );
    }

    /// <summary>R12.15 came after that release, and would readmit the sender of the Feed.</summary>
    [Fact]
    public void Version_5_replays_without_the_readmission_of_forgotten_members()
    {
        var last = Tape.Replayed(Version5)[^1];

        Assert.Equal(MessageKind.Feed, last.Entry.Event.packet.Header.Kind);
        Assert.Equal(1, last.After.Tombstones.Count);
    }
}
