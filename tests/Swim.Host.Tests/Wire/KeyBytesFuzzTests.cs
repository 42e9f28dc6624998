namespace Swim.Host.Tests;

/// <summary>R18.3: what members tell each other of their keys, a little changed. It is read, or it is nothing.</summary>
[Trait("Tier", "Long")]
public sealed class KeyBytesFuzzTests
{
    private const int Inputs = 20_000;

    private static readonly SwimKey[] Keys = [.. Enumerable.Range(0, 8).Select(_ => SwimKey.Create())];

    [Fact]
    public void A_ring_is_read_whole_or_not_at_all()
    {
        var read = Count(random =>
        {
            // Also what no member writes on its own: a key twice.
            var keys = random.GetItems(Keys, random.Next(1, 6));
            var readers = random.GetItems(Keys, random.Next(1, 4));
            var content = Damage.Of(KeyRing.Encode(keys, readers), random, random.Next(3));
            var item = new SharedItem<NodeIdentity>(
                SharedItemKind.State,
                KeyRing.StateKey,
                At(1),
                1,
                content.Length,
                content
            );

            if (KeyRing.Read(item, Keys[..6]) is not { } ring)
            {
                return false;
            }

            Assert.Equal(keys, ring.Keys);
            Assert.Distinct(ring.Keys);
            return true;
        });
        Assert.InRange(read, Inputs / 8, Inputs);
    }

    [Fact]
    public void What_a_member_says_of_its_keys_is_read_without_an_exception()
    {
        var read = Count(random =>
        {
            var claim = new KeyClaim(
                new KeyRingId((ulong)random.NextInt64(), (ulong)random.NextInt64()),
                random.Next(2) == 0,
                [.. Enumerable.Range(0, random.Next(1, 256)).Select(_ => (uint)random.Next())]
            );
            var valid = MetadataFormat.Encode(
                "name",
                new Dictionary<string, string> { ["zone"] = "a" },
                Guid.Empty,
                claim,
                default,
                "tags"
            );
            var changes = random.Next(4);
            var metadata = MetadataFormat.Decode(Damage.Of(valid.ToArray(), random, changes));
            Assert.True(changes > 0 || metadata.Keys.Equals(claim), "It is not what was written.");
            return metadata.Keys.Accepted.Count > 0;
        });
        Assert.InRange(read, Inputs / 2, Inputs);
    }

    /// <summary>A member that goes mad makes ring after ring, and the others cannot continue as fast.</summary>
    [Fact]
    public void However_many_rings_follow_each_other_a_member_can_say_what_it_accepts()
    {
        var rotation = new KeyRotation(
            KeyState.Configured(Keys[..1]),
            TimeSpan.FromSeconds(1),
            TimeSpan.FromHours(1),
            TimeProvider.System
        );

        for (var time = 1UL; time <= 10; time++)
        {
            var keys = Enumerable.Range(0, Bounds.MaxKeysRead).Select(_ => SwimKey.Create()).ToArray();
            Assert.Equal(time <= 3, rotation.TryTakeUp(new KeyRing(new KeyRingId(time, 0), keys)));
            var writer = new ContentWriter();
            rotation.State.Claim.Write(writer);
            var reader = new FieldReader(writer.Written.Span);
            Assert.Equal(rotation.State.Claim, KeyClaim.Read(ref reader));
            Assert.NotNull(KeyState.Read(rotation.State.ToBytes()));
        }
    }

    /// <summary>How many of the random inputs were read.</summary>
    private static int Count(Func<Random, bool> isRead)
    {
        var read = 0;

        for (var seed = 0; seed < Inputs; seed++)
        {
            var failed = Record.Exception(() => read += isRead(new Random(seed)) ? 1 : 0);
            Assert.True(failed is null, $"Seed {seed}: {failed}");
        }

        return read;
    }
}
