using Swim.Host;

namespace Swim.Web.RateLimiting;

/// <summary>
/// Decides the requests of this instance. A request is granted from the key's prefetched permits, or refused by the owner's last refusal, without any
/// message. Otherwise the key's count decides, at the instance that owns the key. If the owner does not answer in time, the local quota decides,
/// which is this instance's share of the limit.
/// </summary>
internal sealed class PermitClient
{
    private readonly IExtensionEffects _effects;
    private readonly OwnerRoster _roster;
    private readonly OwnedCounts _counts;
    private readonly LimitTelemetry _telemetry;
    private readonly PermitQueues _queues;
    private List<PermitRequest> _lastRequests = [];

    public PermitClient(
        IExtensionEffects effects,
        OwnerRoster roster,
        OwnedCounts counts,
        SwimRateLimitOptions options,
        LimitTelemetry telemetry
    )
    {
        _effects = effects;
        _roster = roster;
        _counts = counts;
        _telemetry = telemetry;
        _queues = new PermitQueues(effects, Decide);
        Questions = new OwnerQuestions(effects, roster, counts, options, Settle);
    }

    public OwnerQuestions Questions { get; }

    public UsageReports Reports => Questions.Reports;

    /// <summary>Whether a request that was waiting for its owner at <see cref="Finish"/> is still waiting.</summary>
    public bool AwaitsLastAnswers =>
        _lastRequests.Exists(request =>
            request.Result is null && (request.IsAsking || request.Place is null)
        );

    private long Now => _effects.Now.Ticks;

    /// <summary>Begins to decide a request. The request has its result on return, or gets the result in a later callback.</summary>
    public void Acquire(PermitRequest request)
    {
        if (request.Permits == 0 || request.Key.Arrivals is not { IsBlocked: true } arrivals)
        {
            Admit(request);
        }
        else
        {
            arrivals.Add(request);
        }
    }

    /// <summary>
    /// R27.11: ends a request if that needs no message, no new count and no place in the queue. The caller holds the lock of a key from
    /// <see cref="LocalLimit.FindKeyForLocalDecision"/>.
    /// </summary>
    public bool TryDecideLocally(PermitRequest request, long now)
    {
        switch (request.Key.Known.TryDecide(request.Permits, now) ?? TryDecideByKeptCount(request, now))
        {
            case { Verdict: Verdict.Granted }:
                request.End(PermitResult.Granted);
                return true;
            case { } refusal when !request.FitsQueue:
                request.End(PermitResult.Refused, refusal.Wait);
                return true;
            default:
                return false;
        }
    }

    /// <summary>Asks the key's count for zero permits, to learn how many are free. Prefetched permits and the last refusal are ignored.</summary>
    public PermitRequest Look(LocalKey key)
    {
        var request = new PermitRequest(key, permits: 0, queue: default);

        if (_roster.Counts(key.Key))
        {
            DecideByCount(request);
        }
        else if (Questions.IsOwnerSilent(key))
        {
            request.End(PermitResult.Undecided);
        }
        else
        {
            Questions.Ask(request);
        }

        return request;
    }

    public void Release(LocalKey key, int permits)
    {
        key.Release(permits);
        Reports.Report(key);
        _queues.Serve(key);
    }

    /// <summary>
    /// Ends a waiting request without permits. The queue continues only in a later callback, because a disposal also abandons the requests behind
    /// this request.
    /// </summary>
    public void Abandon(PermitRequest request)
    {
        if (request.Result is null)
        {
            request.End(PermitResult.Abandoned);
            _queues.ServeIn(request.Key, wait: 0);
        }
    }

    public void Tick()
    {
        Questions.Tick();
        _queues.Tick();
    }

    /// <summary>
    /// R27.3: notes the requests that wait for an owner now. The stop waits for their answers, because the local quota could grant them beyond the
    /// limit. The stop does not wait for later requests, because steady traffic would then hold it up.
    /// </summary>
    public void Finish()
    {
        var open = Questions.AllOpen.ToList();
        var behind = open.Select(question => question.Key)
            .Distinct()
            .SelectMany(key => key.Arrivals?.Waiting ?? []);
        _lastRequests = [.. open.Select(question => question.Request), .. behind];
    }

    /// <summary>Ends all waits, because no tick follows the stop. The local quota decides the host's last requests.</summary>
    public void Stop()
    {
        _queues.Stop();
        Questions.Stop();
    }

    private void Admit(PermitRequest request)
    {
        var key = request.Key;

        if (request.KeepsOrder && key.Queue?.Next is { } next)
        {
            _queues.Refuse(request, Math.Max(key.Known.RefusedFor(next.Permits, Now), PermitCount.PollTime));
            return;
        }

        Decide(request);

        if (request is { IsAsking: true, Permits: > 0, FitsQueue: true })
        {
            (key.Arrivals ??= new()).BlockFor(request);
        }
    }

    private void Decide(PermitRequest request)
    {
        var key = request.Key;

        if (key.Known.TryDecide(request.Permits, Now) is { } known)
        {
            Conclude(request, known);
        }
        else if (_roster.Counts(key.Key))
        {
            DecideByCount(request);
        }
        else if (Questions.IsOwnerSilent(key))
        {
            DecideByLocalQuota(request);
        }
        else
        {
            Questions.Ask(request);
        }
    }

    private Answer? TryDecideByKeptCount(PermitRequest request, long now)
    {
        if (
            !_roster.Counts(request.Key.Key)
            || _counts.TryDecide(request.ToAcquireRequest(prefetch: 0), _roster.Self.Id, now)
                is not { } answer
        )
        {
            return null;
        }

        request.Key.Known.Note(answer, request.Permits, now);
        return answer;
    }

    private void DecideByCount(PermitRequest request)
    {
        var answer = _counts.Decide(request.ToAcquireRequest(prefetch: 0), _roster.Self.Id, Now);

        if (answer.Verdict == Verdict.Refused && request.MayAwaitRelease)
        {
            Questions.Ask(request);
            return;
        }

        request.Key.Known.Note(answer, request.Permits, Now);
        Conclude(request, answer);
    }

    private void Settle(PermitQuestion question, Answer? answer)
    {
        if (question.Request is { Result: null } request)
        {
            if (answer is { } given)
            {
                Conclude(request, given);
            }
            else
            {
                DecideByLocalQuota(request);
                question.HasUsedLocalQuota = request.Result == PermitResult.Granted;
            }

            _queues.ServeAfter(request);
        }

        question.Key.Arrivals?.Advance(Admit, Questions.Ask);
    }

    private void DecideByLocalQuota(PermitRequest request)
    {
        var key = request.Key;
        _telemetry.DecidedAlone(key.Limit, _roster.OwnerOf(key.Key));
        var answer = key.DecideByLocalQuota(request.Permits, _roster.Instances, Now);
        Conclude(request, answer);

        if (answer.Verdict == Verdict.Granted)
        {
            Reports.Report(key);
        }
    }

    private void Conclude(PermitRequest request, Answer answer)
    {
        if (answer.Verdict == Verdict.Granted)
        {
            Grant(request);
        }
        else
        {
            _queues.Refuse(request, answer.Wait);
        }
    }

    private void Grant(PermitRequest request)
    {
        if (request.Key.Rule.Kind == LimitKind.Concurrency)
        {
            request.Key.Held += request.Permits;
            Reports.Hold(request.Key);
        }

        request.End(PermitResult.Granted);
    }
}
