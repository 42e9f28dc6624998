namespace Swim.Web.SignalR;

/// <summary>
/// Another instance of the application. Any thread may use <see cref="Routes"/> and <see cref="Outage"/>. The rest changes only under the extension's
/// lock.
/// </summary>
internal sealed class HubPeer(NodeIdentity identity)
{
    public const int MaxOutageBytes = 4 << 20;

    public NodeIdentity Identity => identity;

    public RouteTable Routes { get; } = new();

    /// <summary>Buffers hub messages while the peer is down, because the messenger then keeps what it accepted before, but accepts nothing more.</summary>
    public FrameBuffer Outage { get; } = new(MaxOutageBytes);

    public ConfirmationRounds Rounds { get; } = new();

    /// <summary>Is set once the peer was told to drop its copy of this instance's routes, until it asks for them again.</summary>
    public Dismissal? Dismissal { get; set; }

    /// <summary>Whether an introduction of this instance to the peer is under way.</summary>
    public bool IsIntroducing { get; set; }

    /// <summary>When the latest introduction ended.</summary>
    public long IntroducedAt { get; set; }

    /// <summary>The instances that the peer named in its reply to the latest introduction; null without a reply.</summary>
    public IReadOnlyList<string>? Named { get; set; }

    /// <summary>Since when the messenger has not listed the peer as a receiver; null while it does.</summary>
    public long? UnlistedSince { get; set; }

    /// <summary>Creates a temporary peer that is in no list. That peer buffers no frames, because nothing would send or report them later.</summary>
    public static HubPeer ForOneUse(NodeIdentity identity)
    {
        var peer = new HubPeer(identity);
        peer.Outage.Close(_ => { });
        return peer;
    }
}

/// <summary>The notice to a silent peer that its copy of this instance's routes is void. Any thread may read it.</summary>
internal sealed class Dismissal
{
    private volatile bool _hasTakenEffect;

    /// <summary>
    /// The time by which the peer has either read the notice or stopped trusting all its copies; null until the messenger has accepted the notice.
    /// </summary>
    public long? EffectiveAt { get; set; }

    public bool HasTakenEffect
    {
        get => _hasTakenEffect;
        set => _hasTakenEffect = value;
    }
}
