namespace Swim.Host;

/// <summary>What a test cluster does to a node: it splits the node's network, waits until the node has nothing to do, and crashes it.</summary>
internal sealed class TestControls
{
    private readonly NodeLoop _loop;
    private readonly MessengerDriver _messenger;
    private readonly ITestHost _host;

    /// <summary>It comes before the node starts, because a split applies to its first packet too.</summary>
    public TestControls(NodeLoop loop, MessengerDriver messenger, ITestHost host)
    {
        (_loop, _messenger, _host) = (loop, messenger, host);
        loop.Packets.IsSeparatedFrom = host.IsSeparatedFrom;
        loop.Streams?.IsSeparatedFrom = host.IsSeparatedFrom;
    }

    /// <summary>Whether its threads sleep, and no socket has anything for them. It asks in the order in which a packet passes through them.</summary>
    public bool IsIdle =>
        !_loop.Packets.HasUnqueued
        && _loop.Packets.QueueLength == 0
        && _loop.Streams?.IsIdle() != false
        && _loop.Sockets.IsIdle()
        && _loop.IsAsleep;

    /// <summary>Closes the connections to the other sides of a split, as their timeouts would. That is no sign of an end, because no port is reported as closed.</summary>
    public void CloseSeparatedConnections()
    {
        _loop.Streams?.CutOff(false);
        using var scope = _messenger.Enter();
        scope.Messenger.Connections.CloseWhere(connection =>
            connection.Channel is { } channel && _host.IsSeparatedFrom(channel.Peer.Identity.EndPoint)
        );
    }

    /// <summary>Closes its ports. That is the first step of a crash, because the others ask for them as soon as a connection closes.</summary>
    public void ClosePorts() => _loop.Dispose();
}
