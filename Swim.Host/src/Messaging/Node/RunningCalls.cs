using System.Threading.Channels;
using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>
/// R20.10: limits the number and the bytes of the calls that the handler of one subscription runs at once. The messenger stops counting a call when
/// its caller gives up, but a handler may ignore its token, so this class counts a call until the handler has returned.
/// </summary>
internal sealed class RunningCalls(MessagingOptions options, TimeProvider clock, ILogger logger)
{
    // How long a call may wait for the handler before a warning is logged. A busy handler makes calls wait only briefly, but a handler that answers
    // several calls together can make them wait until they time out.
    private static readonly TimeSpan WarnAfter = TimeSpan.FromSeconds(1);

    // The sizes of the calls that have ended. Only the reader of the subscription dequeues them, so the counts need no lock.
    private readonly Channel<int> _ended = Channel.CreateUnbounded<int>(new() { SingleReader = true });
    private int _count;
    private long _bytes;
    private bool _hasWarned;

    /// <summary>
    /// Waits until a call fits within the limits, and counts it. Later calls stay in the queue meanwhile, and a full queue slows their callers.
    /// </summary>
    public async ValueTask AddAsync(SwimMessage call, CancellationToken stop)
    {
        while (_ended.Reader.TryRead(out var size))
        {
            Uncount(size);
        }

        if (MustWait(call))
        {
            await WaitForRoomAsync(call, stop).ConfigureAwait(false);
        }

        _count++;
        _bytes += call.Size;
    }

    /// <summary>Reports that the handler has finished a call. Any thread may call this method.</summary>
    public void Remove(SwimMessage call) => _ended.Writer.TryWrite(call.Size);

    public async Task WaitForAllAsync(CancellationToken stop)
    {
        while (_count > 0)
        {
            await WaitForOneAsync(stop).ConfigureAwait(false);
        }
    }

    private async Task WaitForRoomAsync(SwimMessage call, CancellationToken stop)
    {
        var (limit, value) =
            _count < options.MaxCallsInFlight
                ? (nameof(options.MaxBytesInHandler), options.MaxBytesInHandler)
                : (nameof(options.MaxCallsInFlight), options.MaxCallsInFlight);
        using var warning = clock.CreateTimer(_ => Warn(), null, WarnAfter, Timeout.InfiniteTimeSpan);

        while (MustWait(call))
        {
            await WaitForOneAsync(stop).ConfigureAwait(false);
        }

        void Warn()
        {
            if (!Interlocked.Exchange(ref _hasWarned, true))
            {
                Log.CallWaitsForHandler(logger, call.Name, limit, value);
            }
        }
    }

    private bool MustWait(SwimMessage call) => _count > 0 && !HasRoomFor(call);

    private bool HasRoomFor(SwimMessage call) =>
        _count < options.MaxCallsInFlight && _bytes + call.Size <= options.MaxBytesInHandler;

    private async ValueTask WaitForOneAsync(CancellationToken stop) =>
        Uncount(await _ended.Reader.ReadAsync(stop).ConfigureAwait(false));

    private void Uncount(int size)
    {
        _count--;
        _bytes -= size;
    }
}
