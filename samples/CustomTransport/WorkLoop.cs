using System.Diagnostics;
using System.Threading.Channels;
using Swim;

namespace CustomTransport;

/// <summary>Runs the calls of a member one at a time, and tells the member when they run late.</summary>
/// <param name="observeHealth">Is called with false when the loop runs late, and with true when it has caught up.</param>
internal sealed class WorkLoop(SwimConfig config, Action<bool> observeHealth, CancellationToken stop)
{
    private const int MaxQueuedPackets = 1024;

    // Timers and operations must never be dropped, so only the packets in this queue are limited.
    private readonly Channel<Action> _work = Channel.CreateUnbounded<Action>();
    private int _queuedPackets;
    private bool _hasDropped;
    private long _lastBeat;
    private long? _lateAt;

    public void Post(Action work) => _work.Writer.TryWrite(work);

    public void PostAfter(TimeSpan time, Action work) =>
        _ = Task.Delay(time, stop)
            .ContinueWith(
                _ => Post(work),
                CancellationToken.None,
                TaskContinuationOptions.OnlyOnRanToCompletion,
                TaskScheduler.Default
            );

    /// <summary>Posts the handling of a packet, or drops the packet if too many wait. The protocol tolerates that as loss.</summary>
    public void PostPacket(Action handle)
    {
        if (Interlocked.Increment(ref _queuedPackets) > MaxQueuedPackets)
        {
            Interlocked.Decrement(ref _queuedPackets);
            Volatile.Write(ref _hasDropped, true);
            return;
        }

        Post(() =>
        {
            Interlocked.Decrement(ref _queuedPackets);
            handle();
        });
    }

    public async Task RunAsync()
    {
        Beat();

        await foreach (var work in _work.Reader.ReadAllAsync(stop))
        {
            try
            {
                ReportHealth();
                work();
            }
            catch (Exception exception)
            {
                await Console.Error.WriteLineAsync($"An operation has failed. {exception}");
            }
        }
    }

    // The beat passes through the queue like a timer, so a missing beat shows a pause of the process or a long queue.
    private void Beat()
    {
        _lastBeat = Stopwatch.GetTimestamp();
        PostAfter(config.ProbeRtt, Beat);
    }

    // A member that runs late has not read the answers to its probes, and must not suspect others because of that.
    private void ReportHealth()
    {
        var hasDropped = Interlocked.Exchange(ref _hasDropped, false);

        if (hasDropped || Stopwatch.GetElapsedTime(_lastBeat) > 2 * config.ProbeRtt)
        {
            if (_lateAt is null)
            {
                observeHealth(false);
            }

            _lateAt = Stopwatch.GetTimestamp();
        }
        else if (_lateAt is { } lateAt && Stopwatch.GetElapsedTime(lateAt) > config.ProbePeriod)
        {
            _lateAt = null;
            observeHealth(true);
        }
    }
}
