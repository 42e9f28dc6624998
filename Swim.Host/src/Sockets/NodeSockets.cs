using System.Net;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>Binds the sockets of a node: UDP and TCP have the same port number.</summary>
internal static class NodeSockets
{
    // A free port of UDP may be taken for TCP. The next one is another, at random.
    private const int MaxAttempts = 10;

    // Connections that the system holds until they are accepted.
    private const int Backlog = 128;

    /// <exception cref="SwimStartException">A socket cannot be bound; the message says what to change.</exception>
    public static (UdpTransport Packets, StreamTransport? Streams) Bind(
        SwimNodeOptions options,
        NodeTelemetry telemetry,
        Func<IPEndPoint, StreamTransport> bindStreams
    )
    {
        for (var attempt = 1; ; attempt++)
        {
            var packets = new UdpTransport(options, telemetry);

            try
            {
                var hasStreams = options.Streams && options.WireProtocol?.IsFoca != true;
                return (packets, hasStreams ? bindStreams(packets.LocalEndPoint) : null);
            }
            catch (SwimStartException) when (options.BindEndPoint.Port == 0 && attempt < MaxAttempts)
            {
                packets.Dispose();
            }
            catch
            {
                packets.Dispose();
                throw;
            }
        }
    }

    public static Socket Listen(IPEndPoint endPoint, SocketType type)
    {
        var isTcp = type == SocketType.Stream;
        Socket? socket = null;

        try
        {
            socket = new Socket(endPoint.AddressFamily, type, isTcp ? ProtocolType.Tcp : ProtocolType.Udp);

            if (endPoint.Address.Equals(IPAddress.IPv6Any))
            {
                socket.DualMode = true;
            }

            socket.Bind(endPoint);

            if (isTcp)
            {
                socket.Listen(Backlog);
                socket.Blocking = false;
            }
            else if (OperatingSystem.IsWindows())
            {
                IgnoreResets(socket);
            }

            return socket;
        }
        catch (SocketException exception)
        {
            socket?.Dispose();
            throw new SwimStartException(
                $"Cannot listen at {endPoint}{Explain(exception, isTcp)}",
                exception
            );
        }
    }

    /// <summary>Without it a datagram that does not arrive makes the next receive fail (SIO_UDP_CONNRESET, SIO_UDP_NETRESET).</summary>
    private static void IgnoreResets(Socket socket)
    {
        try
        {
            socket.IOControl(unchecked((int)0x9800000C), new byte[sizeof(int)], null);
            socket.IOControl(unchecked((int)0x9800000F), new byte[sizeof(int)], null);
        }
        catch (SocketException)
        {
            // Wine has neither. The receiver counts such failures, and continues.
        }
    }

    private static string Explain(SocketException exception, bool isTcp) =>
        exception.SocketErrorCode switch
        {
            SocketError.AddressAlreadyInUse when isTcp =>
                " over TCP: the port is taken. Stop what uses it, choose another BindEndPoint, or turn Streams off.",
            SocketError.AccessDenied when isTcp =>
                " over TCP: it is not permitted. Permit it, choose another BindEndPoint, or turn Streams off.",
            _ when isTcp => $" over TCP: {exception.Message}. Turn Streams off to start without.",
            SocketError.AddressAlreadyInUse =>
                ": the port is taken. Stop what uses it, or bind to another one.",
            SocketError.AddressNotAvailable => ": this machine has no such address. Bind to one of its own.",
            SocketError.AccessDenied => ": it is not permitted. Bind to a port from 1024 up.",
            _ => $": {exception.Message}",
        };
}
