using System.Threading.RateLimiting;
using Swim.Host;

namespace Swim.Web.RateLimiting;

/// <summary>
/// Decides the requests of this instance. A request is granted from the key's lot, or refused by the owner's last refusal, without any message.
/// Otherwise the count decides, here or at its owner. If the owner does not answer in time, this instance's share does.
/// </summary>
internal sealed class PermitDesk : ILinkUser
{
    // An instance that is not the owner says so only while counts move, which takes a few milliseconds.
    private const long MoveTime = 5 * TimeSpan.TicksPerMillisecond;

    private readonly IExtensionEffects _effects;
    private readonly OwnerRoster _roster;
    private readonly OwnedCounts _counts;
    private readonly LimitTelemetry _telemetry;
    private readonly long _ownerTimeout;
    private readonly Queue<PermitQuestion> _byDeadline = [];
    private readonly PermitQueues _queues;
    private List<PermitQuestion> _stalled = [];
    private List<PermitQuestion> _lastQuestions = [];
    private bool _isStopped;

    public PermitDesk(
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
        _ownerTimeout = options.OwnerTimeout.Ticks;
        _queues = new PermitQueues(effects, Decide);
        Reports = new UsageReports(effects, roster, counts, LinkTo, options.MaxKeys);
    }

    public UsageReports Reports { get; }

    /// <summary>Whether a question that was open at <see cref="Finish"/> still waits for its answer.</summary>
    public bool AwaitsLastAnswers => _lastQuestions.Exists(question => question.IsOpen);

    private long Now => _effects.Now.Ticks;

    /// <summary>The request has its result on return, or gets it in a later turn.</summary>
    public void Acquire(PermitRequest request)
    {
        var isFirstCome = request.Queue is not { Order: QueueProcessingOrder.NewestFirst };

        if (isFirstCome && request.Key.Queue?.Next is { } next)
        {
            _queues.Refuse(
                request,
                Math.Max(request.Key.RefusedFor(next.Permits, Now), PermitCount.PollTime)
            );
        }
        else
        {
            Decide(request);
        }
    }

    public void Release(LocalKey key, int permits)
    {
        key.Held -= permits;
        Reports.Report(key);
        _queues.Serve(key);
    }

    public void Abandon(PermitRequest request)
    {
        if (request.Result is null)
        {
            request.End(PermitResult.Abandoned);
            _queues.Serve(request.Key);
        }
    }

    public void Tick()
    {
        var stalled = _stalled;
        _stalled = [];
        stalled.ForEach(Route);
        CloseOverdue(Now);
        _queues.Tick();
    }

    /// <summary>
    /// R27.3: the stop waits for the open questions, because the share would grant them beyond the limit. It does not wait for later ones, because
    /// steady requests would then hold it up.
    /// </summary>
    public void Finish() => _lastQuestions = [.. _byDeadline.Where(question => question.IsOpen)];

    /// <summary>No tick follows, so nothing may wait any longer. The last requests of the host are decided by the share.</summary>
    public void Stop()
    {
        _isStopped = true;
        _queues.Stop();
        CloseOverdue(long.MaxValue);
    }

    PermitUse? ILinkUser.TakeReport(LocalKey key) => Reports.Take(key);

    void ILinkUser.Lost(PermitQuestion question)
    {
        Reports.Correct(question.Key);
        Route(question);
    }

    void ILinkUser.Answered(PermitQuestion question, Answer answer, long sentAt)
    {
        TakeAnswer(question, answer, sentAt);
        Reports.Correct(question.Key);
    }

    public OwnerLink LinkTo(LimitPeer owner) =>
        owner.Link ??= new(_effects, owner.Identity, _ownerTimeout, this);

    private void TakeAnswer(PermitQuestion question, Answer answer, long sentAt)
    {
        if (answer.Verdict == Verdict.NotOwner)
        {
            Stall(question);
            return;
        }

        var key = question.Key;
        var permits = question.Take.Permits;
        var request = Close(question);
        key.Note(answer, permits, Now);

        if (answer.Verdict == Verdict.Granted)
        {
            // The period is measured from the call's start, so the lot ends here no later than at the owner.
            var isSpare = request is null && !question.HasUsedShare;
            key.AddToLot((long)answer.Lot + (isSpare ? permits : 0), sentAt + answer.Wait, Now);

            if (key.Rule.Kind == LimitKind.Concurrency)
            {
                Reports.Hold(key);
            }
            else if (question.HasUsedShare)
            {
                key.Unreported = (Math.Max(0, key.Unreported.Permits - permits), key.Unreported.At);
            }
        }

        if (request is not null)
        {
            Conclude(request, answer);
            _queues.ServeAfter(request);
        }
    }

    private void Decide(PermitRequest request)
    {
        var key = request.Key;

        if (key.TryTakeFromLot(request.Permits, Now))
        {
            Grant(request);
        }
        else if (key.RefusedFor(request.Permits, Now) is > 0 and var wait)
        {
            _queues.Refuse(request, wait);
        }
        else if (_roster.Counts(key.Key))
        {
            var answer = _counts.Decide(TakeOf(request, lot: 0), _roster.Self.Id, Now);
            key.Note(answer, request.Permits, Now);
            Conclude(request, answer);
        }
        else if (IsOwnerSilent(key))
        {
            DecideByShare(request);
        }
        else
        {
            Ask(request);
        }
    }

    /// <summary>An owner that is not known may be about to say that it is one, unless this instance knows no cluster.</summary>
    private bool IsOwnerSilent(LocalKey key) =>
        _isStopped
        || (
            _roster.OwnerOf(key.Key) is { } owner
                ? owner.Link?.IsSilent == true
                : _effects.View.Phase is not (MemberPhase.Syncing or MemberPhase.Joined)
        );

    private static Take TakeOf(PermitRequest request, int lot) =>
        new(request.Key.Key, request.Key.Rule, request.Permits, lot, WillRepeat: request.Queue?.Limit > 0);

    /// <summary>R27.8: an attempt asks ahead. The request that follows it takes that question over, so the owner counts the two once.</summary>
    private void Ask(PermitRequest request)
    {
        var key = request.Key;

        if (request.Queue is null)
        {
            request.End(PermitResult.Undecided, PermitCount.PollTime);

            if (key.Prefetch is null)
            {
                key.Prefetch = Open(request);
                Route(key.Prefetch);
            }

            return;
        }

        request.IsAsking = true;

        if (key.Prefetch is { } ahead && ahead.Take.Permits == request.Permits)
        {
            ahead.Request = request;
            key.Prefetch = null;
            return;
        }

        var question = Open(request);
        question.Request = request;
        Route(question);
    }

    private PermitQuestion Open(PermitRequest request)
    {
        var key = request.Key;
        var lot = key.LotQuestion is null ? key.NextLot(key.Rule.MaxLot(_roster.Instances), Now) : 0;
        var question = new PermitQuestion(key, TakeOf(request, lot), Now + _ownerTimeout);
        key.LotQuestion ??= question;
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
            TakeAnswer(question, _counts.Decide(question.Take, _roster.Self.Id, Now), Now);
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

    private void GiveUp(PermitQuestion question)
    {
        if (Close(question) is { } request)
        {
            DecideByShare(request);
            question.HasUsedShare = request.Result == PermitResult.Granted;
            _queues.ServeAfter(request);
        }
    }

    /// <summary>Returns the request that still waits for this question; null if there is none.</summary>
    private static PermitRequest? Close(PermitQuestion question)
    {
        if (!question.IsOpen)
        {
            return null;
        }

        var key = question.Key;
        question.IsOpen = false;
        question.Request?.IsAsking = false;
        key.OpenQuestions--;
        key.LotQuestion = key.LotQuestion == question ? null : key.LotQuestion;
        key.Prefetch = key.Prefetch == question ? null : key.Prefetch;
        return question.Request is { Result: null } request ? request : null;
    }

    private void DecideByShare(PermitRequest request)
    {
        var key = request.Key;
        _telemetry.DecidedAlone(key.Limit, _roster.OwnerOf(key.Key));
        var answer = key.DecideByShare(request.Permits, _roster.Instances, Now);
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
