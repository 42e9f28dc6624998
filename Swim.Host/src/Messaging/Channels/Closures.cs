namespace Swim.Host;

/// <summary>Reports closed connections to the member's <see cref="Judge"/>, and applies its verdicts to channels and calls (R20.11).</summary>
internal sealed class Closures(Messenger messenger, MessengerState state)
{
    // How long the examination of a closure may take for a process that is Down.
    private static readonly TimeSpan VerdictTime = TimeSpan.FromSeconds(2);

    public Fate FateOf(NodeIdentity process) =>
        state.Peers.Find(process)?.Channel switch
        {
            null => Fate.Unknown,
            { HasPeerEnded: true } => Fate.Ended,
            { IsConnected: true } => Fate.Heard,
            var channel => channel.Signs.Verdict,
        };

    /// <summary>Handles a socket that has failed, or that the other end has closed.</summary>
    public void Disconnected(ChannelConnection connection, SocketEnd end)
    {
        // R16.10: the answer to a dial decides what a closed UDP port proves, so the member must know of the answer before it checks that port.
        if (end is SocketEnd.Refused or SocketEnd.Rejected && connection.Channel is { } dialed)
        {
            var answer = end == SocketEnd.Refused ? DialEnd.Refused : DialEnd.Rejected;
            state.Effects.NoteDial(dialed.Peer.Identity, answer);
        }

        if (connection is { Stage: ConnectionStage.Open, Channel: { } open })
        {
            open.Signs.ConnectionEnded(end, state.Now);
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

    /// <summary>Handles the verdict that <see cref="IMessengerEffects.Examine"/> has asked for, or a later verdict on the same closure.</summary>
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

    /// <summary>
    /// Requests a check of the port of a member that has left, after its connection was closed or refused. No dial would show its end, because such a
    /// member is not dialled. The member may still be finishing its requests.
    /// </summary>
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

    /// <summary>
    /// Returns until when a process that is Down stays present, because the verdict on the closure of its connection may still come; null if it does not.
    /// Membership can know of a crash before this member has examined that closure (R14.13).
    /// </summary>
    public long? AwaitsVerdictUntil(PeerChannel channel) =>
        channel is { Presence: Presence.Present, Peer.Standing: Standing.Silent, HasPeerEnded: false }
        && channel.Signs is { Closure: not null, Verdict: not Fate.Heard }
        && channel.Signs.EndedAt + VerdictTime.Ticks is var until
        && state.Now < until
            ? until
            : null;

    /// <summary>
    /// Whether a channel should dial once to find out if the process that closed its connection has ended. A connection that was closed for being
    /// idle must not be opened again.
    /// </summary>
    public bool IsClosureUnexplained(PeerChannel channel) =>
        channel is { Signs.Closure: not null, Dials.HasFailed: false }
        && state.Now - channel.UsedAt < ConnectionTable.IdleTimeout / 2;

    public void HandshakeFailed(PeerChannel channel, SocketEnd end)
    {
        // If the last connection used datagrams, a refusal proves nothing, because TCP may be refused whether the process runs or not.
        var wasRefused = end == SocketEnd.Refused && !channel.Dials.HasUsedDatagrams;

        if (wasRefused)
        {
            channel.Signs.Refused();
        }

        // Any failure is a reason to check the port, because a sidecar accepts the connection and then closes it. The calls wait for the verdict,
        // because their errors say whether the process has ended.
        if (channel.Signs is { Closure: { } closure, Verdict: Fate.Unknown } && !state.IsStopping)
        {
            state.Effects.Examine(closure);
        }
        else if (wasRefused || channel.HasPeerEnded)
        {
            messenger.Calls.FailCalls(channel, "refuses connections");
        }

        // A stopping member treats a refusal as final. It learns of no further changes of membership, so it would otherwise wait until its timeout.
        if (wasRefused && state.IsStopping)
        {
            channel.Signs.Stopped();
        }
    }
}
