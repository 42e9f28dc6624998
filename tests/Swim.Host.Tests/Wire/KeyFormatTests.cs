namespace Swim.Host.Tests;

/// <summary>The edge cases of the bytes of keys, rings and their states.</summary>
public sealed class KeyFormatTests
{
    private static readonly SwimKey First = SwimKey.Create();
    private static readonly SwimKey Second = SwimKey.Create();

    [Theory]
    [InlineData(SwimKey.Size - 1)]
    [InlineData(SwimKey.Size + 1)]
    public void A_key_of_another_length_is_refused(int length) =>
        Assert.Throws<FormatException>(() => SwimKey.Parse(Convert.ToBase64String(new byte[length])));

    [Fact]
    public void A_ring_with_the_same_key_twice_is_not_read()
    {
        Assert.Equal([First, Second], ReadRing([First, Second])?.Keys);
        Assert.Null(ReadRing([Second, Second]));
    }

    // AES-GCM reveals the difference of two texts that were encrypted with the same key and nonce.
    [Fact]
    public void Each_ring_is_encrypted_with_a_new_nonce() =>
        Assert.NotEqual(KeyRing.Encode([Second], [First]), KeyRing.Encode([Second], [First]));

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void A_state_that_uses_its_ring_must_send_with_the_first_key_of_it(bool isUsed, bool isRead)
    {
        var state = new KeyState(new KeyRing(new KeyRingId(7, 9), [Second]), isUsed, [First, Second]);

        Assert.Equal(isRead, KeyState.Read(state.ToBytes()) is not null);
    }

    [Theory]
    [InlineData(false, false, true)]
    [InlineData(true, false, true)]
    [InlineData(true, true, true)]
    [InlineData(false, true, false)]
    public void A_member_that_only_accepts_a_ring_is_behind_one_that_uses_it(
        bool uses,
        bool otherUses,
        bool isAsFar
    )
    {
        var claim = new KeyClaim(new KeyRingId(7, 9), uses, []);

        Assert.Equal(isAsFar, claim.IsAsFarAs(claim with { IsUsed = otherUses }));
    }

    [Fact]
    public void A_member_without_keys_does_not_say_that_it_loses_them()
    {
        var one = new VirtualCluster().Start(Defaults with { Name = "web" });

        Assert.Equal(false, one.Member.Snapshot.GetMetadata(one.Identity).Traits?.LosesKeys);
    }

    private static KeyRing? ReadRing(SwimKey[] keys)
    {
        var content = KeyRing.Encode(keys, [First]);
        var item = new SharedItem<NodeIdentity>(
            SharedItemKind.State,
            KeyRing.StateKey,
            At(1),
            1,
            content.Length,
            content
        );
        return KeyRing.Read(item, [First]);
    }
}
