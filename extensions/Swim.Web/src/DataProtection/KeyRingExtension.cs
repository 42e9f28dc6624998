using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Web.DataProtection;

/// <summary>Decides when keys are exchanged, from the start of the member to its end. The parameter makeKey makes one if none is usable.</summary>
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

    // It is null before the rule of transport has been met and after the stop, so nothing is sent or answered then.
    private KeyRingExchange? _exchange;
    private long _meetingUntil;
    private int _handOvers;
    private bool _isFinishing;
    private bool _isStopped;

    /// <summary>Is over when a starting instance has asked the others for their keys, or has given up on that. Any thread may read it.</summary>
    public StartupWait FirstExchange { get; } = new(effects, MaxStartWait);

    /// <summary>Completes when the start of the host may continue, and fails if the transport is forbidden. Any thread may read it.</summary>
    public Task Started => _started.Task;

    public override bool HasUnfinishedWork => _handOvers > 0;

    /// <summary>Attaches a key ring. Its clock runs even if a test has stopped that of the member, because requests block on its limits.</summary>
    public static KeyRingExtension Attach(
        IMemberContext member,
        string application,
        KeyRingStore store,
        KeyRingProblems problems,
        Func<Task> makeKey,
        ILogger logger
    )
    {
        // R20.15: an instance with an empty ring would load the XML assemblies only when the first key arrives, perhaps without a free descriptor.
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

            // Instances that start together can serve requests before gossip has introduced them, so a young one also waits for those.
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

    /// <summary>A member that has left learns of no further instances, so one that has just started first finishes its join.</summary>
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

    /// <summary>The name of the calls. Each application has its own, so members of other applications get none.</summary>
    private static string TopicOf(string application) =>
        application.Length <= MaxReadableName && application.All(one => one is > ' ' and <= '~')
            ? $"data-protection.{application}"
            : $"data-protection#{KeyRingEntry.HashOf(application)}";

    private bool HasJoined() => Topic.IsReady || View.Phase == MemberPhase.Left;

    /// <summary>The rule comes from the running member, because settings, code and providers can all change its address and keys.</summary>
    private void Open()
    {
        if (_exchange is not null || Started.IsCompleted)
        {
            return;
        }

        var options = Member.Options!;
        var bound = options.BindEndPoint;
        var advertised = View.Snapshot!.Identity.EndPoint;
        var rule = new TransportRule(
            options.HasKeys,
            options.Encryption,
            options.Streams,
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

    /// <summary>Once one instance has sent keys, the rest get only a short time.</summary>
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

        // An instance that has not answered may have a key, and then none is needed.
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

    /// <summary>This spares the first request the wait for a new key. If it fails, Data Protection logs why, and the request tries again.</summary>
    private void MakeKey()
    {
        if (!_isFinishing && !_isStopped)
        {
            Effects.Begin(makeKey, _ => Pool.Complete(_started));
        }
    }

    private void WatchRing() =>
        Effects.When(
            store.Replica.Changed,
            _ =>
            {
                WatchRing();
                Proceed();
            }
        );

    private void SyncPeriodically()
    {
        if (store.DirectoryName is not null && !_isStopped)
        {
            When(() => false, () => When(Sync(), SyncPeriodically), DirectoryPeriod);
        }
    }

    /// <summary>An exchange can bring entries that the other instances lack, so it is repeated until the ring stays the same.</summary>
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

    /// <summary>Begins to sync the directory. The result tells whether that has ended.</summary>
    private Func<bool> Sync()
    {
        // The stop ends every wait, and the host may have ended before the files were written.
        if (_isStopped)
        {
            return () => true;
        }

        var hasEnded = false;
        store.BeginSync(Effects, () => Post(() => hasEnded = true));
        return () => hasEnded;
    }

    /// <summary>Begins to read the former repository, if there is one. The result tells whether that has ended.</summary>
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

    /// <summary>Does all that is due, at the end of each callback. No tick follows the stop, so that ends every limited wait.</summary>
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
