using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Caching;

/// <summary>
/// The logic that keeps one cache in step with those of the other instances (R21), without sockets, timers or threads. Any thread may
/// call it. This file decides whether the memory can be trusted, and clears it if not.
/// </summary>
/// <param name="topic">The name of its messages and events, and the tag of the members that have this cache.</param>
/// <param name="options">Its options.</param>
/// <param name="clock">The time.</param>
/// <param name="metrics">Its metrics.</param>
/// <param name="logger">Its log.</param>
internal sealed partial class Backplane(
    string topic,
    ClusterCacheOptions options,
    TimeProvider clock,
    CacheMetrics metrics,
    ILogger logger
)
{
    // The others confirm their removals once a second. Without that for this long, they may have taken this instance for gone.
    private const long StallTime = 2500 * TimeSpan.TicksPerMillisecond;

    private readonly Lock _lock = new();
    private readonly Trust _trust = new(options.MaxStaleTime, clock);
    private readonly CacheHistory _history = new();
    private ILocalCache _cache = null!;
    private IBackplaneWorld? _world;
    private bool _hasWarned;
    private bool _wasLate;
    private bool _wasTrusted;

    public string Topic => topic;

    public ClusterCacheOptions Options => options;

    public TimeProvider Clock => clock;

    public ILogger Logger => logger;

    /// <summary>Every removal is noted here before it is applied, whether it is of this instance or of another.</summary>
    public RemovalClock Removals { get; } = new();

    /// <summary>How often <see cref="Step"/> must be called.</summary>
    public TimeSpan StepPeriod =>
        TimeSpan.FromMilliseconds(Math.Min(options.MaxStaleTime.TotalMilliseconds / 10, 500));

    private Absences Absences => field ??= new Absences(options, AbsenceEnded);

    private bool MayBeCutOff => World.MayBeCutOff && !_isSoleSurvivor;

    private IBackplaneWorld World => _world!;

    /// <summary>The other instances that messages reach. A member that only listens to the topic is none, because it answers no call.</summary>
    private List<NodeIdentity> Others =>
        [.. World.Others.Where(other => World.Snapshot!.GetMetadata(other).Tags.ContainsKey(topic))];

    private long Now => _trust.Now;

    /// <summary>Gives it its cache, before any other call.</summary>
    public TCache Attach<TCache>(TCache cache)
        where TCache : ILocalCache
    {
        _cache = cache;
        return cache;
    }

    /// <summary>Gives it its member, which need not have started. The removals that were made so far are sent now.</summary>
    public void Start(IBackplaneWorld world)
    {
        _cache.Start();

        lock (_lock)
        {
            Volatile.Write(ref _world, world);
            metrics.Start();
            SendHeld();
        }
    }

    /// <summary>The member has stopped.</summary>
    public void Stop()
    {
        lock (_lock)
        {
            _isStopped = true;
            metrics.Stop();
            EndWaits();
        }
    }

    /// <summary>R21.2: must be called before each use of the memory.</summary>
    /// <returns>The time of day of the check, in ticks.</returns>
    public long ClearIfExpired()
    {
        var timeOfDay = clock.GetUtcNow().UtcTicks;

        if (_trust.HasExpiredAt(timeOfDay))
        {
            Expire();
        }

        return timeOfDay;
    }

    /// <summary>Takes what the other instances have confirmed. It is also worth a call when the subscription becomes ready.</summary>
    public void Step()
    {
        lock (_lock)
        {
            _trust.Advance();

            if (World.Snapshot is not { } snapshot || _isStopped)
            {
                CheckWaits();
                return;
            }

            _isSoleSurvivor &= snapshot.Members.Count == 0;

            if (Absences.Review(snapshot, () => Others.Count + _eventPeers.Count + 1, Now))
            {
                RequireCatchUp();
                Recover(_lastReturn);
            }

            var unconfirmed = World.UnconfirmedTime;

            if (!_isReady && unconfirmed != TimeSpan.MaxValue)
            {
                // The join may have ended since the snapshot was read, and that one would lack the instances that need events.
                snapshot = World.Snapshot!;
                _isReady = true;
                ClassifyAll(snapshot);
            }

            FollowEventPeers(snapshot, unconfirmed);
            TakeConfirmation(unconfirmed);
            ReportTrust();
            ResendIfLost();
            DropOldBatches(snapshot);
            CheckWaits();
        }
    }

    /// <summary>What this instance knows of its cache, for the dashboard.</summary>
    public CacheReport Report()
    {
        lock (_lock)
        {
            var doubt = _hasWarned || _isStopped ? WhyUnconfirmed() : null;
            return _history.Report(topic, metrics.IsTrusted && !_isStopped, doubt);
        }
    }

    private void Expire()
    {
        lock (_lock)
        {
            _trust.Advance();

            if (_trust.HasExpired)
            {
                Clear(ClearReason.Unconfirmed, $"{WhyUnconfirmed()} (MaxStaleTime)");
            }
        }
    }

    private void TakeConfirmation(TimeSpan unconfirmed)
    {
        if (unconfirmed > options.MaxStaleTime / 4)
        {
            World.RequestConfirmation();
        }

        // Instances that start from now on do not send to a member that has left, nor wait for it.
        if (World.Snapshot!.HasLeft)
        {
            RequireCatchUp();
            return;
        }

        if (_isCatchingUp || !Absences.IsEmpty || _joinDoubtUntil is not null || MayBeCutOff)
        {
            return;
        }

        // Events have no confirmations, so an answered probe must do as a sign that they arrive.
        if (_eventPeers.Count > 0 && World.SinceAnsweredProbe is var silence && silence > unconfirmed)
        {
            unconfirmed = silence;
        }

        if (_trust.TimeOf(unconfirmed) is not { } time)
        {
            return;
        }

        _isCatchUpDue |= time - _trust.ConfirmedAt > StallTime;

        if (_isCatchUpDue)
        {
            CatchUp(time);
        }
        else
        {
            Confirm(time);
        }
    }

    private void Confirm(long time)
    {
        _trust.Confirm(time);
        _cache.Confirmed(TimeSpan.FromTicks(Now - _trust.ConfirmedAt));
    }

    /// <summary>Clears the memory at the end of a time in which removals may have been missed, which makes up for all of them.</summary>
    private void Recover(string why)
    {
        Clear(ClearReason.Recovered, why);
        _trust.Confirm(Now);
    }

    private void Clear(ClearReason reason, string why)
    {
        Removals.Note(Removal.All);
        var hadEntries = _cache.Clear(reason);
        _trust.Cleared();

        if (hadEntries)
        {
            metrics.Cleared(reason);
            _history.Cleared(new Clearing(clock.GetUtcNow(), PageDocument.WordOf(reason), why));
            CacheLog.Cleared(logger, topic, why);
        }
    }

    private void ReportTrust()
    {
        var snapshot = World.Snapshot!;
        var isLate = Now - _trust.ConfirmedAt >= options.MaxStaleTime.Ticks;
        metrics.IsTrusted = _hasCaughtUp && !isLate && Absences.IsEmpty;
        _wasTrusted |= metrics.IsTrusted;

        // One step late is no trouble: the member may just have started, or the clock may have jumped.
        var staysLate = isLate && _wasLate;
        _wasLate = isLate;

        // A member logs by itself why it does not join.
        if (staysLate && !_hasWarned && !snapshot.HasLeft && (_wasTrusted || snapshot.Members.Count > 0))
        {
            _hasWarned = true;
            var effect = options.WaitForAllInstances
                ? "are not used (WaitForAllInstances)"
                : $"expire after {options.MaxStaleTime.TotalSeconds} s (MaxStaleTime)";
            CacheLog.Distrusted(logger, topic, effect, WhyUnconfirmed());
        }
        else if (metrics.IsTrusted && _hasWarned)
        {
            _hasWarned = false;
            CacheLog.Trusted(logger, topic);
        }
    }

    private string WhyUnconfirmed() =>
        _world?.Snapshot switch
        {
            null => "its member has not started",
            _ when _isStopped => "its member has stopped",
            _ when !Absences.IsEmpty =>
                $"{NameOf(Absences.Instances.First())} cannot be heard, and may still be running",
            { Members.Count: 0 } when !_isReady => "its member has not joined yet",
            _ when MayBeCutOff => "this instance reaches no other member",
            _ when _joinDoubtUntil is not null => "removals that travel as events may have been missed",
            { HasLeft: true } when World.UnconfirmedTime.Ticks <= StallTime =>
                "its member has left the cluster",
            _ => "another instance has not confirmed its removals in time",
        };

    private string NameOf(NodeIdentity instance) =>
        World.Snapshot is { } snapshot ? new KnownNames(snapshot).Describe(instance) : $"{instance.EndPoint}";
}
