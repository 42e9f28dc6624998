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
            var channel => channel.Verdict,
        };

    /// <summary>The socket failed, or the other end closed it.</summary>
    public void Disconnected(ChannelConnection connection, SocketEnd end)
    {
        if (connection is { Stage: ConnectionStage.Open, Channel: { } open })
        {
            var isByPeer = end is SocketEnd.Closed or SocketEnd.Reset;
            open.Closure = isByPeer ? new Closure(open.Peer.Identity, end == SocketEnd.Reset) : null;
        }
        else if (
            connection is { Stage: not ConnectionStage.Closed, Channel: { } channel }
            && channel.Trial != connection
        )
        {
            channel.WasTurnedAway = connection is { IsOwn: true, Stage: ConnectionStage.Resuming };
            HandshakeFailed(channel, end);
        }

        messenger.Connections.Close(connection);
        messenger.Stopping.CheckStopped();
    }

    /// <summary>Takes the verdict that <see cref="IMessengerEffects.Examine"/> has asked for, or a later one.</summary>
    public void Examined(Closure closure, Fate verdict)
    {
        if (state.Peers.Find(closure.Process)?.Channel is not { } channel || channel.Closure != closure)
        {
            return;
        }

        // A request that was under way when the process was heard has begun a new inquiry, which does not know of that.
        if (channel.Verdict != Fate.Heard)
        {
            channel.Verdict = verdict;
        }

        if (channel.WasRefused || channel.HasPeerEnded)
        {
            messenger.Calls.FailCalls(channel, "refuses connections");
        }

        messenger.Channels.Review(channel);
    }

    /// <summary>A member that has left is not dialled, so its port is checked after any sign of TCP. It may still be finishing its requests.</summary>
    public void ExamineIfLeft(PeerChannel channel)
    {
        if (channel is not { Peer.Standing: Standing.Left, HasPeerEnded: false, Verdict: Fate.Unknown })
        {
            return;
        }

        if (channel.WasRefused)
        {
            channel.Closure ??= new Closure(channel.Peer.Identity, wasReset: false);
        }

        if (channel.Closure is { } closure && closure != channel.CheckedAfterLeaving)
        {
            channel.CheckedAfterLeaving = closure;
            state.Effects.Examine(closure);
        }
    }

    /// <summary>One dial shows whether the process has ended. A connection that was closed for being idle must not be opened again.</summary>
    public bool IsClosureUnexplained(PeerChannel channel) =>
        channel is { Closure: not null, FailedDials: 0 }
        && state.Now - channel.UsedAt < ConnectionTable.IdleTimeout / 2;

    public void HandshakeFailed(PeerChannel channel, SocketEnd end)
    {
        // Where only datagrams have passed, TCP is refused whether the process runs or not.
        var wasRefused = end == SocketEnd.Refused && !channel.HasUsedDatagrams;
        channel.WasRefused |= wasRefused;

        // A sidecar accepts the connection and then closes it, so any failure is a reason to look. The calls wait for the verdict, because
        // their errors say whether the process has ended.
        if (channel is { Closure: { } closure, Verdict: Fate.Unknown } && !state.IsStopping)
        {
            state.Effects.Examine(closure);
        }
        else if (wasRefused || channel.HasPeerEnded)
        {
            messenger.Calls.FailCalls(channel, "refuses connections");
        }

        // A member that has left is told of no further changes, so it would wait for this process until its time is up.
        channel.HasPeerStopped |= wasRefused && state.IsStopping;
    }
}
