using System.Globalization;

namespace Swim.Host.Tests.Sharing;

/// <summary>R17.2: members agree on the values of keys.</summary>
public sealed class StateTests
{
    [Theory]
    [InlineData(0, 0, "key must have from 1 to 80 characters")]
    [InlineData(81, 0, "key must have from 1 to 80 characters")]
    [InlineData(80, 65537, "value must have at most 65536 bytes, and not 65537")]
    public async Task What_is_out_of_bounds_is_named(int keyLength, int length, string message)
    {
        await using var cluster = new TestCluster();
        var node = cluster.Start();
        var refused = await Assert.ThrowsAsync<ArgumentException>(() =>
            node.SetStateAsync(new string('k', keyLength), new byte[length], Deadline.Token)
        );
        Assert.StartsWith(message, refused.Message, StringComparison.Ordinal);
    }
}
