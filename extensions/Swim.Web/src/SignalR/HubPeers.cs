using Swim.Host;

namespace Swim.Web.SignalR;

/// <summary>
/// The other instances of the application, and which of them has connections for a route. Any thread may read it.
/// <para>
/// A member can subscribe to only 256 names, so groups, users and connections cannot be topics. Instead each instance publishes the
/// changes of its routes, and keeps a copy of every peer's table. A copy that lags behind would lose messages, so an instance that gains
/// a route waits until all peers have confirmed it. A silent peer is waited for only during <see cref="TrustTime"/>. That is safe because
/// an instance ignores its copies, and sends to all peers, whenever it may have missed a change from longer ago than that.
/// </para>
/// </summary>
internal sealed class HubPeers(ITopic topic, TimeProvider clock)
{
    public static readonly TimeSpan TrustTime = TimeSpan.FromSeconds(3);

    private volatile HubPeer[] _all = [];
    private long _trustedUntil = long.MinValue;

    /// <summary>Only the <see cref="PeerFinder"/> replaces it.</summary>
    public HubPeer[] All
    {
        get => _all;
        set => _all = value;
    }

    /// <summary>Whether this instance's member has left. The others then no longer dial it, so they do not wait for it if its connection breaks.</summary>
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
    /// All peers, and the instances that only the messenger lists so far. Whatever keeps the copies from being confirmed can also keep the
    /// introduction of a newcomer from being handled.
    /// </summary>
    public HubPeer[] WithNewcomers()
    {
        var known = _all;
        var newcomers = topic.Receivers.Except(known.Select(peer => peer.Identity));
        return [.. known, .. newcomers.Select(HubPeer.ForOneUse)];
    }
}
