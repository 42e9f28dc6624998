namespace Swim.Host.Tests;

/// <summary>R18: clusters with names and keys, on real sockets.</summary>
public sealed class EncryptedClusterTests : NodeTests
{
    private static readonly SwimKey Key = SwimKey.Create();
    private static readonly SwimNodeOptions Encrypted = TestCluster.Options with { Keys = [Key] };

    [Fact]
    public async Task The_key_is_in_no_text_of_a_node()
    {
        var recording = Folder["member.swimrec"];
        var node = Cluster.Start(
            Encrypted with
            {
                RecordingPath = recording,
                RecordBroadcastPayloads = true,
            }
        );
        var other = Cluster.Start(Encrypted, node);
        await node.SeesAsync(other);
        var second = SwimKey.Create();
        await node.Keys.InstallAsync(second, Deadline.Token);
        await Deadline.UntilAsync(
            () => other.Keys.Uses.Any(use => use.Id == second.Id),
            () => "the other has the new key"
        );
        Assert.Empty(other.Snapshot.States);
        await node.DisposeAsync();
        var texts = string.Join(
            '\n',
            Cluster
                .Log.Entries()
                .Select(entry => entry.ToString())
                .Append(Encrypted.ToString())
                .Append(Key.ToString())
                .Append(string.Join(' ', other.Keys.Uses))
        );
        var recorded = await File.ReadAllBytesAsync(recording, Deadline.Token);

        foreach (var key in new[] { Key, second })
        {
            Assert.DoesNotContain(key.Reveal(), texts);
            Assert.Equal(-1, recorded.AsSpan().IndexOf(Encoding.UTF8.GetBytes(key.Reveal())));
            Assert.Equal(-1, recorded.AsSpan().IndexOf(Convert.FromBase64String(key.Reveal())));
        }

        var invalid = Assert.Throws<FormatException>(() => SwimKey.Parse(Key.Reveal()[1..]));
        Assert.DoesNotContain(Key.Reveal()[1..], invalid.ToString());
    }
}
