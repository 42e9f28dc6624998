using System.Net;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>
/// Reads how an attempt to open a TCP connection has ended.
/// <para>
/// R16.10: systems report a firewall's ICMP error "port unreachable" with the same code as the reset of a closed port. Only Linux, from version 5.8 on, also
/// keeps the ICMP error, in the socket's error queue.
/// </para>
/// </summary>
internal static class ConnectResult
{
    /// <summary>Has the system keep the ICMP error that answers a socket's attempt. Call this before the connect.</summary>
    public static void Prepare(Socket socket) => KeepIcmpErrors(socket, keeps: true);

    /// <summary>
    /// Returns the error of a non-blocking socket whose attempt to connect has ended. A firewall's rejection gives <see cref="SocketError.AccessDenied"/>.
    /// <para>
    /// R16.9: a socket that has connected to itself counts as refused. If nothing listens at a port of this machine, the system may choose that same port
    /// as the source, and TCP then connects the socket to itself. The member would read its own request, and take the closed port for a running process.
    /// </para>
    /// </summary>
    public static SocketError Of(Socket socket, IPEndPoint remote)
    {
        var error = (SocketError)socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error)!;

        // The queue is read even without an error, because Linux wakes the thread for the queue just before it sets the socket's error.
        if (OperatingSystem.IsLinux() && Linux.DequeueIcmpError(socket) is var (type, code))
        {
            return IsRejection(socket.AddressFamily, type, code) ? SocketError.AccessDenied
                : error == SocketError.Success ? SocketError.HostUnreachable
                : error;
        }

        // With the option still on, a single ICMP error would end an open connection, which TCP otherwise rides out.
        KeepIcmpErrors(socket, keeps: false);
        var isConnectedToItself = error == SocketError.Success && remote.Equals(socket.LocalEndPoint);
        return isConnectedToItself ? SocketError.ConnectionRefused : error;
    }

    public static DialEnd EndOf(SocketError error) =>
        error switch
        {
            SocketError.Success => DialEnd.Connected,
            SocketError.ConnectionRefused => DialEnd.Refused,
            SocketError.AccessDenied => DialEnd.Rejected,
            SocketError.TimedOut => DialEnd.Ignored,
            _ => DialEnd.Failed,
        };

    /// <summary>Whether an ICMP error is "port unreachable" or a kind of "administratively prohibited" (RFC 1812, RFC 4443).</summary>
    private static bool IsRejection(AddressFamily family, byte type, byte code) =>
        family == AddressFamily.InterNetwork
            ? (type, code) is (3, 3 or 9 or 10 or 13)
            : (type, code) is (1, 1 or 4 or 5 or 6);

    private static void KeepIcmpErrors(Socket socket, bool keeps)
    {
        // IP_RECVERR or IPV6_RECVERR, each at the level of its protocol.
        var (level, name) = socket.AddressFamily == AddressFamily.InterNetwork ? (0, 11) : (41, 25);

        try
        {
            if (OperatingSystem.IsLinux())
            {
                socket.SetRawSocketOption(level, name, BitConverter.GetBytes(keeps ? 1 : 0));
            }
        }
        catch (SocketException)
        {
            // A sandbox may lack the option. A rejection then looks like a reset, as on other systems.
        }
    }
}
