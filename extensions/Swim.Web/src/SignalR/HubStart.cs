using Swim.Host;

namespace Swim.Web.SignalR;

/// <summary>
/// The start of an instance. The web server accepts clients before the member has joined, so messages for other instances are held back
/// until the peers are known, and the first connections wait until the peers know this instance.
/// </summary>
/// <remarks>The diagram at "Starting and stopping" in <c>spec/signalr.md</c> shows the normal course of the exchange.</remarks>
internal sealed class HubStart(IExtensionEffects effects, PeerFinder finder, HubSender sender)
{
    /// <summary>An instance whose seeds do not answer serves its own clients after this time.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    // The timeout of each step, because a peer that has crashed and is not yet declared down would hold up a step for longer.
    private static readonly TimeSpan MaxStepWait = TimeSpan.FromSeconds(2);

    private readonly StartupWait _wait = new(effects, MaxWait);
    private Step _step;
    private HubPeer[] _asked = [];
    private HubPeer[] _unmet = [];
    private volatile bool _mayBeUnknown;
    private long _stepBy = MemberClock.Never;

    private enum Step
    {
        Joining,
        Subscribing,
        Introducing,
        AwaitingOffers,
        IntroducingFurther,
        Over,
    }

    /// <summary>Whether the other instances know this instance, or the wait for that has timed out. Any thread may read it.</summary>
    public bool IsReady => _wait.IsOver;

    /// <summary>Whether other instances may not know this instance yet, even if the wait is over. Any thread may read it.</summary>
    public bool MayBeUnknown => _mayBeUnknown;

    public bool IsOver => _step == Step.Over;

    private long Now => effects.Now.Ticks;

    private bool IsStepDone =>
        _step switch
        {
            Step.Joining => effects.View
                is { Phase: MemberPhase.Joined, Permit.MayServe: true }
                    or { Phase: MemberPhase.Left },
            Step.Subscribing => effects.Topic.IsReady,
            Step.AwaitingOffers => !MayMissNewcomer,
            _ => !Array.Exists(_asked, peer => peer.IsIntroducing),
        };

    /// <summary>
    /// Whether another new instance may still be unknown here. A peer that has not answered may be the only peer to know that newcomer, and then only
    /// the newcomer's metadata shows that it has the backplane.
    /// </summary>
    private bool MayMissNewcomer =>
        Array.Exists(_asked, peer => peer.Named is null)
        && effects.View.Snapshot is { HasLeft: false } snapshot
        && snapshot.LacksAnyMetadata();

    /// <summary>Completes when <see cref="IsReady"/> becomes true. Any thread may call it.</summary>
    public Task WaitAsync() => _wait.WaitAsync();

    /// <summary>Moves past the steps that are done or have timed out. The first call must come when the member has started.</summary>
    public void Advance()
    {
        if (!IsOver && effects.View.Snapshot is { HasLeft: true, Members.Count: 0 })
        {
            Abandon();
        }

        while (!IsOver && (IsStepDone || Now >= _stepBy))
        {
            BeginNextStep();
        }

        _unmet = Array.FindAll(_unmet, peer =>
            !peer.Routes.IsKnown && !peer.Outage.IsActive && finder.Find(peer.Identity) == peer
        );
        _mayBeUnknown =
            effects.View is { HasChannels: true, Phase: < MemberPhase.Left }
            && (!IsOver || !effects.Topic.IsReady || _unmet.Length > 0);

        _wait.Advance(isSynchronized: IsOver);
        effects.WakeAt(IsOver ? MemberClock.Never : _stepBy);
    }

    /// <summary>Ends the start without a join, and reports the messages that are lost.</summary>
    public void Abandon()
    {
        _step = Step.Over;
        _wait.End();
        sender.DropHeldBack();
    }

    private void BeginNextStep()
    {
        _unmet = [.. _unmet, .. _asked.Where(peer => peer.IsIntroducing)];
        _step++;
        _stepBy = Now + MaxStepWait.Ticks;
        _asked = _step switch
        {
            Step.Introducing => finder.All,
            Step.AwaitingOffers => _asked,
            Step.IntroducingFurther => AddFurther(),
            _ => [],
        };

        if (IsOver)
        {
            sender.SendHeldBack();
        }
    }

    /// <summary>
    /// Adds the instances that the peers have named, and returns the peers that are new since the first introductions began. Two instances that start
    /// together may not know each other from gossip yet. A peer handles their introductions one after the other, so its second reply names the first
    /// newcomer.
    /// </summary>
    private HubPeer[] AddFurther()
    {
        foreach (var text in _asked.SelectMany(peer => peer.Named ?? []))
        {
            if (NodeIdentity.TryParse(text, out var identity) && finder.Find(identity) is null)
            {
                finder.Add(identity);
            }
        }

        return [.. finder.All.Except(_asked)];
    }
}
