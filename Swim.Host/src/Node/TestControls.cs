using System.Net;

namespace Swim.Host;

/// <summary>What a test does to a node: it cuts the node off or splits its network, waits until the node has nothing to do, and crashes it.</summary>
internal sealed class TestControls
{
    private readonly NodeLoop _loop;
    private readonly MessengerDriver _messenger;
    private readonly TestNetwork _network;

    /// <summary>That of a test host comes before the node starts, because a split applies to its first packet too.</summary>
    /// <param name="host">Null for a node outside of a test cluster.</param>
    public TestControls(NodeLoop loop, MessengerDriver messenger, ITestHost? host)
    {
        (_loop, _messenger) = (loop, messenger);
        var own = loop.Packets.LocalEndPoint;
        _network = host is null ? new(own, new()) : new(own, host.Traffic, host.IsSeparatedFrom);
        loop.Packets.Network = _network;
        loop.Streams?.Network = _network;
    }

    /// <inheritdoc cref="TestNetwork.IsCutOff"/>
    public bool IsCutOff
    {
        get => _network.IsCutOff;
        set
        {
            _network.IsCutOff = value;
            CloseCutConnections();
        }
    }

    /// <summary>Whether its threads sleep, and no socket has anything for them. It asks in the order in which a packet passes through them.</summary>
    public bool IsIdle =>
        !_loop.Packets.HasUnqueued
        && _loop.Packets.QueueLength == 0
        && _loop.Streams?.IsIdle() != false
        && _loop.Sockets.IsIdle()
        && _loop.IsAsleep;

    /// <summary>The time until its next timer of membership, if it <see cref="IsIdle"/>.</summary>
    public TimeSpan SleepTime => _loop.SleepTime;

    /// <summary>Whether that member cannot answer it, because of a fault of the test or because that member has ended.</summary>
    public bool GetsNoAnswerFrom(IPEndPoint other) =>
        !_network.Reaches(other) || _network.Traffic.HasEnded(other);

    /// <summary>Closes the connections to the members that it no longer reaches, as their timeouts would. That is no sign of an end, because no port is reported as closed.</summary>
    public void CloseCutConnections()
    {
        _loop.Streams?.CloseCutConnections();
        using var scope = _messenger.Enter();
        scope.Messenger.Connections.CloseWhere(connection =>
            connection.Channel is { } channel ? !_network.Reaches(channel.Peer.Identity.EndPoint) : IsCutOff
        );
    }

    /// <summary>Closes its ports. That is the first step of a crash, because the others ask for them as soon as a connection closes.</summary>
    public void ClosePorts() => _loop.Dispose();
}
