namespace Swim.Host;

/// <summary>Collects the evidence that a process has ended, and has <see cref="EndWatch"/> judge it (R20.11).</summary>
internal sealed class EndEvidence(Messenger messenger, MessengerState state)
{
    public Fate FateOf(NodeIdentity process) =>
        state.Peers.Find(process)?.Channel switch
        {
            null => Fate.Unknown,
            { HasPeerEnded: true } => Fate.Ended,
            { IsConnected: true } => Fate.Heard,
            var channel => channel.Signs.Verdict,
        };

    /// <summary>The socket failed, or the other end closed it.</summary>
    public void Disconnected(ChannelConnection connection, SocketEnd end)
    {
        if (connection is { Stage: ConnectionStage.Open, Channel: { } open })
        {
            open.Signs.ConnectionEnded(end);
        }
        else if (
            connection is { Stage: not ConnectionStage.Closed, Channel: { } channel }
            && channel.Dials.Trial != connection
        )
        {
            var wasTurnedAway = connection is { IsOwn: true, Stage: ConnectionStage.Resuming };
            channel.Signs.HandshakeEnded(wasTurnedAway);
            HandshakeFailed(channel, end);
        }

        messenger.Connections.Close(connection);
        messenger.Stopping.CheckStopped();
    }

    /// <summary>Takes the verdict that <see cref="IMessengerEffects.Examine"/> has asked for, or a later one.</summary>
    public void Examined(Closure closure, Fate verdict)
    {
        var channel = state.Peers.Find(closure.Process)?.Channel;

        if (channel is null || !channel.Signs.TryApplyVerdict(closure, verdict))
        {
            return;
        }

        if (channel.Signs.WasRefused || channel.HasPeerEnded)
        {
            messenger.Calls.FailCalls(channel, "refuses connections");
        }

        messenger.Channels.Review(channel);
    }

    /// <summary>A member that has left is not dialled, so its port is checked after any sign of TCP. It may still be finishing its requests.</summary>
    public void ExamineIfLeft(PeerChannel channel)
    {
        if (
            channel.Peer.Standing == Standing.Left
            && channel.Signs.DequeueClosureAfterLeaving() is { } closure
        )
        {
            state.Effects.Examine(closure);
        }
    }

    /// <summary>One dial shows whether the process has ended. A connection that was closed for being idle must not be opened again.</summary>
    public bool IsClosureUnexplained(PeerChannel channel) =>
        channel is { Signs.Closure: not null, Dials.HasFailed: false }
        && state.Now - channel.UsedAt < ConnectionTable.IdleTimeout / 2;

    public void HandshakeFailed(PeerChannel channel, SocketEnd end)
    {
        // Where only datagrams have passed, TCP is refused whether the process runs or not.
        var wasRefused = end == SocketEnd.Refused && !channel.Dials.HasUsedDatagrams;

        if (wasRefused)
        {
            channel.Signs.Refused();
        }

        // A sidecar accepts the connection and then closes it, so any failure is a reason to look. The calls wait for the verdict, because
        // their errors say whether the process has ended.
        if (channel.Signs is { Closure: { } closure, Verdict: Fate.Unknown } && !state.IsStopping)
        {
            state.Effects.Examine(closure);
        }
        else if (wasRefused || channel.HasPeerEnded)
        {
            messenger.Calls.FailCalls(channel, "refuses connections");
        }

        // A member that has left is told of no further changes, so it would wait for this process until its time is up.
        if (wasRefused && state.IsStopping)
        {
            channel.Signs.Stopped();
        }
    }
}
