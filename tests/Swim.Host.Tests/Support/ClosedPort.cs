namespace Swim.Host.Tests.Support;

internal static class ClosedPort
{
    /// <summary>
    /// Reserves a UDP port that looks closed. The machine refuses datagrams of others to a connected socket, and no other test can get the port.
    /// </summary>
    public static Socket Reserve()
    {
        var socket = NodeSockets.Listen(new IPEndPoint(IPAddress.Loopback, 0), SocketType.Dgram);
        socket.Connect(socket.LocalEndPoint!);
        return socket;
    }
}
