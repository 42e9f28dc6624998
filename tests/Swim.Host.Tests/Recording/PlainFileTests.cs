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

    [Fact]
    public void An_empty_file_is_plain_without_statx()
    {
        File.WriteAllText(Folder["empty"], "");
        Assert.True(PlainFile.ExistsWithoutStatx(Folder["empty"]));
    }

    [Fact]
    public async Task A_pipe_and_a_link_to_a_device_are_not_plain_without_statx()
    {
        Needs.Unix("mkfifo and links");
        using var mkfifo = Process.Start("mkfifo", [Folder["pipe"]]);
        await mkfifo.WaitForExitAsync(Deadline.Token).Within("the pipe is made");
        File.CreateSymbolicLink(Folder["link"], "/dev/null");

        Assert.False(await Task.Run(() => PlainFile.ExistsWithoutStatx(Folder["pipe"])).Within("it returns"));
        Assert.False(PlainFile.ExistsWithoutStatx(Folder["link"]));
    }

    [Theory]
    [InlineData(@"\\.\NUL", true)]
    [InlineData(@"\\.\pipe\swim", true)]
    [InlineData(@"\\server\share\node", false)]
    [InlineData(@"C:\dev\node", false)]
    [InlineData("/dev/null", true)]
    [InlineData("/dev/shm/node", false)]
    [InlineData("/development/node", false)]
    public void Devices_are_known_by_their_folder(string path, bool isDevice) =>
        Assert.Equal(isDevice, PlainFile.IsAmongDevices(path));
}
