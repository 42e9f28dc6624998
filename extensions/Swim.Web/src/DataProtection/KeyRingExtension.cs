using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Web.DataProtection;

/// <summary>
/// Decides when keys are exchanged with the other instances, from the member's start to its stop. The ring is the set of Data Protection's keys and
/// revocations. The callback <c>makeKey</c> creates a key if no key is usable.
/// </summary>
internal sealed class KeyRingExtension(
    IExtensionEffects effects,
    string application,
    KeyRingStore store,
    KeyRingProblems problems,
    Func<Task> makeKey,
    ILogger logger
) : Extension(effects)
{
    private const int MaxReadableName = 60;

    private static readonly TimeSpan MaxStartWait = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan StragglerWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan UsualJoinTime = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MeetingTime = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan DirectoryPeriod = TimeSpan.FromMinutes(1);

    private readonly List<(Func<bool> IsOver, long Until, Action Then)> _waits = [];
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Null until the TransportRule has been checked and again after the stop, so that no keys are sent and no calls are answered at those times.
    private KeyRingExchange? _exchange;
    private long _meetingUntil;
    private int _handOvers;
    private bool _awaitsClearance;
    private bool _isFinishing;
    private bool _isStopped;

    /// <summary>The wait that ends when a starting instance has asked the others for their keys, or has timed out. Any thread may read it.</summary>
    public StartupWait FirstExchange { get; } = new(effects, MaxStartWait);

    /// <summary>Completes when the start of the host may continue, and fails if the transport is forbidden. Any thread may read it.</summary>
    public Task Started => _started.Task;

    public override bool HasUnfinishedWork => _handOvers > 0;

    /// <summary>
    /// Attaches the key ring to a member. The extension's clock runs even if a test has stopped the member's clock, because requests block until the
    /// extension's timeouts end.
    /// </summary>
    public static KeyRingExtension Attach(
        IMemberContext member,
        string application,
        KeyRingStore store,
        KeyRingProblems problems,
        Func<Task> makeKey,
        ILogger logger
    )
    {
        // R20.15: this call loads the XML assemblies. An empty ring would load them only when the first key arrives, perhaps without a free file descriptor.
        _ = KeyRingEntry.RevocationOf(Guid.Empty, DateTimeOffset.UnixEpoch);

        return member
            .Attach(
                effects => new KeyRingExtension(effects, application, store, problems, makeKey, logger),
                new TopicUse(TopicOf(application)),
                member.StopClock
            )
            .Shared;
    }

    /// <summary>Completes when each other instance has confirmed the current ring, or has failed to. Any thread may call it.</summary>
    public Task ShareAsync() => Request(done => When(Share(), done));

    /// <summary>Reads the directory and the former repository, and asks all other instances. Any thread may call it.</summary>
    public Task LookUpAsync() =>
        Request(done =>
        {
            var hasAnswers = Share(evenIfConfirmed: true);
            var isSynced = Sync();
            var isRead = ReadFormer();

            // Instances that start together can serve requests before gossip has introduced them, so a newly started instance also waits for such peers.
            var newcomers = Now.Ticks < _meetingUntil ? KeyRingWaits.MaxWait : TimeSpan.Zero;
            When(() => false, () => When(() => hasAnswers() && isSynced() && isRead(), done), newcomers);
        });

    public override void Changed(IReadOnlyCollection<NodeIdentity> members)
    {
        Open();
        Proceed();
    }

    public override void Received(SwimMessage message)
    {
        if (_exchange is null)
        {
            message.Fail("It does not share its key ring now.");
        }
        else if (!message.IsMark)
        {
            _exchange.Answer(message);
        }

        Proceed();
    }

    public override void Tick() => Proceed();

    /// <summary>
    /// Hands the ring over to the other instances before the stop. A member that has just started finishes its join first, because a member that has
    /// left learns of no further instances.
    /// </summary>
    public override void Finish(Ending ending)
    {
        _isFinishing = true;
        Open();

        if (_exchange is not null && store.Replica.Version > 0)
        {
            _handOvers++;
            When(HasJoined, () => When(Sync(), HandOver));
        }
        else if (_exchange is not null)
        {
            // One of the last requests may still make a key.
            _handOvers++;
            When(HasJoined, () => _handOvers--, UsualJoinTime);
        }

        Proceed();
    }

    public override void Stop()
    {
        if (_exchange is { } exchange && store.Replica.Version > 0)
        {
            exchange.UpdatePeers();

            if (exchange is { HasPeers: true, IsConfirmed: false })
            {
                KeyRingLog.NotHandedOver(logger);
            }
            else if (!exchange.HasPeers && store.Place is null)
            {
                KeyRingLog.KeysEnd(logger);
            }
        }

        _exchange = null;
        _isStopped = true;
        FirstExchange.End();
        Pool.Complete(_started);
        Proceed();
    }

    /// <summary>Returns the topic of the key ring's calls. Each application has its own topic, so members of other applications get no calls.</summary>
    private static string TopicOf(string application) =>
        application.Length <= MaxReadableName && application.All(one => one is > ' ' and <= '~')
            ? $"data-protection.{application}"
            : $"data-protection#{KeyRingEntry.HashOf(application)}";

    private bool HasJoined() => Topic.IsReady || View.Phase == MemberPhase.Left;

    /// <summary>
    /// Checks the <see cref="TransportRule"/> once, and starts the exchanges if the rule is met. The rule is built from the running member, because
    /// settings, code and providers can all change the member's address and keys.
    /// </summary>
    private void Open()
    {
        if (_exchange is not null || Started.IsCompleted || !TryPassGuard())
        {
            return;
        }

        var options = Member.Options!;
        var bound = options.BindEndPoint;
        var advertised = View.Snapshot!.Identity.EndPoint;
        var rule = new TransportRule(
            options.HasKeys,
            options.Encryption,
            options.HasMessages,
            bound.Address,
            advertised.Address
        );

        if (rule.Refusal is { } refusal)
        {
            _started.SetException(new SwimStartException(refusal));
            FirstExchange.End();
            return;
        }

        _exchange = new KeyRingExchange(Effects, rule, store, problems, logger, Proceed);
        problems.MemberStarted();
        KeyRingLog.Sharing(logger, application, store.Place is { } path ? $"in {path}" : "only in memory");
        var hasSeeds = options.Seeds.Count > 0 || options.SeedProviders.Count > 0;
        _meetingUntil = hasSeeds ? Now.Ticks + MeetingTime.Ticks : 0;
        ExchangeFirst(_exchange);
        WatchRing();
        SyncPeriodically();
    }

    /// <summary>Returns whether the keys of the directory may be shared. Otherwise the exchanges open later, when they may.</summary>
    private bool TryPassGuard()
    {
        if (!store.Cleared.IsCompleted && !_awaitsClearance)
        {
            _awaitsClearance = true;
            Effects.When(store.Cleared, _ => Post(() => When(Sync(), Open)));
        }

        return store.Cleared.IsCompletedSuccessfully;
    }

    /// <summary>
    /// Runs the first exchange with all instances. Once one instance has sent keys, the others get only <see cref="StragglerWait"/> to answer.
    /// </summary>
    private void ExchangeFirst(KeyRingExchange exchange)
    {
        var isOver = false;
        When(() => Topic.IsReady, Ask);
        When(() => FirstExchange.Advance(isSynchronized: isOver), EndStart);

        void Ask()
        {
            var hasAnswers = Share();
            When(
                () => hasAnswers() || exchange.HasKeysOfOthers,
                () => When(hasAnswers, () => isOver = true, StragglerWait)
            );
        }

        // An instance that has not answered may have a key, and then no new key is needed.
        bool KnowsRing() => isOver && (exchange.HasKeysOfOthers || exchange.HasHeardAll);

        void EndStart()
        {
            When(KnowsRing, MakeKey);

            if (!KnowsRing())
            {
                Pool.Complete(_started);
            }
        }
    }

    /// <summary>
    /// Creates a key if no key is usable, so that the first request need not wait for a new key. After a failure, Data Protection logs the reason,
    /// and the first request tries again.
    /// </summary>
    private void MakeKey()
    {
        if (!_isFinishing && !_isStopped)
        {
            Effects.Begin(makeKey, _ => Pool.Complete(_started));
        }
    }

    private void WatchRing() => Effects.When(store.Replica.Changed, _ =>
        {
            WatchRing();
            Proceed();
        });

    private void SyncPeriodically()
    {
        if (store.DirectoryName is not null && !_isStopped)
        {
            When(() => false, () => When(Sync(), SyncPeriodically), DirectoryPeriod);
        }
    }

    /// <summary>
    /// Shares the ring before the stop, and repeats that until the ring stays the same, because an exchange can bring entries that the other
    /// instances lack.
    /// </summary>
    private void HandOver()
    {
        var version = store.Replica.Version;
        When(Share(), Ended);

        void Ended()
        {
            if (store.Replica.Version == version)
            {
                _handOvers--;
            }
            else
            {
                HandOver();
            }
        }
    }

    private Func<bool> Share(bool evenIfConfirmed = false) =>
        _exchange?.Share(evenIfConfirmed) ?? (() => true);

    /// <summary>Begins to sync the directory. Returns a function that tells whether the sync has ended.</summary>
    private Func<bool> Sync()
    {
        // No sync begins after the stop, because the host might end before the files are written.
        if (_isStopped)
        {
            return () => true;
        }

        var hasEnded = false;
        store.BeginSync(Effects, () => Post(() => hasEnded = true));
        return () => hasEnded;
    }

    /// <summary>Begins to read the former repository, if there is one. Returns a function that tells whether the read has ended.</summary>
    private Func<bool> ReadFormer()
    {
        if (store.Former is not { } former)
        {
            return () => true;
        }

        var hasEnded = false;
        Effects.Begin(() => former.SyncAsync(writes: false), _ => Post(() => hasEnded = true));
        return () => hasEnded;
    }

    private Task Request(Action<Action> begin)
    {
        var done = new TaskCompletionSource();
        Post(() => begin(() => Effects.Defer(done.SetResult)));
        return done.Task;
    }

    private void Post(Action callback) =>
        Effects.Post(() =>
        {
            callback();
            Proceed();
        });

    /// <summary>Has <see cref="Proceed"/> call back when a condition holds, or when the time is up.</summary>
    private void When(Func<bool> isOver, Action then, TimeSpan? limit = null) =>
        _waits.Add((isOver, Now.Ticks + limit?.Ticks ?? MemberClock.Never, then));

    /// <summary>
    /// Begins the due exchanges and ends the finished waits, at the end of each callback. After the stop, every wait with a timeout ends at once,
    /// because no tick follows.
    /// </summary>
    private void Proceed()
    {
        var exchange = Topic.IsReady ? _exchange : null;
        exchange?.BeginDue();
        var now = _isStopped ? MemberClock.Never - 1 : Now.Ticks;

        while (_waits.FindIndex(wait => now >= wait.Until || wait.IsOver()) is >= 0 and var index)
        {
            var then = _waits[index].Then;
            _waits.RemoveAt(index);
            then();
        }

        Effects.WakeAt(
            _waits.Select(wait => wait.Until).Append(exchange?.RetryAt ?? MemberClock.Never).Min()
        );
    }
}
