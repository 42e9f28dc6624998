using System.Threading.RateLimiting;

namespace Swim.Web.Tests.RateLimiting.Differential;

/// <summary>
/// One random script of calls, cancellations, releases and refills. It runs against a limiter of Microsoft's and against Swim's in the virtual
/// cluster, and compares the state of every call and the statistics after each step.
/// </summary>
internal sealed class TimedScript
{
    private const int Steps = 50;

    // All steps together take less than one refill, so that both limiters see each call in the same window.
    private const double StepSeconds = 0.15;
    private static readonly TimeSpan RefillTime = TimeSpan.FromSeconds(12);

    private readonly Random _random;
    private readonly VirtualLimiters _members;
    private readonly LimitShape _shape;
    private readonly bool _isPartition;
    private readonly RateLimiter _original;
    private readonly List<RateLimiter> _limiters;
    private readonly int _home;
    private readonly List<Call> _calls = [];
    private readonly List<string> _story = [];

    public TimedScript(LimiterKind kind, int members, int randomSeed)
    {
        _random = new(randomSeed);
        _members = new(members, randomSeed);
        _isPartition = _random.Next(2) == 0;
        _home = _random.Next(members);
        var shape = new LimitShape(kind, _random.Next(3, 8))
        {
            QueueLimit = _random.Next(3) == 0 ? 0 : _random.Next(1, 8),
            Order = (QueueProcessingOrder)_random.Next(2),
            AutoReplenishment = _random.Next(3) > 0,
        };

        // The original has periods of hours, so that only the script refills it.
        var refillsEvenly = kind == LimiterKind.TokenBucket && (_isPartition || !shape.AutoReplenishment);
        var refillsInPeriod = refillsEvenly ? LimitShape.TokensPerPeriod : 1;
        OriginalRefillTime = shape.Period / refillsInPeriod;
        _original = Make(shape, null);
        _shape = shape with { Period = RefillTime * refillsInPeriod };
        _limiters = _members.Limits.ConvertAll(limit => Make(_shape, limit));
        _story.Add($"{_shape}, partition: {_isPartition}");
    }

    private TimeSpan OriginalRefillTime { get; }

    private List<Call> Waiting => _calls.FindAll(call => !call.Original.IsCompleted);

    private long Free => _original.GetStatistics()!.CurrentAvailablePermits;

    public async Task PlayAsync()
    {
        Action[] steps = [Acquire, Acquire, Acquire, Attempt, Look, Cancel, Return, Return];

        for (var step = 0; step < Steps; step++)
        {
            steps[_random.Next(steps.Length)]();
            _members.Run(StepSeconds);
            await CompareCallsAsync();
            CompareStatistics();
        }

        Compare("too many permits", limiter => limiter.AttemptAcquire(_shape.Limit + 1));
        _story.Add("dispose");

        _original.Dispose();
        _limiters.ForEach(limiter => limiter.Dispose());
        await CompareCallsAsync();

        // A partitioned limiter refuses calls after its disposal by itself.
        if (!_isPartition)
        {
            Compare("an attempt after the disposal", limiter => limiter.AttemptAcquire());
        }
    }

    private static string Describe(Task<RateLimitLease> call)
    {
        if (!call.IsCompleted)
        {
            return "waiting";
        }

        if (Record.Exception(() => call.GetAwaiter().GetResult()) is { } exception)
        {
            return $"{exception.GetType().Name}, {call.Status}";
        }

        var lease = call.Result;
        var metadata =
            $"{string.Join(' ', lease.MetadataNames)} = {string.Join(' ', lease.GetAllMetadata())}";
        return lease.IsAcquired ? $"granted, {metadata}"
            : Difference.Excuses(Difference.Metadata) ? "refused"
            : $"refused, {metadata}";
    }

    private RateLimiter Make(LimitShape shape, SwimRateLimit? limit) =>
        _isPartition ? shape.Partition(limit, "key").Factory("key") : shape.Create(limit, "key");

    private int DrawMember() =>
        _shape.QueueLimit > 0 && Difference.Excuses(Difference.Queues)
            ? _home
            : _random.Next(_limiters.Count);

    /// <summary>Makes several calls at once, so that the later ones come while the owner has not answered the first.</summary>
    private void Acquire()
    {
        var member = DrawMember();

        for (var left = _random.Next(1, 5); left > 0; left--)
        {
            Acquire(member, _random.Next(1, 4));
        }
    }

    private void Acquire(int member, int permits)
    {
        _story.Add($"call {_calls.Count}: acquire {permits} at {member}");
        var cancellation = new CancellationTokenSource();
        _calls.Add(
            new(
                _original.AcquireAsync(permits, cancellation.Token).AsTask(),
                _limiters[member].AcquireAsync(permits, cancellation.Token).AsTask(),
                cancellation
            )
        );
    }

    private void Attempt()
    {
        var member = DrawMember();
        var permits = _random.Next(1, 4);
        var lease = _members.BeginAttempt(_limiters[member], permits);
        _story.Add($"call {_calls.Count}: attempt {permits} at {member}");
        _calls.Add(new(Task.FromResult(_original.AttemptAcquire(permits)), lease, new()));
    }

    private void Look()
    {
        if (Free > 0 || !Difference.Excuses(Difference.ZeroPermits))
        {
            Acquire(DrawMember(), 0);
        }
    }

    private void Cancel()
    {
        var waiting = Waiting;

        if (Free > 0 && waiting.Count > 1 && Difference.Excuses(Difference.Cancellation))
        {
            waiting.RemoveAt(_shape.Order == QueueProcessingOrder.OldestFirst ? 0 : waiting.Count - 1);
        }

        if (waiting.Count > 0)
        {
            var call = waiting[_random.Next(waiting.Count)];
            _story.Add($"cancel call {_calls.IndexOf(call)}");
            call.Cancellation.Cancel();
        }
    }

    /// <summary>Lets permits come back: by a release for concurrency, and otherwise by time.</summary>
    private void Return()
    {
        if (_shape.Kind != LimiterKind.Concurrency)
        {
            _story.Add("refill");
            OriginalClock.Pass(_original, OriginalRefillTime);
            _members.Run(RefillTime.TotalSeconds);
        }
        else if (_calls.FindAll(call => call.IsHeld) is [_, ..] held)
        {
            var call = held[_random.Next(held.Count)];
            _story.Add($"release call {_calls.IndexOf(call)}");
            call.Release();
        }
    }

    private async Task CompareCallsAsync()
    {
        foreach (var (number, call) in _calls.Index())
        {
            // The members have decided, but the task of a call completes on the thread pool.
            if (call.Original.IsCompleted && !call.Swim.IsCompleted)
            {
                await Task.WhenAny(call.Swim)
                    .Within($"call {number} ends, after\n{string.Join('\n', _story)}");
            }

            AssertSame($"call {number}", Describe(call.Original), Describe(call.Swim));
        }
    }

    private void CompareStatistics()
    {
        var limiter = _limiters[DrawMember()];

        if (_limiters.Count > 1 && Difference.Excuses(Difference.FreePermits))
        {
            limiter.GetStatistics();
            _members.Run(0.02);
        }

        var expected = _original.GetStatistics()!;
        var actual = limiter.GetStatistics()!;
        AssertSame("free permits", expected.CurrentAvailablePermits, actual.CurrentAvailablePermits);
        AssertSame("queued permits", expected.CurrentQueuedCount, actual.CurrentQueuedCount);
        List<RateLimiterStatistics> totals = Difference.Excuses(Difference.Totals)
            ? _limiters.ConvertAll(one => one.GetStatistics()!)
            : [actual];
        AssertSame("granted", expected.TotalSuccessfulLeases, totals.Sum(one => one.TotalSuccessfulLeases));
        AssertSame("refused", expected.TotalFailedLeases, totals.Sum(one => one.TotalFailedLeases));

        if (_limiters.Count == 1 && !(_isPartition && Difference.Excuses(Difference.PartitionLife)))
        {
            AssertSame("is idle", _original.IdleDuration.HasValue, limiter.IdleDuration.HasValue);
        }
    }

    private void Compare(string what, Action<RateLimiter> mistake) =>
        AssertSame(
            what,
            Record.Exception(() => mistake(_original))?.GetType(),
            Record.Exception(() => mistake(_limiters[0]))?.GetType()
        );

    private void AssertSame<T>(string what, T original, T swim)
    {
        if (!Equals(original, swim))
        {
            Assert.Fail(
                $"{what}: Microsoft's has [{original}] and Swim's [{swim}], after\n{string.Join('\n', _story)}"
            );
        }
    }

    private sealed class Call(
        Task<RateLimitLease> original,
        Task<RateLimitLease> swim,
        CancellationTokenSource cancellation
    )
    {
        private bool _isReleased;

        public Task<RateLimitLease> Original => original;

        public Task<RateLimitLease> Swim => swim;

        public CancellationTokenSource Cancellation => cancellation;

        public bool IsHeld =>
            !_isReleased && Original is { IsCompletedSuccessfully: true, Result.IsAcquired: true };

        public void Release()
        {
            _isReleased = true;
            Original.Result.Dispose();
            Swim.Result.Dispose();
        }
    }
}
