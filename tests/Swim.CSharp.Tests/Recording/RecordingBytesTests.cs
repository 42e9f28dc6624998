namespace Swim.CSharp.Tests.Recording;

/// <summary>
/// Recordings of version 5 and 6, as the releases 0.1.0-alpha.0.1233 and 0.1.0-alpha.0.1369 write them. Users keep such files, so a test
/// that fails here is never corrected by changing these bytes.
/// </summary>
public sealed class RecordingBytesTests
{
    private const string ListingOfVersion5 = """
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

    private const string ListingOfVersion6 = """
        ; the magic and the version
        5357494d52454306
        ; the header
        2240a9a68f00000c4e6f64654964656e7469747912302e312e302d616c7068612e302e31333730
        ; a member starts
        55b2ae9e9e010000040a0000011f0a0000000000000001000000000000000000000180ade204c096b10203ff0180b489
        138080a7d39219808004b00901000404020607010101010180c6868f01010180edf8b502020180897a03
        ; it learns of two members
        309d7430df02000000070cfafc66080102040a0000021f0a0000000000000001000000040a0000031f0a000000000000
        0001000000
        ; say past limit
        21482fb7a802000000036241888c1019040a0000011f0a000000000000000100000005016101
        ; restate event, with an age that a packet must have
        2717ee02660200000002c8b2dc6c1100e8073a001016040a0000021f0a000000000000000100000007016201
        ; a packet with two events, whose ages may be left out and are left out
        8801d35118cb0200000002a13a47b31100e8073a011101e8073a020053570203b6d7d70f0000040a0000021f0a000000
        0000000001040a0000011f0a000000000000000100020200000000000000070000000101000163040a0000021f0a0000
        000000000001000000010200000000000000070000000101000164040a0000031f0a000000000000000100000001
        ; a probe begins
        0cf72c7e9c02000000033b5a1ae8010000
        ; it asks a helper
        1e279316520200000002221023130101040a0000031f0a000000000000000100000000
        ; the Nack of the helper
        36470006f902000000021f544f75005357027b480f550b0000040a0000021f0a0000000000000001040a0000011f0a00
        000000000000013edffcdc
        ; the probe fails, and its target is unreachable
        0c22e0d0490200000003d8d82c06010000
        ; a checkpoint
        ea03b7be3c5005000080ade204c096b10203ff0180b489138080a7d39219808004b00901000404020607010101010180
        c6868f01010180edf8b502020180897a03040a0000011f0a000000000000000100000000010000010078dde6e5fd29f0
        5502040a0000031f0a0000000000000001000003040a0000011f0a00000000000000010000010101020080b4891380b8
        b87201040a0000011f0a0000000000000001000000040a0000021f0a000000000000000100000000000002000002040a
        0000021f0a0000000000000001000000040a0000031f0a0000000000000001000003040a0000011f0a00000000000000
        010203210102011201010000fdabc9e30f01040a0000021f0a0000000000000001000000000000000000000000000000
        0000000000000000000000000000000000000003010161040a0000011f0a0000000000000001000000050101010082e8
        073a000162040a0000021f0a0000000000000001000000070101010082e8073a000164040a0000031f0a000000000000
        0001000000070101010003010161040a0000011f0a00000000000000010000000501010182e8073a000162040a000002
        1f0a00000000000000010000000701010182e8073a000164040a0000031f0a0000000000000001000000070101010204
        52020203022401010700000000000000
        ; the port of the suspect is closed
        1ccca78c3e0200000004307408ea12040a0000031f0a0000000000000001000000
        ; the member stops
        03feba0760040000
        """;

    private static readonly byte[] Version5 = BytesOf(ListingOfVersion5);
    private static readonly byte[] Version6 = BytesOf(ListingOfVersion6);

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

    /// <summary>R12.15 is newer than the release that wrote version 5, and would readmit the sender of the Feed.</summary>
    [Fact]
    public void Version_5_replays_without_the_readmission_of_forgotten_members()
    {
        var last = Tape.Replayed(Version5)[^1];

        Assert.Equal(MessageKind.Feed, last.Entry.Event.packet.Header.Kind);
        Assert.Equal(1, last.After.Tombstones.Count);
    }

    [Fact]
    public void Version_6_replays_with_the_ages_of_events_and_a_closed_port()
    {
        var steps = Tape.Replayed(Version6);
        var events = steps.ConvertAll(step => step.Entry.Event);

        Assert.All(steps, step => Assert.Null(step.Difference));
        Assert.Equal(
            [StateChange.SayPastLimit, StateChange.RestateEvent],
            events.Where(one => one.IsChangeState).Select(one => one.change)
        );
        Assert.Equal(["c", "d"], events[3].packet.Items.Select(item => item.Key));

        // Only a suspect that the checkpoint has kept unreachable is Down at once.
        Assert.True(events[^1].IsPortReportedClosed);
        Assert.Equal((2, 1), (steps[^2].After.Members.ActiveCount, steps[^1].After.Members.ActiveCount));
    }

    private static byte[] BytesOf(string listing) =>
        Convert.FromHexString(
            string.Concat(listing.Split('\n', StringSplitOptions.TrimEntries).Where(line => line[0] != ';'))
        );
}
