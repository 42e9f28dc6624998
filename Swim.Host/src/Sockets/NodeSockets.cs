using System.Net;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>Binds the sockets of a node: UDP and TCP have the same port number.</summary>
internal static class NodeSockets
{
    // The system chooses the first ports, because an administrator may have set the range that it takes them from.
    private const int AttemptsBySystem = 3;
    private const int MaxAttempts = 32;

    // The start of the range that IANA leaves to dynamic use.
    private const int FirstDynamicPort = 49152;

    // Connections that the system holds until they are accepted.
    private const int Backlog = 128;

    /// <exception cref="SwimStartException">A socket cannot be bound; the message says what to change.</exception>
    public static (UdpTransport Packets, StreamTransport? Streams) Bind(
        SwimNodeOptions options,
        NodeTelemetry telemetry,
        Func<IPEndPoint, StreamTransport> bindStreams
    )
    {
        var wanted = options.BindEndPoint;

        // The others would look for the member at a port that it advertises, and find the process that has taken it.
        var mayTakeAnother = options.IsPortOptional && options.AdvertiseEndPoint is not { Port: not 0 };

        try
        {
            return wanted.Port == 0 ? BindFreePort(BindBoth, Random.Shared) : BindBoth(wanted.Port);
        }
        catch (SwimStartException error) when (mayTakeAnother && IsPortTaken(error))
        {
            return BindFreePort(BindBoth, Random.Shared);
        }

        (UdpTransport, StreamTransport?) BindBoth(int port)
        {
            var endPoint = new IPEndPoint(wanted.Address, port);
            var packets = new UdpTransport(options with { BindEndPoint = endPoint }, telemetry);

            try
            {
                var hasStreams = options.Streams && options.WireProtocol?.IsFoca != true;
                return (packets, hasStreams ? bindStreams(packets.LocalEndPoint) : null);
            }
            catch
            {
                packets.Dispose();
                throw;
            }
        }
    }

    /// <summary>
    /// Finds a port that is free for both protocols. A port that the system gives for UDP may be taken for TCP, and asking again is
    /// not always enough: Windows hands ports out in order, and Hyper-V reserves blocks of 100 for one protocol alone. So the later
    /// attempts draw the port at random.
    /// </summary>
    /// <exception cref="SwimStartException">All attempts failed. It is the error of the first.</exception>
    public static T BindFreePort<T>(Func<int, T> bind, Random random)
    {
        SwimStartException? first = null;

        for (var attempt = 1; attempt <= MaxAttempts; attempt++)
        {
            var port =
                attempt <= AttemptsBySystem ? 0 : random.Next(FirstDynamicPort, IPEndPoint.MaxPort + 1);

            try
            {
                return bind(port);
            }
            catch (SwimStartException exception)
            {
                first ??= exception;
            }
        }

        throw first!;
    }

    // Windows denies access to a port that another process holds exclusively.
    private static bool IsPortTaken(SwimStartException error) =>
        error.InnerException
            is SocketException
            {
                SocketErrorCode: SocketError.AddressAlreadyInUse or SocketError.AccessDenied
            };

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

            // Otherwise Windows lets one member bind all addresses and another a single one, with the same port. TCP goes without
            // the option, because it would keep a restarted member from its port while old connections linger.
            if (!isTcp && OperatingSystem.IsWindows())
            {
                socket.ExclusiveAddressUse = true;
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
                $"Cannot listen at {endPoint}{Explain(exception, isTcp, OperatingSystem.IsWindows())}",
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

    /// <summary>
    /// Says why a bind failed and what to change. Windows has no privileged ports: it denies access to a port that it has reserved,
    /// or that another socket holds exclusively.
    /// </summary>
    public static string Explain(SocketException exception, bool isTcp, bool isWindows) =>
        exception.SocketErrorCode switch
        {
            SocketError.AccessDenied when isWindows && isTcp =>
                " over TCP: the port is taken, or reserved by Windows. Choose another BindEndPoint, or turn Streams off. "
                    + "`netsh interface ipv4 show excludedportrange tcp` lists the reserved ports.",
            SocketError.AccessDenied when isWindows =>
                ": the port is taken, or reserved by Windows. Stop what uses it, or bind to another one. "
                    + "`netsh interface ipv4 show excludedportrange udp` lists the reserved ports.",
            SocketError.AddressAlreadyInUse when isTcp =>
                " over TCP: the port is taken. Stop what uses it, choose another BindEndPoint, or turn Streams off.",
            SocketError.AccessDenied when isTcp =>
                " over TCP: it is not permitted. Permit it, choose another BindEndPoint, or turn Streams off.",
            SocketError.AddressNotAvailable => ": this machine has no such address. Bind to one of its own.",
            _ when isTcp => $" over TCP: {exception.Message}. Turn Streams off to start without.",
            SocketError.AddressAlreadyInUse =>
                ": the port is taken. Stop what uses it, or bind to another one.",
            SocketError.AccessDenied => ": it is not permitted. Bind to a port from 1024 up.",
            _ => $": {exception.Message}",
        };
}
