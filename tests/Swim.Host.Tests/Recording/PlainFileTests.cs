namespace Swim.Host.Tests;

/// <summary>An empty file, as a full disk leaves it, makes way for a recording on every system. A device or a pipe does not.</summary>
[Collection(nameof(Alone))]
public sealed class PlainFileTests : NodeTests
{
    [Fact]
    public async Task A_node_records_where_an_empty_file_was()
    {
        File.WriteAllText(Folder["node"], "");
        var first = Cluster.Start();
        var node = Cluster.Start(TestCluster.Options with { RecordingPath = Folder["node"] }, first);
        await node.SeesAsync(first);
        await node.DisposeAsync();

        Assert.NotEmpty(ReplayedNode.Of(Folder["node"]).Steps);
    }

    [Theory]
    [InlineData("pipe")]
    [InlineData("link")]
    public async Task A_pipe_or_a_link_to_a_device_is_refused_without_a_wait(string name)
    {
        Needs.Unix("mkfifo and links");
        await Process
            .RunAsync("mkfifo", [Folder["pipe"]], cancellationToken: Deadline.Token)
            .Within("the pipe is made");
        File.CreateSymbolicLink(Folder["link"], "/dev/null");
        var files = new RecordingFiles(TestCluster.Options with { RecordingPath = Folder[name] });

        var refusal = await Assert.ThrowsAsync<IOException>(() =>
            Task.Run(() => files.Open(new())).Within("it returns")
        );
        Assert.Contains("is no plain file", refusal.Message);
    }
}
