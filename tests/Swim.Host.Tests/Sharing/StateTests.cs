using System.Globalization;

namespace Swim.Host.Tests;

/// <summary>R17.2: members agree on the values of keys.</summary>
public sealed class StateTests : NodeTests
{
    [Fact]
    public async Task A_node_removes_keys_and_lets_them_expire()
    {
        var node = Cluster.Start();
#pragma warning disable xUnit1051 // These calls pass default as their token, and must not mean a lifetime.
        await node.SetStateAsync("empty", ReadOnlyMemory<byte>.Empty, default);
        await node.SetStateAsync("removed", "text", default);
#pragma warning restore xUnit1051
        await node.SetStateAsync("brief", "text", TimeSpan.FromMilliseconds(1), Deadline.Token);
        await node.RemoveStateAsync("removed", Deadline.Token);

        for (var deadline = Deadline.Token; node.TryGetState("brief", out _); )
        {
            await Task.Delay(5, deadline);
        }

        Assert.Equal("empty", Assert.Single(node.Snapshot.States).Key);
        await Assert.ThrowsAsync<ArgumentException>("lifetime", () =>
            node.SetStateAsync("key", "", TimeSpan.Zero, Deadline.Token)
        );
        await Assert.ThrowsAsync<ArgumentException>("key", () =>
            node.RemoveStateAsync("swim:keys", Deadline.Token)
        );
        await node.LeaveAsync(Deadline.Token);
        await Assert.ThrowsAsync<SwimException>(() => node.RemoveStateAsync("empty", Deadline.Token));
    }

    [Theory]
    [InlineData(0, 0, "key must have from 1 to 80 characters")]
    [InlineData(81, 0, "key must have from 1 to 80 characters")]
    [InlineData(80, 65537, "value must have at most 65536 bytes, and not 65537")]
    public async Task What_is_out_of_bounds_is_named(int keyLength, int length, string message)
    {
        var node = Cluster.Start();
        var refused = await Assert.ThrowsAsync<ArgumentException>(() =>
            node.SetStateAsync(new string('k', keyLength), new byte[length], Deadline.Token)
        );
        Assert.StartsWith(message, refused.Message);
    }
}
