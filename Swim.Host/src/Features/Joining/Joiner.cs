using Swim.Core;

namespace Swim.Host;

/// <summary>Runs the policy of joining (R12.3): resolves the seeds, sends what the policy decides, and waits until its next decision.</summary>
internal sealed class Joiner : Feature
{
    // So long a decision waits for providers and name servers. What they bring later makes another one.
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(100);

    private readonly HostedMember _member;
    private readonly SeedDialer _dialer;
    private readonly JoinSettings _settings;
    private JoinProgress _progress;
    private bool _hasRefreshed;

    public Joiner(HostedMember member, SeedDialer dialer)
    {
        var options = member.Options;
        (_member, _dialer, DueAt) = (member, dialer, 0);
        Lookups.Answered = Answered;
        _settings = new JoinSettings(
            options.JoinRetryMin,
            options.JoinRetryMax,
            options.SeedRefreshPeriod,
            JoinPolicy.feedPace(options.Config),
            gathersFeeds: !options.Config.Syncs
        );
        _progress = JoinPolicy.start(_settings, options.ChooseRandomSeed());
    }

    private SeedStates Seeds => _member.Seeds;

    private SeedLookups Lookups => Seeds.Lookups;

    /// <summary>A provider may have other seeds.</summary>
    public void ProviderChanged()
    {
        Lookups.ProviderChanged();
        Reconsider();
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (NeedsSeeds(occurred))
        {
            Reconsider();
        }
        else if (occurred.Kind == SwimEventKind.MemberSuspected && !Lookups.Addresses.Any(ReachesAlive))
        {
            // R17.12: a successor at another address waits only briefly to be found.
            Lookups.Refresh();
        }
    }

    public override void Noticed(Finding finding)
    {
        if (finding is Finding.Returned)
        {
            Reconsider();
        }
        else if (finding is Finding.SeedsWanted)
        {
            Lookups.Refresh();
        }
    }

    public override void Tick()
    {
        if (!_hasRefreshed && _progress.Phase != JoinPhase.GatheringFeeds)
        {
            Lookups.Refresh();
            _hasRefreshed = true;
            DueAt = _member.Clock.After(Lookups.IsWaiting ? Patience : TimeSpan.Zero);
            return;
        }

        try
        {
            _hasRefreshed = false;
            Seeds.NoteDecision();
            Decide(Lookups.Addresses, _member.Snapshot);
        }
        catch (SwimException exception)
        {
            Log.JoinFailed(_member.Repeats, exception);
            DueAt = _member.Clock.After(_member.Options.JoinRetryMax);
        }
    }

    /// <summary>Also when the last seed goes, even if its name has gone first: it may come back knowing no member, and would found a cluster of its own.</summary>
    private bool NeedsSeeds(in SwimEvent<NodeIdentity> occurred) =>
        occurred.Kind == SwimEventKind.Idle
        || (
            occurred.Kind == SwimEventKind.MemberDown
            && _progress.Phase == JoinPhase.Resting
            && !Lookups.Addresses.Any(ReachesActive)
        );

    private bool ReachesActive(NodeIdentity seed) => Seeds.MemberAt(seed)?.IsActive == true;

    private bool ReachesAlive(NodeIdentity seed) => Seeds.MemberAt(seed)?.Status == MemberStatus.Alive;

    private void Reconsider()
    {
        _progress = JoinPolicy.reconsider(_settings, _progress);

        // A decision that waits already is not put off, however often providers change.
        if (_hasRefreshed)
        {
            Lookups.Refresh();
        }
        else
        {
            DueAt = 0;
        }
    }

    private void Answered(bool isNew)
    {
        // A refresh that is due stays due: the answer may be older than its reason.
        if (_hasRefreshed ? !Lookups.IsWaiting : isNew && DueAt > 0)
        {
            (_hasRefreshed, DueAt) = (true, 0);
        }
    }

    private void Decide(NodeIdentity[] seeds, SwimSnapshot<NodeIdentity> snapshot)
    {
        // R17.12: a member that has met only others that wait keeps looking for their cluster.
        var hasFound = _member.Life.Now.Admission == Admission.Admitted && seeds.Any(ReachesActive);
        var view = new JoinView(snapshot.ConnectionState, snapshot.Members.Count, hasFound);
        (var decision, _progress) = JoinPolicy.decide(_settings, view, _progress);
        DueAt = _member.Clock.After(decision.Wait);

        if (decision.Action == JoinAction.AskSeeds)
        {
            _dialer.Ask(seeds);
            Seeds.NoteAsked(isAlone: snapshot.ConnectionState == ConnectionState.Idle);
        }
        else if (decision.Action == JoinAction.AskMember)
        {
            _member.Instance.Announce(snapshot.Members[decision.Position].Identity, _member.Runtime);
        }

        if (_progress.Phase == JoinPhase.AskingSeeds && decision.Wait is { } wait)
        {
            Log.JoinRetry(_member.Logger, wait);
        }
    }
}
