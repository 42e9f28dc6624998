namespace Swim.Web.SignalR;

/// <summary>Another instance of the application. Any thread may use its routes and its outage, and only a turn may change the rest.</summary>
internal sealed class HubPeer(NodeIdentity identity)
{
    public const int MaxOutageBytes = 4 << 20;

    public NodeIdentity Identity => identity;

    public RouteTable Routes { get; } = new();

    /// <summary>It is active while the peer is down. The messenger keeps what it accepted before, but accepts nothing more.</summary>
    public FrameBuffer Outage { get; } = new(MaxOutageBytes);

    public ConfirmationRounds Rounds { get; } = new();

    /// <summary>Whether an introduction of this instance to the peer is under way.</summary>
    public bool IsIntroducing { get; set; }

    /// <summary>When the latest introduction ended.</summary>
    public long IntroducedAt { get; set; }

    /// <summary>The instances that the peer named in its reply to that introduction.</summary>
    public IReadOnlyList<string> Named { get; set; } = [];

    /// <summary>Since when the messenger has not listed the peer as a receiver; null while it does.</summary>
    public long? UnlistedSince { get; set; }
}
