using System.Diagnostics;

namespace Swim.Benchmarks.Messages;

/// <summary>Checks at a subscriber that the messages of a load arrive whole, once and in order, and records their delays.</summary>
internal sealed class Receiver
{
    /// <summary>A message that takes longer than this counts as lost.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly Lock _lock = new();
    private readonly List<double> _delays = [];
    private Load? _load;
    private long _next;
    private long _faults;
    private long _beganAt;
    private long _expected;
    private TaskCompletionSource _complete = new();

    public void Begin(Load load)
    {
        lock (_lock)
        {
            _load = load;
            _next = 0;
            _faults = 0;
            _delays.Clear();
            _beganAt = Stopwatch.GetTimestamp();
            _expected = long.MaxValue;
            _complete = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    public void Take(ReadOnlySpan<byte> payload)
    {
        lock (_lock)
        {
            if (_load!.PerSecond is not null)
            {
                _delays.Add(Payload.AgeInMilliseconds(payload));
            }

            var number = Payload.NumberOf(payload);
            _faults += Payload.Is(payload, _next, _load.Bytes) ? 0 : Math.Max(1, number - _next);
            _next = Math.Max(_next, number + 1);
            CheckComplete();
        }
    }

    public void TakeMark()
    {
        lock (_lock)
        {
            _faults++;
        }
    }

    /// <summary>Waits until the last published message has arrived or the timeout has passed, and returns the tally.</summary>
    public async Task<Tally> FinishAsync(long published)
    {
        lock (_lock)
        {
            _expected = published;
            CheckComplete();
        }

        await _complete.Task.WaitAsync(Patience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        lock (_lock)
        {
            var faults = _faults + Math.Abs(published - _next);
            return new Tally(_next, faults, _beganAt, Stopwatch.GetTimestamp(), [.. _delays]);
        }
    }

    private void CheckComplete()
    {
        if (_next >= _expected)
        {
            _complete.TrySetResult();
        }
    }
}
