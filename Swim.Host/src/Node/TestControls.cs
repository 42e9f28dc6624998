using System.Net;

namespace Swim.Host;

/// <summary>Lets a test control a node: cut the node off or split its network, wait until the node is idle, and crash it.</summary>
internal sealed class TestControls
{
    private readonly NodeLoop _loop;
    private readonly MessengerDriver _messenger;
    private readonly TestNetwork _network;

    /// <summary>
    /// Puts a test network between the node and its sockets. A test host does so before the node starts, because a split applies to the first packet too.
    /// </summary>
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

    /// <summary>
    /// Whether the node's threads sleep, and no socket has data for them. The parts are checked in the order in which a packet passes through them.
    /// </summary>
    public bool IsIdle =>
        !_loop.Packets.HasUnqueued
        && _loop.Packets.QueueLength == 0
        && _loop.Streams?.IsIdle() != false
        && _loop.Sockets.IsIdle()
        && _loop.IsAsleep;

    /// <summary>The time until the node's next timer of membership, if the node <see cref="IsIdle"/>.</summary>
    public TimeSpan SleepTime => _loop.SleepTime;

    /// <summary>
    /// Returns whether the other member cannot answer this node, because of a fault that the test has injected or because that member has ended.
    /// </summary>
    public bool GetsNoAnswerFrom(IPEndPoint other) =>
        !_network.Reaches(other) || _network.Traffic.HasEnded(other);

    /// <summary>
    /// Closes the connections to the members that the node no longer reaches, as their timeouts would. This does not look like a crash, because no port is
    /// reported as closed.
    /// </summary>
    public void CloseCutConnections()
    {
        _loop.Streams?.CloseCutConnections();
        using var scope = _messenger.Enter();
        scope.Messenger.Connections.CloseWhere(connection =>
            connection.Channel is { } channel ? !_network.Reaches(channel.Peer.Identity.EndPoint) : IsCutOff
        );
    }

    /// <summary>Closes the node's ports. That is the first step of a crash, because peers check the ports as soon as a connection closes.</summary>
    public void ClosePorts() => _loop.Dispose();
}
