using Swim.Host;

namespace Swim.Web.RateLimiting;

/// <summary>Is called once for each question, when it has been closed.</summary>
/// <param name="answer">The owner's answer; null if none has come in time.</param>
internal delegate void QuestionClosed(PermitQuestion question, Answer? answer);

/// <summary>
/// Sends each question, which is a request for permits, to the owner of its key. A question is repeated until it has a final answer or its deadline
/// has passed, and is then closed.
/// </summary>
internal sealed class OwnerQuestions : ILinkUser
{
    // The delay before a question is repeated. An instance answers NotOwner only while counts move, which takes a few milliseconds.
    private const long MoveTime = 5 * TimeSpan.TicksPerMillisecond;

    // R27.5: how long a refused concurrency request is retried. A client's next request can reach the owner before the release of the client's
    // previous request, which comes from another instance.
    private const long ReleaseTime = 20 * TimeSpan.TicksPerMillisecond;

    private readonly IExtensionEffects _effects;
    private readonly OwnerRoster _roster;
    private readonly OwnedCounts _counts;
    private readonly QuestionClosed _closed;
    private readonly long _ownerTimeout;
    private readonly Queue<PermitQuestion> _byDeadline = [];
    private List<PermitQuestion> _stalled = [];
    private bool _isStopped;

    public OwnerQuestions(
        IExtensionEffects effects,
        OwnerRoster roster,
        OwnedCounts counts,
        SwimRateLimitOptions options,
        QuestionClosed closed
    )
    {
        _effects = effects;
        _roster = roster;
        _counts = counts;
        _closed = closed;
        _ownerTimeout = options.OwnerTimeout.Ticks;
        Reports = new UsageReports(effects, roster, counts, LinkTo, options.MaxKeys);
    }

    public UsageReports Reports { get; }

    public IEnumerable<PermitQuestion> AllOpen => _byDeadline.Where(question => question.IsOpen);

    private long Now => _effects.Now.Ticks;

    /// <summary>
    /// Whether requests for a key should not wait for its owner. An unknown owner counts as silent only if this instance is in no cluster, because an
    /// instance may be about to announce itself as owner.
    /// </summary>
    public bool IsOwnerSilent(LocalKey key) =>
        _isStopped
        || (
            _roster.OwnerOf(key.Key) is { } owner
                ? owner.Link?.IsSilent == true
                : _effects.View.Phase is not (MemberPhase.Fetching or MemberPhase.Joined)
        );

    /// <summary>Asks the owner for a request's permits.</summary>
    public void Ask(PermitRequest request)
    {
        request.IsAsking = true;
        Route(Open(request));
    }

    public void Tick()
    {
        var stalled = _stalled;
        _stalled = [];
        stalled.ForEach(Route);
        CloseOverdue(Now);
    }

    public void Stop()
    {
        _isStopped = true;
        CloseOverdue(long.MaxValue);
    }

    PermitUse? ILinkUser.DrainReport(LocalKey key) => Reports.Drain(key);

    void ILinkUser.Lost(PermitQuestion question)
    {
        Reports.Correct(question.Key);
        Route(question);
    }

    void ILinkUser.Answered(PermitQuestion question, Answer answer, long sentAt)
    {
        OnAnswer(question, answer, sentAt);
        Reports.Correct(question.Key);
    }

    public OwnerLink LinkTo(LimitPeer owner) =>
        owner.Link ??= new(_effects, owner.Identity, _ownerTimeout, this);

    private void OnAnswer(PermitQuestion question, Answer answer, long sentAt)
    {
        if (answer.Verdict == Verdict.NotOwner || IsWorthRepeating(question, answer))
        {
            Stall(question);
            return;
        }

        var key = question.Key;
        var permits = question.Acquire.Permits;
        var wasOpen = Close(question);
        var isUnwanted = false;
        key.Known.Note(answer, permits, Now);

        if (answer.Verdict == Verdict.Granted)
        {
            // The period is measured from the call's start, so prefetched permits expire here no later than at the owner.
            var isAwaited = wasOpen && question.Request is { Result: null };
            var isSpare = !isAwaited && !question.HasUsedLocalQuota;

            // The concurrency permits of a cancelled request are returned at once, or they would block other instances until the next report.
            isUnwanted = isSpare && question.Request is { NeedsRelease: true };
            isSpare &= !isUnwanted;
            key.Known.AddPrefetched(
                (long)answer.Prefetch + (isSpare ? permits : 0),
                sentAt + answer.Wait,
                Now
            );

            if (key.Rule.Kind == LimitKind.Concurrency)
            {
                Reports.Hold(key);
            }
            else if (question.HasUsedLocalQuota)
            {
                key.Unreported = (Math.Max(0, key.Unreported.Permits - permits), key.Unreported.At);
            }
        }

        if (isUnwanted)
        {
            Reports.Report(key);
        }

        if (wasOpen)
        {
            _closed(question, answer);
        }
    }

    /// <summary>
    /// R27.5: returns whether to repeat a refused concurrency question, and notes the time of the first refusal. A refusal is final only when a
    /// release that was under way at that time would have arrived.
    /// </summary>
    private bool IsWorthRepeating(PermitQuestion question, Answer answer)
    {
        if (
            question is not { IsOpen: true, Request: { Result: null } request }
            || answer.Verdict != Verdict.Refused
        )
        {
            return false;
        }

        if (question.RefusedAt is null && request.MayAwaitRelease)
        {
            question.RefusedAt = Now;
            question.Key.PermitsAskedAgain += request.Permits;
        }

        return Now < question.RefusedAt + ReleaseTime;
    }

    private PermitQuestion Open(PermitRequest request)
    {
        var key = request.Key;
        var asksForPrefetch = key.PrefetchQuestion is null && request.Permits > 0;
        var prefetch = asksForPrefetch ? key.NextPrefetch(key.Rule.MaxPrefetch(_roster.Instances), Now) : 0;
        var question = new PermitQuestion(request, request.ToAcquireRequest(prefetch), Now + _ownerTimeout);
        key.PrefetchQuestion = asksForPrefetch ? question : key.PrefetchQuestion;
        key.OpenQuestions++;

        while (_byDeadline.TryPeek(out var oldest) && !oldest.IsOpen)
        {
            _byDeadline.Dequeue();
        }

        _byDeadline.Enqueue(question);
        _effects.WakeAt(question.Deadline);
        return question;
    }

    private void Route(PermitQuestion question)
    {
        if (!question.IsOpen)
        {
            return;
        }

        var key = question.Key;

        if (_roster.Counts(key.Key))
        {
            OnAnswer(question, _counts.Decide(question.Acquire, _roster.Self.Id, Now), Now);
        }
        else if (IsOwnerSilent(key))
        {
            GiveUp(question);
        }
        else if (_roster.OwnerOf(key.Key) is { } owner && owner != _roster.Self)
        {
            LinkTo(owner).Ask(question);
        }
        else
        {
            Stall(question);
        }
    }

    private void Stall(PermitQuestion question)
    {
        _stalled.Add(question);
        _effects.WakeAt(Now + MoveTime);
    }

    private void CloseOverdue(long time)
    {
        while (_byDeadline.TryPeek(out var question))
        {
            if (question.IsOpen && question.Deadline > time)
            {
                _effects.WakeAt(question.Deadline);
                return;
            }

            GiveUp(_byDeadline.Dequeue());
        }
    }

    /// <summary>
    /// Closes a question that got no final answer. If the question was being repeated after a refusal, the refusal stands, because the local quota
    /// must not grant what the owner has just refused.
    /// </summary>
    private void GiveUp(PermitQuestion question)
    {
        if (Close(question))
        {
            _closed(
                question,
                question.RefusedAt is null ? null : new(Verdict.Refused, 0, 0, PermitCount.PollTime)
            );
        }
    }

    /// <summary>Closes a question. Returns false if the question was already closed.</summary>
    private static bool Close(PermitQuestion question)
    {
        if (!question.IsOpen)
        {
            return false;
        }

        var key = question.Key;
        question.IsOpen = false;
        question.Request.IsAsking = false;
        key.OpenQuestions--;
        key.PermitsAskedAgain -= question.RefusedAt is null ? 0 : question.Acquire.Permits;
        key.PrefetchQuestion = key.PrefetchQuestion == question ? null : key.PrefetchQuestion;
        return true;
    }
}
