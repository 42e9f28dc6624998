namespace Swim.Host.Tests;

/// <summary>R18.3: the keys of a member as bytes.</summary>
public sealed class KeyStateTests
{
    /// <summary>What a member is told in a join is what its host had.</summary>
    [Fact]
    public void A_state_survives_its_bytes_and_junk_is_no_state()
    {
        SwimKey[] keys = [SwimKey.Create(), SwimKey.Create(), SwimKey.Create()];
        var state = new KeyState(new KeyRing(new KeyRingId(7, 9), keys[..2]), true, keys);
        var bytes = state.ToBytes();
        var read = KeyState.Read(bytes)!;
        Assert.Equal(state.Ring.Id, read.Ring.Id);
        Assert.Equal(state.Ring.Keys, read.Ring.Keys);
        Assert.Equal(state.Accepted, read.Accepted);
        Assert.True(read.IsUsed);

        for (var length = 0; length < bytes.Length; length++)
        {
            // Without the last keys it is a shorter list of accepted ones.
            if (KeyState.Read(bytes.AsSpan(0, length)) is { } shorter)
            {
                Assert.InRange(shorter.Accepted.Count, 1, 2);
            }
        }
    }
}
