using Swim.Host;

namespace Swim.Web.SignalR;

/// <summary>
/// Makes a new connection or group member wait until the peers have confirmed its routes, and so send it their messages.
/// <para>
/// A silent peer is waited for only once, and is then dismissed: the peer is sent the first part of a table whose rest never follows, which makes its
/// copy unknown. After <see cref="HubPeers.TrustTime"/> the peer has either read that part, or is so far behind that it trusts no copy. Either way
/// the peer sends every message to this instance, until it asks for the table again.
/// </para>
/// </summary>
internal sealed class RouteConfirmations(IExtensionEffects effects, HubPeers peers, Action<long> wakeAt)
{
    // The margin covers clocks that run at different rates.
    private static readonly TimeSpan MaxWait = HubPeers.TrustTime * 1.05;

    // How long a peer may be silent before it is dismissed. A slightly late peer is spared, because a dismissal costs a transfer of the whole table.
    private static readonly TimeSpan DismissAfter = TimeSpan.FromMilliseconds(500);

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
        effects.Member.TestHost?.NoteWait(ended.Task, "a hub's wait for the other instances", isBrief: true);
        return ended.Task;
    }

    /// <summary>Calls back, at once or later, when <see cref="ConfirmAsync"/> would complete. The caller holds the extension's lock.</summary>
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

    /// <summary>Dismisses the peers that have been silent for long enough, and ends the waits for those whose dismissal has taken effect.</summary>
    public void ReviewSilent() => Array.ForEach(peers.All, Review);

    /// <summary>Ends all waits, now and in future, because no tick follows the stop.</summary>
    public void Stop()
    {
        _isStopped = true;
        Expire();
    }

    private HubPeer[] Lagging(ulong version) =>
        Array.FindAll(peers.All, peer =>
            !peer.Outage.IsActive
            && peer.Dismissal is not { HasTakenEffect: true }
            && !peer.Rounds.HasConfirmed(version)
        );

    private void Review(HubPeer peer)
    {
        if (
            peer.Dismissal is { EffectiveAt: { } effectiveAt, HasTakenEffect: false } dismissal
            && IsOver(effectiveAt)
        )
        {
            dismissal.HasTakenEffect = true;
            peer.Rounds.ReleaseAll();
        }
        else if (
            peer is { Dismissal: null, Rounds.SilentSince: { } since }
            && IsOver(since + DismissAfter.Ticks)
        )
        {
            Dismiss(peer);
        }

        bool IsOver(long time)
        {
            wakeAt(effects.Now.Ticks < time ? time : MemberClock.Never);
            return effects.Now.Ticks >= time;
        }
    }

    private void Dismiss(HubPeer peer)
    {
        var dismissal = new Dismissal();
        var notice = HubFrameCodec.Write(new TablePart(Version: 0, Offset: 0, Total: 1, default));
        peer.Dismissal = dismissal;
        peer.Rounds.SilentSince = null;
        effects.When(effects.Topic.SendAsync(peer.Identity, notice).AsTask(), Accepted);

        void Accepted(Exception? failure)
        {
            if (failure is null)
            {
                dismissal.EffectiveAt = effects.Now.Ticks + MaxWait.Ticks;
                Review(peer);
            }
            else if (peer.Dismissal == dismissal)
            {
                peer.Dismissal = null;
            }
        }
    }

    private void End(LinkedListNode<(long Deadline, Action Ended)> wait)
    {
        if (wait.List is not null)
        {
            _waits.Remove(wait);
            wait.Value.Ended();
        }
    }

    private void Ask(HubPeer peer, ulong version, Action<bool> answered)
    {
        peer.Rounds.SilentSince ??= effects.Now.Ticks;
        Review(peer);
        effects.Call(peer.Identity, HubFrameCodec.Write(new Confirmation(version)), MaxWait, Ended);

        void Ended(CallEnd end)
        {
            var isSettled = IsSettled(peer, end.Failure);
            peer.Rounds.SilentSince = isSettled ? null : peer.Rounds.SilentSince;
            answered(isSettled);
        }
    }

    /// <summary>
    /// Whether a call's outcome ends the wait for a peer. A peer that only refuses connections, as when its sidecar restarts, is still waited for,
    /// because that peer may be running and trust its copy.
    /// </summary>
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
