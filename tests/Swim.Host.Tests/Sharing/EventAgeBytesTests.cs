using Swim.Core;
using Swim.Recording.Format;

namespace Swim.Host.Tests;

/// <summary>R17.11: the age of an event in packets and in checkpoints.</summary>
public sealed class EventAgeBytesTests
{
    private static readonly NodeIdentity Owner = new(IPEndPoint.Parse("10.0.0.1:7946"), 5);

    private static readonly SharedItem<NodeIdentity> Restart = new SharedItem<NodeIdentity>(
        SharedItemKind.Event,
        "restart",
        Owner,
        7,
        1,
        new byte[1]
    ).WithAge(new(arrivedAt: 1000, atArrival: 58, AgeCarriage.Required));

    [Fact]
    public void R17_11_the_age_follows_its_event_as_four_bytes_of_milliseconds()
    {
        const string Listing = """
            0002                                                                 // two items
            02 0000000000000007 00000001 01 0007 'restart'                       // the event
            04 0a000001 1f0a 0000000000000005 0000 00  00                        // its owner and its content
            03 0000000000000000 00000004 01 0008 'swim:age'                      // an answer with version 0
            04 0a000001 1f0a 0000000000000005 0000 00  02010000                  // the same owner, and 258 ms
            """;

        GoldenBytes.AssertEqual(Listing, Write([Restart], uptime: 1200));
        Assert.Equal(258, Assert.Single(Read(GoldenBytes.Parse(Listing), HostAt(100))).Age!.AtArrival);
    }

    [Fact]
    public void R17_11_the_age_has_the_form_of_an_answer_to_no_event()
    {
        var items = Read(Write([Restart], uptime: 1200), host: null);

        Assert.Equal(
            [Restart, new(SharedItemKind.Answer, "swim:age", Owner, 0, 4, new byte[] { 2, 1, 0, 0 })],
            items
        );
    }

    [Fact]
    public void R17_11_a_receiver_counts_on_from_the_age_that_it_reads()
    {
        var item = Assert.Single(Read(Write([Restart], uptime: 1200), HostAt(100)));

        Assert.Equal((Restart, 258L, 358L), (item, item.Age!.AtArrival, item.Age.At(200)));
        Assert.True(item.Age.PrecedesStart);
    }

    [Fact]
    public void R17_11_an_event_without_an_age_counts_as_new_and_is_no_longer_than_it_came()
    {
        var item = Assert.Single(Read(Write([Restart.Carrying(age: false)], uptime: 1200), HostAt(100)));

        Assert.Equal((0L, false), (item.Age!.AtArrival, item.CarriesAge));
    }

    [Fact]
    public void R17_11_a_checkpoint_keeps_the_age()
    {
        var writer = new ByteWriter(capacity: 100);
        writer.WriteItem(NodeIdentityCodec.Instance, Restart, keepsContent: true);
        var reader = new ByteReader(writer.Written);

        var item = reader.ReadItem(NodeIdentityCodec.Instance);

        Assert.True(reader.IsComplete);
        Assert.Equal(
            (Restart, 1000L, 58L, AgeCarriage.Required),
            (item, item.Age!.ArrivedAt, item.Age.AtArrival, item.Age.Carriage)
        );
    }

    [Fact]
    public void R17_11_a_recording_keeps_that_the_member_was_ready_at_the_publication()
    {
        var writer = new ByteWriter(capacity: 100);
        writer.WriteAge(new(arrivedAt: 100, atArrival: 58, AgeCarriage.Omitted, wasReady: true));
        var reader = new ByteReader(writer.Written);

        var age = reader.ReadAge();

        Assert.Equal("643A06", Convert.ToHexString(writer.Written));
        Assert.Equal((AgeCarriage.Omitted, true), (age.Carriage, age.WasReady));
    }

    private static HostView HostAt(long uptime) => new(_ => true, () => uptime, () => long.MaxValue);

    private static byte[] Write(SharedItem<NodeIdentity>[] items, long uptime)
    {
        var bytes = new byte[200];
        Assert.True(
            new ItemBytes<NodeIdentity>(NodeIdentityCodec.Instance, HostAt(uptime)).TryWrite(
                items,
                bytes,
                out var length
            )
        );
        return bytes[..length];
    }

    private static SharedItem<NodeIdentity>[] Read(ReadOnlySpan<byte> bytes, HostView? host)
    {
        Assert.True(
            new ItemBytes<NodeIdentity>(NodeIdentityCodec.Instance, host).TryRead(ref bytes, out var items)
        );
        return items;
    }
}
