namespace Swim.Host;

/// <summary>
/// R20.2: decides when an open connection sends a status with a ping.
/// <para>
/// The features of all members subscribe to each other, so these frames are nearly all that an idle member sends. Two things make them fewer.
/// The end that has accepted a connection sends its heartbeat with its answer to the opener's, which saves one frame of four. And a member with many connections
/// sends only every second heartbeat, which is still within the bounds of caches and hubs. Neither applies where the application subscribes,
/// because its <c>UnconfirmedTime</c> is to stay around one second.
/// </para>
/// </summary>
internal sealed class Heartbeats(Messenger messenger)
{
    /// <summary>A member with more connections than this sends heartbeats every two seconds.</summary>
    public const int ManyConnections = 40;

    private bool _isOddSecond;

    /// <summary>Sends the heartbeats that are due. It is called once a second.</summary>
    public void Tick(List<ChannelConnection> open)
    {
        _isOddSecond = !_isOddSecond;
        var skipsThisSecond = _isOddSecond && open.Count > ManyConnections;

        foreach (var connection in open)
        {
            if (HasApplicationTopic(connection.Channel!))
            {
                Send(connection.Channel!);
            }
            else if (!skipsThisSecond)
            {
                SendUnlessAnswered(connection);
            }
        }
    }

    /// <summary>The other end has sent a ping, whose echo the heartbeat of this end can join.</summary>
    public void Answer(PeerChannel channel)
    {
        if (channel.Connection is { IsOwn: false } accepted && !HasApplicationTopic(channel))
        {
            accepted.HasAnsweredWithHeartbeat = true;
            Send(channel);
        }
    }

    /// <summary>Sends a status now, with a ping if the other end publishes to this one.</summary>
    public void Send(PeerChannel channel)
    {
        channel.RequestPing();
        messenger.Writer.SendStatus(channel);
    }

    private void SendUnlessAnswered(ChannelConnection connection)
    {
        if (!connection.HasAnsweredWithHeartbeat)
        {
            Send(connection.Channel!);
        }

        connection.HasAnsweredWithHeartbeat = false;
    }

    private bool HasApplicationTopic(PeerChannel channel) =>
        channel.Started.Any(name =>
            messenger.Subscriptions.Inboxes.GetValueOrDefault(name)?.Owner == NameOwner.Application
        );
}
