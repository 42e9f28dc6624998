using System.Net;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>
/// Moves bytes between a <see cref="ChannelConnection"/> and its socket, on the thread pool. A write begins as soon as there is a record,
/// so batches form only while the previous write is under way. Any fault closes the connection.
/// </summary>
internal sealed class ChannelSocket(MessengerDriver driver) : IChannelSocket, IThreadPoolWorkItem
{
    // The driver's lock guards the setting of these.
    private ChannelConnection _connection = null!;
    private Socket? _socket;
    private bool _isClosed;

    /// <summary>Called under the driver's lock.</summary>
    public void Connect(ChannelConnection connection, IPEndPoint remote, StreamTransport streams)
    {
        _connection = connection;
        ThreadPool.UnsafeQueueUserWorkItem(
            self => _ = self.ConnectAsync(remote, streams),
            this,
            preferLocal: false
        );
    }

    /// <summary>Called under the driver's lock.</summary>
    public void Accept(Messenger messenger, Socket socket, byte[] firstFrame)
    {
        _socket = socket;
        _connection = messenger.Accept(this, firstFrame);

        if (!_isClosed)
        {
            ThreadPool.UnsafeQueueUserWorkItem(self => _ = self.ReadAsync(), this, preferLocal: false);
        }
    }

    // A thread runs the newest item of its own queue first, and would write each reply alone. The shared queue lets the handlers and
    // callers that are ready add their records before the write.
    public void Flush() => ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);

    public void Close()
    {
        _isClosed = true;

        try
        {
            // Otherwise .NET resets a connection with a pending read, which can discard the bytes that were written last.
            if (_socket is { Connected: true })
            {
                _socket.Shutdown(SocketShutdown.Both);
            }
        }
        catch (SocketException)
        {
            // The other end has reset it already.
        }

        _socket?.Dispose();
    }

    /// <param name="fault">The error of the socket; null at the end of its stream.</param>
    public static SocketEnd EndOf(Exception? fault) =>
        fault switch
        {
            null => SocketEnd.Closed,
            SocketException { SocketErrorCode: SocketError.ConnectionRefused } => SocketEnd.Refused,
            SocketException
            {
                SocketErrorCode: SocketError.ConnectionReset
                    or SocketError.ConnectionAborted
                    or SocketError.Shutdown
            } => SocketEnd.Reset,
            _ => SocketEnd.Failed,
        };

    void IThreadPoolWorkItem.Execute() => _ = WriteAsync();

    private static bool IsFault(Exception exception) =>
        exception is SocketException or ObjectDisposedException;

    private async Task ConnectAsync(IPEndPoint remote, StreamTransport streams)
    {
        try
        {
            var socket = new Socket(remote.AddressFamily, SocketType.Stream, ProtocolType.Tcp);

            using (driver.Enter())
            {
                _socket = socket;

                // The next call then throws, as it does when the connection is closed later.
                if (_isClosed || streams.IsCutOff)
                {
                    socket.Dispose();
                }
            }

            socket.NoDelay = true;

            if (streams.SourceFor(remote) is var source && !SwimNodeOptions.IsAny(source))
            {
                socket.Bind(new IPEndPoint(source, 0));
            }

            await socket.ConnectAsync(remote).ConfigureAwait(false);

            using (var turn = driver.Enter())
            {
                turn.Messenger.Connected(_connection);
            }
        }
        catch (Exception exception) when (IsFault(exception))
        {
            Fail(exception);
            return;
        }

        await ReadAsync().ConfigureAwait(false);
    }

    private async Task ReadAsync()
    {
        Exception? fault = null;

        try
        {
            // Only this loop touches the room, so it needs no lock.
            while (
                await _socket!.ReceiveAsync(_connection.Frames.Room).ConfigureAwait(false)
                    is > 0
                        and var count
            )
            {
                using var turn = driver.Enter();
                turn.Messenger.Received(_connection, count);

                if (_isClosed)
                {
                    return;
                }
            }

            // The system reports a reset once. If a write has got that report, the read sees only the end of the stream. An empty write
            // fails in that case, and succeeds after an orderly close.
            await _socket.SendAsync(ReadOnlyMemory<byte>.Empty).ConfigureAwait(false);
        }
        catch (Exception exception) when (IsFault(exception))
        {
            fault = exception;
        }
        finally
        {
            Fail(fault);
        }
    }

    private async Task WriteAsync()
    {
        try
        {
            for (var bytes = TakeOutput(); !bytes.IsEmpty; bytes = bytes.IsEmpty ? TakeOutput() : bytes)
            {
                var count = await _socket!.SendAsync(bytes).ConfigureAwait(false);
                bytes = bytes[count..];
            }
        }
        catch (Exception exception) when (IsFault(exception))
        {
            // The reading loop meets the same fault, after it has read what the other end sent before, such as its farewell.
        }
    }

    private ReadOnlyMemory<byte> TakeOutput()
    {
        using var turn = driver.Enter();
        return turn.Messenger.TakeOutput(_connection);
    }

    private void Fail(Exception? exception)
    {
        using var turn = driver.Enter();
        turn.Messenger.Disconnected(_connection, EndOf(exception));
    }
}
