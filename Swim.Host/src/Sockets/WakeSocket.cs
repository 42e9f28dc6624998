using System.Net;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>Makes a socket that sends to itself, by which one thread ends the wait of another for its sockets.</summary>
internal static class WakeSocket
{
    /// <exception cref="SwimStartException">The process has no handle left. The port of the listener is free again.</exception>
    public static (Socket Listener, Socket Wake) OpenBeside(Socket listener)
    {
        try
        {
            return (listener, Open());
        }
        catch (SocketException exception)
        {
            listener.Dispose();
            throw new SwimStartException($"Cannot open a socket: {exception.Message}", exception);
        }
    }

    /// <summary>Returns null if the process has no handle left.</summary>
    public static Socket? TryOpen()
    {
        try
        {
            return Open();
        }
        catch (SocketException)
        {
            return null;
        }
    }

    private static Socket Open()
    {
        var loopback = new IPEndPoint(IPAddress.Loopback, 0);

        try
        {
            // Such a name is no file, and needs neither a loopback interface nor a firewall that lets UDP through.
            var name = $"\0swim-{Guid.NewGuid()}";
            return Open(OperatingSystem.IsLinux() ? new UnixDomainSocketEndPoint(name) : loopback);
        }
        catch (SocketException)
        {
            return Open(loopback);
        }
    }

    private static Socket Open(EndPoint endPoint)
    {
        var socket = new Socket(endPoint.AddressFamily, SocketType.Dgram, ProtocolType.Unspecified);
        socket.Bind(endPoint);
        socket.Connect(socket.LocalEndPoint!);
        socket.Blocking = false;
        return socket;
    }
}
