using Swim.Caching;

namespace Swim.Caching.Tests.Simulated;

/// <summary>The bytes of section 16 of the wire format, and the removals that a load is compared with.</summary>
public sealed class CacheMessageTests : CacheTest
{
    [Fact]
    public void A_batch_has_these_bytes()
    {
        ReadOnlySpan<Removal> removals =
        [
            Removal.OfKey("ö"),
            new(RemovalKind.Tag, "\uD800", new byte[] { 7 }),
        ];
        var batch = CacheMessages.WriteNextBatch(ref removals, new DateTimeOffset(258, TimeSpan.Zero));

        Assert.Equal(
            "01" + "0201000000000000" + "0001000000F6000000" + "010100000000D8010007",
            Convert.ToHexString(batch)
        );
        Assert.Equal(["ö", "\uD800"], CacheMessages.ReadBatch(batch, out _)!.Select(one => one.Name));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_bulk_removal_is_split_into_batches_and_drops_nothing_else()
    {
        var caches = Form(2);
        Removal[] removals = [.. Enumerable.Range(0, 150_000).Select(key => Removal.OfKey($"order:{key}"))];
        caches[1].Get("order:149999", 1);
        caches[0].Backplane.Send(removals);
        Cluster.Run(1);

        Assert.Equal((false, true), (caches[1].Has("order:149999"), caches[1].Has(Stays)));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_caller_is_asked_to_wait_only_when_very_many_removals_wait_for_room()
    {
        var caches = Form(2);
        caches[1].Process.Pause(3);
        var megabyte = Removal.OfKey(new string('k', 500_000));
        var waits = Enumerable.Range(0, 16).Select(_ => caches[0].Backplane.Send([megabyte])).ToList();

        Assert.InRange(waits.FindIndex(wait => wait is not null), 9, 15);
        Cluster.Within(2, () => waits[^1]!.IsCompleted);
    }

    [Fact]
    public void A_key_that_is_too_long_for_a_message_clears_the_others()
    {
        var caches = Form(2);
        caches[0].Memory.Remove(new string('k', 3_000_000));
        Cluster.Run(1);

        Assert.Equal("Gap", ClearingsOf(caches[1]));
    }

    [Fact]
    public void A_batch_with_many_removals_of_all_entries_clears_the_memory_once()
    {
        var caches = Form(2);
        var before = caches[1].Backplane.Removals.Now;
        caches[0].Backplane.Send([.. Enumerable.Repeat(Removal.All, 9000)]);
        Cluster.Run(1);

        Assert.Equal("Gap", ClearingsOf(caches[1]));
        Assert.Equal(before + 1, caches[1].Backplane.Removals.Now);
    }

    [Fact]
    public void Long_keys_that_have_expired_are_forgotten_before_many_short_ones_would_be()
    {
        var expiry = new KeyExpiry(TimeSpan.TicksPerSecond);
        var now = 2 * TimeSpan.TicksPerSecond;
        var longKey = new string('k', 1 << 20);
        expiry.Expired("first", now);
        Assert.False(expiry.IsDue("first", 0, now));

        for (var count = 0; count < 33; count++)
        {
            expiry.Expired(longKey, now);
        }

        Assert.True(expiry.IsDue("first", 0, now));
    }

    [Fact]
    public void Any_bytes_are_applied_or_clear_the_memory_or_fail_their_call() =>
        RandomRuns.Play(1, 1, seed =>
        {
            var random = new Random(seed);
            var cache = Caches.FirstOrDefault() ?? Form(2)[0];
            ReadOnlySpan<Removal> removals = [Removal.OfKey("key"), Removal.OfTag("tag")];
            var batch = CacheMessages.WriteNextBatch(ref removals, Midnight);

            for (var round = 0; round < 5000; round++)
            {
                var bytes = batch[..random.Next(1, batch.Length + 1)];
                bytes[random.Next(bytes.Length)] = (byte)random.Next(random.Next(2) == 0 ? 6 : 256);
                var kind = random.Next(2) == 0 ? SwimMessageKind.Message : SwimMessageKind.Call;
                Fill(cache);
                cache.Inject(keeper =>
                    keeper.Received(new SwimMessage(kind, VirtualCache.Topic, default, bytes))
                );

                var isUnreadable = CacheMessages.ReadBatch(bytes, out _) is null;
                Assert.False(kind == SwimMessageKind.Message && isUnreadable && cache.Has(Stays));
            }
        });

    [Theory]
    [InlineData(60_000, false)]
    [InlineData(140_000, true)]
    public void A_load_is_outdated_by_its_own_key_or_tag_and_by_more_removals_than_are_remembered(
        int others,
        bool isOutdated
    )
    {
        var clock = new RemovalClock();
        clock.Note(Removal.OfKey("earlier"));
        var began = clock.Now;
        clock.Note(Removal.OfKey("removed"));
        clock.Note(Removal.OfTag("tag"));

        for (var count = 0; count < others; count++)
        {
            clock.Note(Removal.OfKey($"other:{count}"));
        }

        Assert.True(clock.WasRemovedSince(began, "removed", null));
        Assert.True(clock.WasRemovedSince(began, "tagged", ["tag"]));
        Assert.Equal(isOutdated, clock.WasRemovedSince(began, "earlier", ["removed"]));
    }
}
