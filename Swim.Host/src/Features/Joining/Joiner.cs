using Swim.Core;

namespace Swim.Host;

/// <summary>Runs the policy of joining (R12.3): resolves the seeds, sends what the policy decides, and waits until its next decision.</summary>
internal sealed class Joiner : Feature
{
    // So long a decision waits for providers and name servers. What they bring later makes another one.
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(100);

    private readonly HostedMember _member;
    private readonly SilentSeeds _silent;
    private readonly SeedResolver _resolver;
    private readonly JoinSettings _settings;
    private JoinProgress _progress;
    private volatile KnownSeeds _known = KnownSeeds.None;
    private bool _hasRefreshed;
    private bool _hasDecided;

    public Joiner(HostedMember member, SeedAddress[] seeds, SilentSeeds silent)
    {
        var options = member.Options;
        (_member, _silent, DueAt) = (member, silent, 0);
        _resolver = new SeedResolver(member, seeds, Answered);
        _settings = new JoinSettings(
            options.JoinRetryMin,
            options.JoinRetryMax,
            options.SeedRefreshPeriod,
            JoinPolicy.feedPace(options.Config),
            gathersFeeds: !options.Config.Syncs
        );
        _progress = JoinPolicy.start(_settings, options.ChooseRandomSeed());
    }

    /// <summary>How many other instances the seeds stand for; null until the first decision, and while an answer is missing.</summary>
    public int? OtherInstances => _hasDecided ? _resolver.OtherInstances : null;

    /// <summary>Whether all names and providers have answered once.</summary>
    public bool HasLookedUp
    {
        get => field || !_resolver.IsWaiting;
        private set;
    }

    /// <summary>The seeds at the last decision. Any thread may read them.</summary>
    public KnownSeeds Known => _known;

    /// <inheritdoc cref="SeedResolver.NamesSelf"/>
    public bool NamesSelf => _resolver.NamesSelf;

    public AskedSeeds Seeds =>
        new(_hasDecided ? _resolver.Others : [], AreComplete: _hasDecided && !_resolver.IsWaiting)
        {
            HaveFailed = _resolver.HasFailed,
        };

    /// <summary>Whether the latest lookup of the seeds has given this address, or an alias of it.</summary>
    public bool IsSeed(NodeIdentity address) =>
        _resolver.Seeds.Select(_member.Aliases.Resolve).Any(address.HasSameAddress);

    /// <summary>A provider may have other seeds.</summary>
    public void ProviderChanged()
    {
        _resolver.ProviderChanged();
        Reconsider();
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (NeedsSeeds(occurred))
        {
            Reconsider();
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
            _resolver.Refresh();
        }
        else if (finding is Finding.SeedAnswered { Seed: { } alias } && _known.Present.Contains(alias))
        {
            NoteSeeds();
        }
    }

    public override void LifeChanged(Life before, Life after)
    {
        if (
            before.Stage == LifeStage.Seeking
            && after.Stage == LifeStage.Alone
            && _resolver.Seeds.Any(_member.Aliases.ReachesOnlySelf)
        )
        {
            Reconsider();
        }
    }

    public override void Tick()
    {
        if (!_hasRefreshed && _progress.Phase != JoinPhase.GatheringFeeds)
        {
            _resolver.Refresh();
            _hasRefreshed = true;
            DueAt = _member.Clock.After(_resolver.IsWaiting ? Patience : TimeSpan.Zero);
            return;
        }

        try
        {
            _hasRefreshed = false;
            _hasDecided = true;
            NoteSeeds();
            Decide(_resolver.Seeds, _member.Snapshot);
        }
        catch (SwimException exception)
        {
            Log.JoinFailed(_member.Repeats, exception);
            DueAt = _member.Clock.After(_member.Options.JoinRetryMax);
        }
    }

    /// <summary>Also when the last seed goes: it may come back knowing no member, and would be a cluster of its own until the next refresh.</summary>
    private bool NeedsSeeds(in SwimEvent<NodeIdentity> occurred) =>
        occurred.Kind == SwimEventKind.Idle
        || (
            occurred.Kind == SwimEventKind.MemberDown
            && _progress.Phase == JoinPhase.Resting
            && !_resolver.Seeds.Any(ReachesActive)
            && IsSeed(occurred.Identity)
        );

    private bool ReachesActive(NodeIdentity seed) => _member.IsActive(_member.Aliases.Resolve(seed));

    private void NoteSeeds()
    {
        // R16.13: no member will ever have the address of an alias, so it would count as an unmet instance for good.
        var instances = _resolver.Instances;
        var present = Array.FindAll(instances, seed => !_member.Aliases.IsAlias(seed));
        var first = _known.First ?? (_resolver.IsWaiting ? null : [.. instances]);

        if (first != _known.First || !present.ToHashSet().SetEquals(_known.Present))
        {
            _known = new KnownSeeds(present, first);
            _member.Notice(new Finding.SeedsChanged());
        }
    }

    private void Reconsider()
    {
        _progress = JoinPolicy.reconsider(_settings, _progress);

        // A decision that waits already is not put off, however often providers change.
        if (_hasRefreshed)
        {
            _resolver.Refresh();
        }
        else
        {
            DueAt = 0;
        }
    }

    private void Answered(bool isNew)
    {
        HasLookedUp |= !_resolver.IsWaiting;

        // A refresh that is due stays due: the answer may be older than its reason.
        if (_hasRefreshed ? !_resolver.IsWaiting : isNew && DueAt > 0)
        {
            (_hasRefreshed, DueAt) = (true, 0);
        }
    }

    private void Decide(NodeIdentity[] seeds, SwimSnapshot<NodeIdentity> snapshot)
    {
        var view = new JoinView(snapshot.ConnectionState, snapshot.Members.Count, seeds.Any(ReachesActive));
        (var decision, _progress) = JoinPolicy.decide(_settings, view, _progress);
        DueAt = _member.Clock.After(decision.Wait);

        if (decision.Action == JoinAction.AskSeeds)
        {
            Ask(seeds, snapshot);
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

    private void Ask(NodeIdentity[] seeds, SwimSnapshot<NodeIdentity> snapshot)
    {
        foreach (var seed in seeds.Where(seed => !_member.IsActive(seed)))
        {
            Log.AskingSeed(_member.Logger, seed.EndPoint);
            _member.Instance.Announce(seed, _member.Runtime);
        }

        _silent.ExpectAnswers(seeds);

        if (_resolver.NamesSelfOnly)
        {
            _member.Notice(new Finding.OnlySeed());
        }

        // It is known why seeds that left or were removed do not answer.
        var haveLeft = seeds.Length > 0 && seeds.All(IsGone);

        if (snapshot.ConnectionState == ConnectionState.Idle && !haveLeft)
        {
            _member.Notice(
                new Finding.SeedsAsked(
                    _resolver.Others,
                    _resolver.Unresolved,
                    _resolver.AreAllKnown,
                    _resolver.FailedProviders
                )
            );
        }

        bool IsGone(NodeIdentity seed) =>
            snapshot.TryGetMember(_member.Aliases.Resolve(seed), out var known)
            && (known.HasLeft || snapshot.IsRemoved(known.Identity));
    }
}
