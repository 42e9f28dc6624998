using Swim.Host;

namespace Swim.Web.SignalR;

/// <summary>
/// The control logic of the backplane: it creates the parts, passes each callback to the parts concerned, and stops the parts in order. Other threads
/// use the thread-safe members of the exposed parts, so a hub message is sent without the extension's lock.
/// </summary>
internal sealed class HubExtension : Extension
{
    private readonly HubBackplaneTelemetry _telemetry;
    private readonly PeerFinder _finder;
    private readonly HubReceiver _receiver;
    private Task? _lastConfirmation;
    private bool _isExiting;

    public HubExtension(IExtensionEffects effects, ClientBacklogs backlogs, HubBackplaneTelemetry telemetry)
        : base(effects)
    {
        _telemetry = telemetry;
        var routes = new OwnRoutes(change => effects.Publish(HubFrameCodec.Write(change)));
        Hubs = new LocalHubs(routes, telemetry);
        Peers = new HubPeers(Topic, Member.Clock);
        Sender = new HubSender(Topic, Peers, backlogs, telemetry, refused: () => effects.Post(Review));
        Sender.HeldBack.Begin();
        Confirmations = new RouteConfirmations(effects, Peers, WakeAt);
        _finder = new PeerFinder(effects, Peers, Sender, WakeAt, introduced: AdvanceStart);
        Start = new HubStart(effects, _finder, Sender);
        _receiver = new HubReceiver(effects, Hubs, routes, _finder, Confirmations, telemetry);
    }

    public LocalHubs Hubs { get; }

    public HubPeers Peers { get; }

    public HubSender Sender { get; }

    public RouteConfirmations Confirmations { get; }

    public HubStart Start { get; }

    public override bool HasUnfinishedWork => WaitsForJoin || _lastConfirmation is { IsCompleted: false };

    public override TimeSpan? FinishTime => HubStart.MaxWait;

    /// <summary>
    /// Whether messages are held back until the join. The stop waits for the join then, because a tool may send during its start and stop at once.
    /// </summary>
    private bool WaitsForJoin =>
        Hubs.All.Any(hub => hub.HasWaitingSends)
        || (Sender.HeldBack.HasFrames && (!Start.IsReady || View.Permit.MayServe));

    public void EndWaitingSend(LocalHub hub)
    {
        hub.CountWaitingSends(-1);
        ConfirmIfExiting();
    }

    public override void Changed(IReadOnlyCollection<NodeIdentity> members)
    {
        Peers.HasLeft = View.Phase == MemberPhase.Left;
        Review();
    }

    public override void Received(SwimMessage message) => _receiver.Receive(message);

    public override void Tick()
    {
        Review();
        Confirmations.Expire();
        Confirmations.ReviewSilent();
    }

    public override void Finish(Ending ending)
    {
        _isExiting |= ending == Ending.Exit;
        ConfirmIfExiting();
    }

    public override void Stop()
    {
        Start.Abandon();
        _finder.Stop();
        Confirmations.Stop();
    }

    public override bool Failed(Exception exception)
    {
        _telemetry.Failed(exception);
        return true;
    }

    private void WakeAt(long time) => DueAt = Math.Min(DueAt, time);

    private void Review()
    {
        _finder.Review();
        AdvanceStart();
    }

    private void AdvanceStart()
    {
        if (!Start.IsOver && !View.IsSeeking && !View.HasChannels)
        {
            _telemetry.Failed(MessageErrors.NotSupported());
            Start.Abandon();
        }

        Start.Advance();
        ConfirmIfExiting();
    }

    /// <summary>
    /// When the process exits, calls each peer once to make sure that all frames have arrived, because no farewell message follows an exit. A peer
    /// handles frames in their order, so its reply shows that it has all earlier frames.
    /// </summary>
    private void ConfirmIfExiting()
    {
        if (_isExiting && _lastConfirmation is null && !WaitsForJoin)
        {
            var frame = HubFrameCodec.Write(new Confirmation(0));
            _lastConfirmation = Task.WhenAll(
                Peers.Present.Select(peer =>
                    Topic.CallAsync(peer.Identity, frame, HubPeers.TrustTime, default)
                )
            );

            // The driver looks at the unfinished work only after a callback.
            Effects.When(_lastConfirmation, _ => { });
        }
    }
}
