using Swim.Host;

namespace Swim.Web.SignalR;

/// <summary>Makes a new connection or member of a group wait until the peers send to its routes.</summary>
internal sealed class RouteConfirmations(IExtensionEffects effects, HubPeers peers, Action<long> wakeAt)
{
    // The margin covers clocks that run at different rates.
    private static readonly TimeSpan MaxWait = HubPeers.TrustTime * 1.05;

    // All waits are equally long, so the oldest expires first.
    private readonly LinkedList<(long Deadline, Action Ended)> _waits = [];
    private bool _isStopped;

    /// <summary>Completes when every peer sends to the routes that this instance had at a version. Any thread may call it.</summary>
    public Task ConfirmAsync(ulong version)
    {
        if (Lagging(version).Length == 0)
        {
            return Task.CompletedTask;
        }

        var ended = new TaskCompletionSource();
        effects.Post(() => Confirm(version, () => effects.Defer(ended.SetResult)));
        return ended.Task;
    }

    /// <summary>Does the same in a turn, and calls back in this one or a later one.</summary>
    public void Confirm(ulong version, Action ended)
    {
        var lagging = Lagging(version);
        var missing = lagging.Length;
        var wait = _waits.AddLast((effects.Now.Ticks + MaxWait.Ticks, ended));

        foreach (var peer in lagging)
        {
            peer.Rounds.Confirm(version, Confirmed, (wanted, answered) => Ask(peer, wanted, answered));
        }

        if (missing == 0)
        {
            End(wait);
        }

        Expire();

        void Confirmed()
        {
            missing--;

            if (missing == 0)
            {
                End(wait);
            }
        }
    }

    public void Expire()
    {
        while (_waits.First is { } oldest && (_isStopped || effects.Now.Ticks >= oldest.Value.Deadline))
        {
            End(oldest);
        }

        wakeAt(_waits.First?.Value.Deadline ?? MemberClock.Never);
    }

    /// <summary>No tick follows the stop, so nothing may wait for one.</summary>
    public void Stop()
    {
        _isStopped = true;
        Expire();
    }

    private HubPeer[] Lagging(ulong version) =>
        Array.FindAll(peers.All, peer => !peer.Outage.IsActive && !peer.Rounds.HasConfirmed(version));

    private void End(LinkedListNode<(long Deadline, Action Ended)> wait)
    {
        if (wait.List is not null)
        {
            _waits.Remove(wait);
            wait.Value.Ended();
        }
    }

    private void Ask(HubPeer peer, ulong version, Action<bool> answered) =>
        effects.Call(
            peer.Identity,
            HubFrameCodec.Write(new Confirmation(version)),
            MaxWait,
            end => answered(IsSettled(peer, end.Failure))
        );

    /// <summary>A peer that only refuses connections, as when its sidecar restarts, may still run and trust its copy. So it is waited for.</summary>
    private bool IsSettled(HubPeer peer, Exception? failure) =>
        failure switch
        {
            SwimMessageException { Error: MessageError.MemberGone } gone => gone.HasReceiverEnded
                || !effects.Topic.Receivers.Contains(peer.Identity),
            null or ObjectDisposedException or SwimMessageException { Error: MessageError.NotSupported } =>
                true,
            _ => false,
        };
}
