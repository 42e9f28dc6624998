using Swim.Web;
using Swim.Web.Presence;

namespace Swim.Web.Tests.Simulated;

/// <summary>One writer and one copy, with a channel between them that keeps the order and loses any frame.</summary>
public sealed class PresenceCopyTests
{
    [Fact]
    [Trait("Tier", "Slow")]
    public void R28_3_A_complete_copy_with_the_last_version_equals_its_writer() =>
        RandomRuns.Play(1, 6, Play);

    [Fact]
    public void R28_3_A_first_page_with_a_higher_version_repairs_a_complete_copy()
    {
        var table = NewTable();
        var copy = new PresenceCopy(table);
        copy.Apply(new SlotPage(Version: 1, From: 0, []));
        var slot = new SlotContent(0, Connections: 1, Group: "", User: "ann", Data: null, Timestamp: 0);

        copy.Apply(new SlotPage(Version: 2, From: 0, [slot]));

        Assert.Single(Connected(table));
        Assert.Null(copy.Needs);
    }

    [Fact]
    public void R28_5_Entries_with_the_same_timestamp_give_the_same_data_in_any_order()
    {
        Assert.Equal(("b", "b"), (DataAfter("a", "b"), DataAfter("b", "a")));

        static string? DataAfter(params string[] data)
        {
            var table = NewTable();
            Array.ForEach(data, one => table.Add(
                    new()
                    {
                        Connections = 1,
                        Data = one,
                        Timestamp = 7,
                    },
                    "",
                    "ann"
                ));
            return table.Find("", "ann")!.Data;
        }
    }

    [Fact]
    public void R28_8_A_frame_beyond_a_limit_is_refused()
    {
        SlotContent valid = new(
            PresenceLimits.MaxSlots - 1,
            1,
            new('g', 256),
            new('u', 256),
            new('d', 1024),
            1
        );
        SlotContent[][] invalid =
        [
            [valid with { Slot = PresenceLimits.MaxSlots }],
            [valid with { User = "" }],
            [valid with { Group = new('é', 129) }],
            [valid with { Data = new('d', 1025) }],
            [.. Enumerable.Repeat(valid, PresenceLimits.FrameItems + 1)],
        ];

        Assert.Equal([valid], Assert.IsType<SlotBatch>(Pass(new SlotBatch(1, [valid]))).Slots);
        Assert.All(invalid, slots => Assert.Null(Pass(new SlotBatch(1, slots))));
    }

    [Fact]
    public void R28_8_The_oldest_leavers_go_early_beyond_the_limit()
    {
        var table = new PresenceTable(new() { MaxEntries = 2 }, () => 0, _ => { });
        var own = new OwnEntries(table, 2, () => Midnight);
        Array.ForEach(["a", "b", "c"], user => own.Remove(own.Add("", user, null, null)));
        table.Expire();

        Assert.Equal(["b", "c"], table.List("", "", 9).Select(user => user.UserId));
    }

    [Fact]
    public void R28_8_A_reader_that_is_too_far_behind_gets_a_reset_in_place_of_its_changes()
    {
        var watchers = new PresenceWatchers();
        var watcher = watchers.Add("room");
        var change = new SwimPresenceChange(SwimPresenceChangeKind.Joined, "room", "ann", null);

        for (var count = 0; count <= PresenceWatchers.MaxUnread; count++)
        {
            watchers.Tell(change);
        }

        Assert.Equal(2, watcher.Changes.Count);
        Assert.True(watcher.Changes.TryRead(out var first));
        Assert.Equal(new(SwimPresenceChangeKind.Reset, "room", "", null), first);
    }

    private static PresenceTable NewTable() => new(new(), () => 0, _ => { });

    private static PresenceFrame? Pass(PresenceFrame frame) => PresenceCodec.Read(PresenceCodec.Write(frame));

    private static List<SwimPresentUser> Connected(PresenceTable table) =>
        [.. table.List("", "", int.MaxValue).Where(user => user.Connections > 0)];

    private static void Play(int randomSeed)
    {
        var random = new Random(randomSeed);
        var written = NewTable();
        var copied = NewTable();
        var own = new OwnEntries(written, 10_000, () => Midnight);
        var copy = new PresenceCopy(copied);
        List<LinkedListNode<EntryShare>> shares = [];
        var comparisons = 0;

        for (var round = 0; round < 200; round++)
        {
            for (var changes = round == 0 ? 500 : random.Next(8); changes > 0; changes--)
            {
                Change();
            }

            var isLost = false;

            do
            {
                var batch = (SlotBatch)Pass(own.NextBatch())!;
                isLost = random.Next(12) == 0;
                _ = isLost || copy.Apply(batch);
            } while (own.HasChanges);

            // A request that was repeated gets a page that the copy does not need.
            var from = random.Next(5) == 0 ? random.Next(3) * PresenceLimits.FrameItems : copy.Needs;
            _ = from is null || random.Next(8) == 0 || copy.Apply((SlotPage)Pass(own.PageAt(from.Value))!);

            if (!isLost && copy.Needs is null)
            {
                Assert.Equal(Connected(written), Connected(copied));
                comparisons++;
            }
        }

        Assert.True(comparisons > 20, $"The copy was complete only {comparisons} times.");

        void Change()
        {
            if (shares.Count < 300 || random.Next(2) == 0)
            {
                shares.Add(
                    own.Add(
                        "",
                        $"user{random.Next(2000)}",
                        random.Next(2) == 0 ? null : $"{random.Next()}",
                        null
                    )
                );
                return;
            }

            var at = random.Next(shares.Count);
            own.Remove(shares[at]);
            shares.RemoveAt(at);
        }
    }
}
