namespace Swim.Host;

/// <summary>
/// R20.2: decides when an open connection sends a heartbeat. A heartbeat is a status record, which acknowledges the received records, and may have a
/// ping that the other end answers with an echo.
/// <para>
/// The features of all members subscribe to each other, so heartbeats are nearly all that an idle member sends. Two rules reduce their number. The
/// end that has accepted a connection sends its heartbeat together with the echo of the opener's ping, which saves one frame of four. And a member
/// with many connections sends only every second heartbeat, which is still within the bounds of caches and hubs. Neither rule applies where the
/// application subscribes, because its <c>UnconfirmedTime</c> is to stay around one second.
/// </para>
/// </summary>
internal sealed class Heartbeats(Messenger messenger)
{
    /// <summary>A member with more connections than this sends heartbeats every two seconds.</summary>
    public const int ManyConnections = 40;

    private readonly Func<string, bool> _isOfApplication = name =>
        messenger.Subscriptions.Inboxes.GetValueOrDefault(name)?.Owner == NameOwner.Application;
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

    /// <summary>
    /// Sends this end's heartbeat together with the echo of a ping, if this end accepted the connection and no topic of the application arrives on
    /// it.
    /// </summary>
    public void Answer(PeerChannel channel)
    {
        if (channel.Connection is { IsOwn: false } accepted && !HasApplicationTopic(channel))
        {
            accepted.HasAnsweredWithHeartbeat = true;
            Send(channel);
        }
    }

    /// <summary>Sends a status now, with a ping if the other end publishes to this end.</summary>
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

    private bool HasApplicationTopic(PeerChannel channel) => channel.Started.Any(_isOfApplication);
}
