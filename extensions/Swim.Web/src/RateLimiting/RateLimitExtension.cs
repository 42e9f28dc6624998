using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Web.RateLimiting;

/// <summary>
/// The rate limiters of one instance, as spec/rate-limits.md describes. Each key has one owner, which is the instance that keeps the key's count.
/// This extension asks owners for permits through its <see cref="PermitClient"/>, and answers the other instances from the counts that it owns.
/// </summary>
internal sealed class RateLimitExtension : Extension
{
    public const string TopicName = "swim:limits";

    /// <summary>The most names of limits at one instance.</summary>
    public const int MaxLimits = 256;

    // The entries of each table that are checked for expiry in each round of the upkeep.
    private const int SweptEntries = 2_048;
    private const long UpkeepTime = 250 * TimeSpan.TicksPerMillisecond;

    // How long a release for a key that has moved waits to be passed on. The new owner refuses its permits meanwhile, but each passing reads all counts.
    private const long PassOnTime = 20 * TimeSpan.TicksPerMillisecond;

    // The least age of an answer before the statistics ask the owner again. Reading them for each request must not double the calls to the owner.
    private const long RefreshTime = 100 * TimeSpan.TicksPerMillisecond;

    private readonly Dictionary<string, LocalLimit> _limits = new(StringComparer.Ordinal);
    private readonly OwnerRoster _roster = new();
    private readonly OwnedCounts _counts;
    private readonly EndedHolders _endedHolders;
    private readonly CountHandover _handover;
    private readonly LimitTelemetry _telemetry;
    private readonly int _maxKeys;
    private readonly DateTimeOffset _startedAt;
    private long? _upkeepAt;

    private RateLimitExtension(IExtensionEffects effects, SwimRateLimitOptions options, ILogger logger)
        : base(effects)
    {
        _maxKeys = options.MaxKeys;
        _startedAt = effects.Now.TimeOfDay;
        _telemetry = new LimitTelemetry(effects, logger);
        _counts = new OwnedCounts(_maxKeys, table => _telemetry.Forgot(table, _maxKeys));
        _endedHolders = new EndedHolders(effects, _counts);
        Client = new PermitClient(effects, _roster, _counts, options, _telemetry);
        _handover = new CountHandover(effects, _roster, _counts, () =>
            Client.Reports.Flush(haveKeysMoved: true)
        );
    }

    /// <summary>Decides this instance's requests. Any thread may use it for <see cref="PermitClient.TryDecideLocally"/>.</summary>
    public PermitClient Client { get; }

    /// <summary>Whether this instance counts its keys, and all others know that.</summary>
    public bool IsSettled => _roster.IsCounting && _handover.IsSettled;

    /// <summary>The number of instances with rate limits that this one knows, including itself.</summary>
    public int Instances => _roster.Instances;

    public override bool HasUnfinishedWork =>
        _handover.IsStillAsked || _handover.AwaitsHeir || Client.AwaitsLastAnswers;

    public override TimeSpan? FinishTime => TimeSpan.FromTicks(CountHandover.MaxWait);

    public static ExtensionDriver<RateLimitExtension> Attach(
        IMemberContext member,
        SwimRateLimitOptions options,
        ILogger logger
    )
    {
        WarmUpJit();
        return member.Attach(
            effects => new RateLimitExtension(effects, options, logger),
            new TopicUse(TopicName)
        );
    }

    /// <exception cref="InvalidOperationException">The name is new, and there are too many.</exception>
    public LocalLimit LimitOf(string name)
    {
        if (!_limits.TryGetValue(name, out var limit))
        {
            if (_limits.Count == MaxLimits)
            {
                throw new InvalidOperationException(
                    $"An instance can have {MaxLimits} names of rate limits. Use a constant name, and put what varies, such as the user, into the partition key."
                );
            }

            _limits[name] = limit = new LocalLimit(name, _maxKeys);
            _telemetry.Add(limit);
        }

        return limit;
    }

    /// <summary>
    /// Begins a request. Returns the request, and a task that completes with it; the task is null if the request already has its result. Any thread
    /// may call this method, which takes the extension's lock only if the key's own lock is not enough (R27.11).
    /// </summary>
    public static (PermitRequest Request, Task? Ended) Acquire(
        ExtensionDriver<RateLimitExtension> driver,
        LocalLimit limit,
        LimitKey key,
        LimitRule rule,
        int permits,
        QueueRule queue
    )
    {
        // The lock is held throughout, because another limiter with the same key could otherwise change the key's rule in between.
        using (KeyLocks.Enter(key))
        {
            if (limit.FindKeyForLocalDecision(key, rule) is { } known)
            {
                var local = new PermitRequest(known, permits, queue);

                if (driver.Shared.Client.TryDecideLocally(local, driver.ReadTicks()))
                {
                    limit.LatestKey = known;
                    return (local, null);
                }
            }
        }

        using var scope = driver.Enter();
        var request = new PermitRequest(scope.Extension.LocalKeyOf(limit, key, rule), permits, queue);
        limit.LatestKey = request.Key;

        scope.Extension.Client.Acquire(request);
        return (request, request.BeginWaiting());
    }

    /// <summary>
    /// Asks how many permits of a key are free. The request ends when the <see cref="LocalKey"/> has the answer, or when the owner has not answered
    /// in time.
    /// </summary>
    public PermitRequest Look(LocalLimit limit, LimitKey key, LimitRule rule) =>
        Client.Look(LocalKeyOf(limit, key, rule));

    /// <summary>
    /// Returns what this instance knows of a key, which is exact if this instance is the owner. Otherwise an outdated answer is refreshed in the
    /// background, for the next call.
    /// </summary>
    public LocalKey Refreshed(LocalLimit limit, LimitKey key, LimitRule rule)
    {
        var local = LocalKeyOf(limit, key, rule);

        if (
            _roster.Counts(key)
            || (local.OpenQuestions == 0 && Now.Ticks >= local.Known.Free.At + RefreshTime)
        )
        {
            Client.Look(local);
        }

        return local;
    }

    public LimitsReport Report() =>
        new(
            [.. _limits.Values.Select(limit => _telemetry.ReportOf(limit, _counts.KeysIn(limit.Table)))],
            _roster.Peers.All.Count(peer => peer.Link?.IsSilent == true),
            _startedAt
        );

    public override void Changed(IReadOnlyCollection<NodeIdentity> members)
    {
        foreach (var member in members)
        {
            _endedHolders.Review(member);
        }

        _handover.ReadMembers();
        _handover.Advance();
        PlanUpkeep();
    }

    public override void Received(SwimMessage message)
    {
        if (message.IsMark)
        {
            Changed([message.Sender]);
            return;
        }

        switch (message.Kind, LimitCodec.Read(message.Payload.Span))
        {
            case (SwimMessageKind.Call, PermitBatch batch):
                message.Reply(LimitCodec.Write(Decide(batch, LimitPeer.IdOf(message.Sender))));

                if (_roster.Peers.Find(message.Sender) is null)
                {
                    _endedHolders.Watch(message.Sender);
                }

                break;
            case (SwimMessageKind.Message, Handover handover):
                _handover.Receive(message.Sender, handover);
                WarmUp(message.Sender);
                break;
            case (SwimMessageKind.Call, _):
                message.Fail("This is no request for permits that this release can read.");
                break;
        }

        PlanUpkeep();
    }

    public override void Tick()
    {
        Client.Tick();

        if (Now.Ticks >= _upkeepAt)
        {
            _upkeepAt = null;
            Upkeep();
        }

        if (_upkeepAt is not null || !IsIdle)
        {
            PlanUpkeep();
        }
    }

    public override void Finish(Ending ending)
    {
        Client.Finish();
        _handover.End();
        PlanUpkeep();
    }

    public override void Stop()
    {
        _roster.IsCounting = false;
        Client.Stop();
        _telemetry.Stop();
    }

    private bool IsIdle =>
        _counts.IsEmpty
        && IsSettled
        && Client.Reports.IsIdle
        && _limits.Values.All(limit => limit.Keys.Count == 0)
        && _roster.Peers.All.All(peer => peer.Link?.HasFailed != true);

    /// <summary>
    /// Has the runtime compile the path of a request now. A new owner would otherwise do that while the first requests wait, and on a busy machine
    /// they would time out.
    /// </summary>
    private static void WarmUpJit()
    {
        var counts = new OwnedCounts(maxKeys: 1, forgot: _ => { });
        var second = TimeSpan.FromSeconds(1);

        foreach (
            var rule in (LimitRule[])
                [
                    LimitRule.OfWindow(1, second, 1),
                    LimitRule.OfBucket(1, second, 1),
                    LimitRule.OfConcurrency(1),
                ]
        )
        {
            var key = LimitKey.Of(table: (ulong)rule.Kind, rule, "");
            var written = LimitCodec.Write(
                new PermitBatch([new(key, rule, 0, 0, 0)], [new(key, rule, 1, 0, false)])
            );
            var batch = (PermitBatch)LimitCodec.Read(written)!;
            counts.Add(batch.Reports[0], now: 0);
            LimitCodec.ReadAnswers(LimitCodec.Write([counts.Decide(batch.Acquires[0], asker: 0, now: 0)]));
        }
    }

    private LocalKey LocalKeyOf(LocalLimit limit, LimitKey key, LimitRule rule)
    {
        if (limit.Keys.Find(key) is not { } local)
        {
            // The key is added even without room, because then the keys have requests in progress, and the server bounds the number of requests.
            limit.Keys.MakeRoom(Now.Ticks);
            limit.Keys.Add(local = new LocalKey(limit, key, rule));
        }

        local.Known.UpdateRule(rule);
        PlanUpkeep();
        return local;
    }

    private Answer[] Decide(PermitBatch batch, ulong asker)
    {
        _handover.Add(batch.Reports.Select(report => report with { Holder = asker }));

        if (_handover.HasForeignCounts)
        {
            _upkeepAt = Math.Min(_upkeepAt ?? long.MaxValue, Now.Ticks + PassOnTime);
            PlanUpkeep();
        }

        var answers = new Answer[batch.Acquires.Count];
        Dictionary<LimitKey, Answer>? blocking = null;

        for (var i = 0; i < answers.Length; i++)
        {
            var acquire = batch.Acquires[i];

            if (acquire.Permits > 0 && blocking?.TryGetValue(acquire.Key, out answers[i]) == true)
            {
                continue;
            }

            answers[i] = _roster.Counts(acquire.Key)
                ? _counts.Decide(acquire, asker, Now.Ticks)
                : new Answer(Verdict.NotOwner, 0, 0, 0);

            if (acquire.KeepsOrder && answers[i].Verdict == Verdict.Refused)
            {
                (blocking ??= [])[acquire.Key] = answers[i];
            }
        }

        return answers;
    }

    /// <summary>
    /// Sends an empty call to a new peer, because the first call of a process is slow at both ends, and no request should wait for that call.
    /// </summary>
    private void WarmUp(NodeIdentity instance)
    {
        if (_roster.Peers.Find(instance) is { Link: null } peer)
        {
            Client.Questions.LinkTo(peer).Probe();
        }
    }

    private void PlanUpkeep() => Effects.WakeAt(_upkeepAt ??= Now.Ticks + UpkeepTime);

    private void Upkeep()
    {
        if (!IsSettled || _handover.MayBeOutdated)
        {
            _handover.ReadMembers();
            _handover.Advance();
        }

        Client.Reports.Flush(haveKeysMoved: false);
        _endedHolders.ReviewWatched();
        _counts.Sweep(SweptEntries, Now.Ticks);

        foreach (var limit in _limits.Values)
        {
            limit.Keys.Sweep(SweptEntries, Now.Ticks);
        }

        foreach (var peer in _roster.Peers.All.Where(peer => peer.Link?.HasFailed == true))
        {
            peer.Link!.Probe();
        }
    }
}
