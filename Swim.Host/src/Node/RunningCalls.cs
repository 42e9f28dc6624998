using System.Threading.Channels;

namespace Swim.Host;

/// <summary>
/// R20.10: bounds the number and the bytes of the calls that the handler of one subscription has at once. The messenger stops counting a call
/// when its caller gives up, but a handler may ignore its token, so this counts until the handler has returned.
/// </summary>
internal sealed class RunningCalls(MessagingOptions options)
{
    // The sizes of the calls that have ended. Only the reader of the subscription takes them, so the counts need no lock.
    private readonly Channel<int> _ended = Channel.CreateUnbounded<int>();
    private int _count;
    private long _bytes;

    /// <summary>Waits until a call fits. The next ones stay in the queue meanwhile, which slows their callers when it is full.</summary>
    public async ValueTask AddAsync(SwimMessage call, CancellationToken stop)
    {
        while (_ended.Reader.TryPeek(out _) || (_count > 0 && !HasRoomFor(call)))
        {
            await WaitForOneAsync(stop).ConfigureAwait(false);
        }

        _count++;
        _bytes += call.Size;
    }

    /// <summary>Any thread may call it.</summary>
    public void Remove(SwimMessage call) => _ended.Writer.TryWrite(call.Size);

    public async Task WaitForAllAsync(CancellationToken stop)
    {
        while (_count > 0)
        {
            await WaitForOneAsync(stop).ConfigureAwait(false);
        }
    }

    private bool HasRoomFor(SwimMessage call) =>
        _count < options.MaxCallsInFlight && _bytes + call.Size <= options.MaxBytesInHandler;

    private async ValueTask WaitForOneAsync(CancellationToken stop)
    {
        var size = await _ended.Reader.ReadAsync(stop).ConfigureAwait(false);
        _count--;
        _bytes -= size;
    }
}
