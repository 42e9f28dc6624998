namespace Swim.Host.Tests.Support;

internal static class ClosedPort
{
    /// <summary>The machine refuses datagrams of others to a connected socket, and no member of another test can get its port.</summary>
    public static Socket Reserve()
    {
        var socket = NodeSockets.Listen(new IPEndPoint(IPAddress.Loopback, 0), SocketType.Dgram);
        socket.Connect(socket.LocalEndPoint!);
        return socket;
    }
}
