using Swim.Host;

namespace Swim.Web.SignalR;

/// <summary>
/// The other instances of the application, and which of them has connections for a route. A route is the hash of an <see cref="Audience"/>, such as a
/// group or a user. Any thread may read this class.
/// <para>
/// A member can subscribe to only 256 names, so groups, users and connections cannot be topics. Instead each instance publishes the changes of its
/// routes, and keeps a copy of every peer's route table. A copy that lags behind would lose messages, so an instance that gains a route waits until
/// all peers have confirmed the route. The wait for a silent peer ends after <see cref="TrustTime"/>. That is safe because an instance ignores its
/// copies, and sends to all peers, whenever it may have missed a change that is older than <see cref="TrustTime"/>.
/// </para>
/// </summary>
internal sealed class HubPeers(ITopic topic, TimeProvider clock)
{
    public static readonly TimeSpan TrustTime = TimeSpan.FromSeconds(3);

    private volatile HubPeer[] _all = [];
    private long _trustedUntil = long.MinValue;

    /// <summary>All known peers, including those that are down. Only the <see cref="PeerFinder"/> replaces the array.</summary>
    public HubPeer[] All
    {
        get => _all;
        set => _all = value;
    }

    /// <summary>
    /// Whether this instance's member has left. The other instances then no longer reconnect to this instance, so they do not wait for its
    /// confirmations if a connection breaks.
    /// </summary>
    public bool HasLeft { get; set; }

    /// <summary>The peers that are not down.</summary>
    public HubPeer[] Present => Array.FindAll(_all, peer => !peer.Outage.IsActive);

    /// <summary>Whether the copies of the tables have every route whose owner has stopped waiting for confirmations.</summary>
    public bool AreTablesTrusted
    {
        get
        {
            if (HasLeft)
            {
                return false;
            }

            var now = clock.GetTimestamp();

            if (now < Volatile.Read(ref _trustedUntil))
            {
                return true;
            }

            var unconfirmed = topic.UnconfirmedTime;

            if (unconfirmed >= TrustTime)
            {
                return false;
            }

            var remaining = (TrustTime - unconfirmed).TotalSeconds * clock.TimestampFrequency;
            Volatile.Write(ref _trustedUntil, now + (long)remaining);
            return true;
        }
    }

    /// <summary>The peers that are not down and may have connections for a route.</summary>
    public HubPeer[] With(ulong route) =>
        AreTablesTrusted
            ? Array.FindAll(Present, peer => peer.Routes.MayContain(route))
            : Array.FindAll(WithNewcomers(), peer => !peer.Outage.IsActive);

    /// <summary>
    /// Returns all peers, and the instances that only the messenger lists so far. Those are included because a delay that makes the copies untrusted
    /// can also delay a newcomer's introduction.
    /// </summary>
    public HubPeer[] WithNewcomers()
    {
        var known = _all;
        var newcomers = topic.Receivers.Except(known.Select(peer => peer.Identity));
        return [.. known, .. newcomers.Select(HubPeer.ForOneUse)];
    }
}
