namespace Swim.Host.Tests.Support;

/// <summary>Tests with nodes on real sockets, and a peer that sends what they say.</summary>
public abstract class NodeTests : IAsyncDisposable
{
    private protected TestCluster Cluster { get; } = new();

    private protected RawPeer Peer { get; } = new();

    public ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        Peer.Dispose();
        return Cluster.DisposeAsync();
    }
}
