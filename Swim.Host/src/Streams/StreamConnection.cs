using System.Buffers.Binary;
using System.Net.Sockets;
using System.Threading.Channels;
using Swim.Host.Telemetry;

namespace Swim.Host;

/// <summary>
/// A TCP connection to another member. Both ends send frames, whichever of them connected: four bytes with the length,
/// big-endian, and that many bytes. The first fault closes it, and the members that the frames in its queue were for
/// are reported.
/// </summary>
#pragma warning disable CA1001 // Any thread may cancel the source at any time; it has no timer that would need disposal.
internal sealed class StreamConnection
#pragma warning restore CA1001
{
    private const int FirstBufferSize = 4096;

    // How often the deadlines are checked.
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(1);

    private readonly StreamSettings _settings;
    private readonly StreamInbox _inbox;
    private readonly NodeTelemetry _telemetry;
    private readonly SendQueue _queue;
    private readonly StreamDeadlines _deadlines;
    private readonly CancellationTokenSource _closing = new();
    private readonly byte[] _prefix = new byte[SendQueue.PrefixSize];
    private bool _hasReceived;

    public StreamConnection(
        StreamSettings settings,
        StreamInbox inbox,
        NodeTelemetry telemetry,
        QueuedBytes queuedBytes,
        bool isIncoming
    )
    {
        _settings = settings;
        _inbox = inbox;
        _telemetry = telemetry;
        _queue = new SendQueue(settings, queuedBytes);
        _deadlines = new StreamDeadlines(
            settings,
            isIncoming ? settings.IncomingIdleTimeout : settings.OutgoingIdleTimeout
        );
        IsIncoming = isIncoming;
    }

    /// <summary>Whether the other member opened it.</summary>
    public bool IsIncoming { get; }

    /// <summary>The member that is unreachable if it cannot be opened; none if only Announces wait for it.</summary>
    public NodeIdentity? Expected { get; set; }

    /// <summary>Cancelled when the connection closes.</summary>
    public CancellationToken Closing => _closing.Token;

    /// <summary>Copies a frame into the queue, also before the connection is established.</summary>
    public SendResult Send(NodeIdentity destination, ReadOnlySpan<byte> data) =>
        _queue.Add(destination, data);

    /// <summary>Closes the connection; the task that runs it ends soon after.</summary>
    public void Close()
    {
        _queue.Close();
        _closing.Cancel();
    }

    /// <summary>Sends and receives frames until the connection closes.</summary>
    public async Task RunAsync(Socket socket)
    {
        using var timer = _settings.Clock.CreateTimer(_ => CheckDeadlines(), null, CheckPeriod, CheckPeriod);
        await Task.WhenAll(ReadAsync(socket), WriteAsync(socket)).ConfigureAwait(false);
    }

    /// <summary>Reports the frames that were not written. Nothing may run the connection any more.</summary>
    public void ReportUnsent()
    {
        _queue.Close();
        var reported = new HashSet<NodeIdentity>();

        while (_queue.TryRemove(out var destination))
        {
            if (reported.Add(destination))
            {
                _inbox.AddFailure(destination);
            }
        }
    }

    private async Task WriteAsync(Socket socket)
    {
        try
        {
            // Frames are written whole, so there is nothing to wait for.
            socket.NoDelay = true;

            while (true)
            {
                var frame = await _queue.FirstAsync(Closing).ConfigureAwait(false);
                _deadlines.WriteBegan();

                for (var rest = frame.Bytes; !rest.IsEmpty; )
                {
                    var count = await socket.SendAsync(rest, Closing).ConfigureAwait(false);
                    _telemetry.StreamBytes(count, isSent: true);
                    rest = rest[count..];
                }

                _deadlines.WriteEnded();
                _queue.TryRemove(out _);
            }
        }
        catch (Exception exception) when (IsEnd(exception))
        {
            // The frame is still in the queue, and will be reported.
        }
        finally
        {
            Close();
        }
    }

    private async Task ReadAsync(Socket socket)
    {
        try
        {
            while (true)
            {
                var length = await ReadLengthAsync(socket).ConfigureAwait(false);

                if (length is < 1 or > StreamSettings.MaxFrameSize)
                {
                    _telemetry.StreamRefused(StreamRefusal.FrameSize);
                    return;
                }

                var buffer = await ReadFrameAsync(socket, length).ConfigureAwait(false);
                _hasReceived = true;
                _deadlines.FrameArrived();
                var frame = new StreamFrame(buffer, length, this, _settings.Buffers);
                await _inbox.AddAsync(frame, Closing).ConfigureAwait(false);
                _deadlines.FrameDelivered();
            }
        }
        catch (Exception exception) when (IsEnd(exception))
        {
            // The other member closed the connection, or this one did.
        }
        finally
        {
            Close();
        }
    }

    private async ValueTask<int> ReadLengthAsync(Socket socket)
    {
        await ReceiveAsync(socket, _prefix.AsMemory(0, 1)).ConfigureAwait(false);
        _deadlines.FrameBegan();

        for (var filled = 1; filled < _prefix.Length; )
        {
            filled += await ReceiveAsync(socket, _prefix.AsMemory(filled)).ConfigureAwait(false);
        }

        return BinaryPrimitives.ReadInt32BigEndian(_prefix);
    }

    /// <summary>Reads that many bytes. The buffer grows with those that arrived, whatever the length says.</summary>
    private async ValueTask<byte[]> ReadFrameAsync(Socket socket, int length)
    {
        var buffer = _settings.Buffers.Rent(Math.Min(length, FirstBufferSize));

        try
        {
            for (var filled = 0; filled < length; )
            {
                if (filled == buffer.Length)
                {
                    buffer = Grow(buffer, Math.Min(length, 2 * filled));
                }

                var free = Math.Min(buffer.Length, length) - filled;
                filled += await ReceiveAsync(socket, buffer.AsMemory(filled, free)).ConfigureAwait(false);
            }

            return buffer;
        }
        catch
        {
            _settings.Buffers.Return(buffer);
            throw;
        }
    }

    private byte[] Grow(byte[] buffer, int size)
    {
        var larger = _settings.Buffers.Rent(size);
        buffer.CopyTo(larger, 0);
        _settings.Buffers.Return(buffer);
        return larger;
    }

    /// <exception cref="EndOfStreamException">The other member closed the connection.</exception>
    private async ValueTask<int> ReceiveAsync(Socket socket, Memory<byte> buffer)
    {
        var count = await socket.ReceiveAsync(buffer, Closing).ConfigureAwait(false);
        _telemetry.StreamBytes(count, isSent: false);
        return count > 0 ? count : throw new EndOfStreamException();
    }

    private void CheckDeadlines()
    {
        switch (_deadlines.Exceeded())
        {
            case StreamDeadline.Frame:
                Refuse(StreamRefusal.SlowFrame);
                break;
            case StreamDeadline.Write:
                Refuse(StreamRefusal.SlowReader);
                break;
            // A frame that was just queued keeps the connection open.
            case StreamDeadline.Idle when _queue.TryCloseEmpty():
                if (IsIncoming && !Volatile.Read(ref _hasReceived))
                {
                    _telemetry.StreamRefused(StreamRefusal.Silent);
                }
                Close();
                break;
        }
    }

    private void Refuse(StreamRefusal reason)
    {
        if (!Closing.IsCancellationRequested)
        {
            _telemetry.StreamRefused(reason);
            Close();
        }
    }

    private static bool IsEnd(Exception exception) =>
        exception
            is EndOfStreamException
                or SocketException
                or OperationCanceledException
                or ObjectDisposedException
                or ChannelClosedException;
}
