namespace Swim.Host.Tests.Support;

/// <summary>Tests with nodes on real sockets, a peer that sends what they say, and a folder for their files.</summary>
public abstract class NodeTests : IAsyncDisposable
{
    private protected TestCluster Cluster { get; } = new();

    private protected RawPeer Peer { get; } = new();

    private protected Folder Folder { get; } = new();

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        Peer.Dispose();
        await Cluster.DisposeAsync();
        Folder.Dispose();
    }
}
