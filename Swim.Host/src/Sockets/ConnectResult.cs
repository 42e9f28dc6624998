using System.Net;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>Reads how an attempt to open a TCP connection has ended.</summary>
internal static class ConnectResult
{
    /// <summary>
    /// Returns the error of a non-blocking socket whose attempt to connect has ended.
    /// <para>
    /// R16.9: a socket that has connected to itself counts as refused. If nothing listens at a port of this machine, the system may choose that same port
    /// as the source, and TCP then connects the socket to itself. The member would read its own request, and take the closed port for a running process.
    /// </para>
    /// </summary>
    public static SocketError Of(Socket socket, IPEndPoint remote)
    {
        var error = (SocketError)socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error)!;
        var isConnectedToItself = error == SocketError.Success && remote.Equals(socket.LocalEndPoint);
        return isConnectedToItself ? SocketError.ConnectionRefused : error;
    }
}
