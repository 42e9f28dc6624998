using Swim.Host;

namespace Swim.Web.SignalR;

/// <summary>
/// Finds the other instances, introduces this instance to them, and forgets those that are gone. An introduction is a call that makes the caller
/// known, and asks for the peer's route table.
/// </summary>
/// <param name="effects">The effects of the extension.</param>
/// <param name="peers">Shows the peers to other threads.</param>
/// <param name="sender">Has the messages for peers that are down.</param>
/// <param name="wakeAt">Asks for a <see cref="Review()"/> at a time.</param>
/// <param name="introduced">Is called when an introduction has ended.</param>
internal sealed class PeerFinder(
    IExtensionEffects effects,
    HubPeers peers,
    HubSender sender,
    Action<long> wakeAt,
    Action introduced
)
{
    // The most instances that are accepted from one peer's reply, because each of them is called. Gossip brings any further instances.
    private const int MaxNamed = 256;

    // A peer that introduced itself is kept for this long although the messenger does not list it, because gossip may be late.
    private static readonly TimeSpan UnlistedTime = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan TableRetryTime = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LargeTableRetryTime = TimeSpan.FromMinutes(10);

    private readonly Dictionary<NodeIdentity, HubPeer> _byIdentity = [];
    private bool _isStopped;

    public HubPeer[] All => peers.All;

    private long Now => effects.Now.Ticks;

    public HubPeer? Find(NodeIdentity identity) => _byIdentity.GetValueOrDefault(identity);

    /// <summary>Brings the peers in line with the messenger's receivers, and asks again for unknown tables.</summary>
    public void Review()
    {
        // The peers that are down are read first, because a sender may begin an outage at any time, and an older list of receivers must not end that outage.
        var down = Array.FindAll(peers.All, peer => peer.Outage.IsActive);
        var listed = effects.Topic.Receivers;

        foreach (var peer in down.Where(peer => listed.Contains(peer.Identity)))
        {
            Resume(peer);
        }

        foreach (var identity in listed.Where(identity => Find(identity) is null))
        {
            Add(identity);
        }

        foreach (var peer in peers.All)
        {
            peer.UnlistedSince = listed.Contains(peer.Identity) ? null : peer.UnlistedSince ?? Now;
            ForgetIfGone(peer);
            AskForTableIfDue(peer);
        }
    }

    /// <summary>
    /// Adds an instance that is known to be reachable, or ends its outage. Returns the peer, or null for this member's own address or a new instance
    /// after the stop.
    /// </summary>
    public HubPeer? Add(NodeIdentity identity)
    {
        if (Find(identity) is { } peer)
        {
            Resume(peer);
            return peer;
        }

        if (_isStopped || identity.HasSameAddress(effects.View.Snapshot!.Identity))
        {
            return null;
        }

        peer = new HubPeer(identity);
        _byIdentity.Add(identity, peer);
        peers.All = [.. peers.All, peer];
        Meet(peer);
        return peer;
    }

    public void HandleMark(SwimMessage mark)
    {
        if (Find(mark.Sender) is not { } peer)
        {
            return;
        }

        if (mark.Kind == SwimMessageKind.Gap)
        {
            peer.Routes.Forget();
        }
        else if (mark is { Kind: SwimMessageKind.Vanished, HasSenderEnded: false })
        {
            HubSender.BeginOutage(peer);
        }
        else
        {
            Remove(peer);
        }

        // The peer may have returned while its mark waited to be read, and then no further callback reports the return.
        Review();
    }

    public void AskForTableIfDue(HubPeer peer)
    {
        if (peer.Routes.IsKnown || peer.IsIntroducing || peer.Outage.IsActive || Find(peer.Identity) != peer)
        {
            return;
        }

        var dueAt = peer.IntroducedAt + (peer.Routes.IsTooLarge ? LargeTableRetryTime : TableRetryTime).Ticks;

        if (Now >= dueAt)
        {
            Introduce(peer);
        }
        else
        {
            wakeAt(dueAt);
        }
    }

    /// <summary>Reports the messages that still wait for peers that are down.</summary>
    public void Stop()
    {
        _isStopped = true;
        Array.ForEach(peers.All, peer => sender.GiveUp(peer, "It was down when this instance stopped."));
    }

    private void Resume(HubPeer peer)
    {
        if (peer.Outage.IsActive)
        {
            sender.EndOutage(peer);
            Meet(peer);
        }
    }

    /// <summary>
    /// Introduces this instance to a new or returning peer. The peer counts as unlisted until the next review, because it may be known only from a
    /// call.
    /// </summary>
    private void Meet(HubPeer peer)
    {
        peer.UnlistedSince = Now;
        wakeAt(Now + UnlistedTime.Ticks);
        Introduce(peer);
    }

    private void ForgetIfGone(HubPeer peer)
    {
        if (peer.UnlistedSince is not { } since)
        {
            return;
        }

        var keepTime = peer.Outage.IsActive ? effects.Member.Messaging.ResumeTime : UnlistedTime;
        var forgetAt = since + keepTime.Ticks;

        if (Now >= forgetAt || effects.Member.StateOf(peer.Identity).HasEnded)
        {
            Remove(peer);
        }
        else
        {
            wakeAt(forgetAt);
        }
    }

    private void Remove(HubPeer peer)
    {
        _byIdentity.Remove(peer.Identity);
        peers.All = Array.FindAll(peers.All, other => other != peer);
        sender.GiveUp(peer, "It was down and has not returned.");
    }

    /// <summary>
    /// Calls a peer to make this instance known and to get the peer's table. If the call fails, the table stays unknown, so the peer is asked again.
    /// </summary>
    private void Introduce(HubPeer peer)
    {
        peer.IsIntroducing = true;
        effects.Call(peer.Identity, HubFrameCodec.Write(new Introduction()), timeout: null, Ended);

        void Ended(CallEnd end)
        {
            var reply = end.Reply is { } bytes ? HubFrameCodec.Read(bytes) as KnownInstances : null;
            peer.Named = reply?.Identities.Take(MaxNamed).ToList();
            peer.IsIntroducing = false;
            peer.IntroducedAt = Now;
            AskForTableIfDue(peer);
            introduced();
        }
    }
}
