using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace Swim.Scenarios.Namespaces;

/// <summary>
/// A process like the sidecar of a service mesh. <see cref="Network.InterceptAsync"/> redirects the member's TCP connections to it, in both
/// directions, and it connects to where each was meant to go.
/// </summary>
internal static class Proxy
{
    public const string Command = "proxy";
    public const int Port = 15001;

    /// <summary>The mark of the proxy's own packets, which are not redirected.</summary>
    public const int Mark = 1;

    // The levels and names of the socket options SO_MARK and SO_ORIGINAL_DST of Linux.
    private const int SocketLevel = 1;
    private const int MarkOption = 36;
    private const int IpLevel = 0;
    private const int DestinationOption = 80;

    /// <summary>Prints a line when it listens, and runs until it is killed.</summary>
    public static async Task RunAsync()
    {
        using var listener = new TcpListener(IPAddress.Any, Port);
        listener.Start();
        Console.WriteLine("listening");

        while (true)
        {
            _ = RelayAsync(await listener.AcceptSocketAsync());
        }
    }

    private static async Task RelayAsync(Socket accepted)
    {
        await using var near = new NetworkStream(accepted, ownsSocket: true);
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.SetRawSocketOption(SocketLevel, MarkOption, BitConverter.GetBytes(Mark));
        accepted.NoDelay = true;
        socket.NoDelay = true;

        try
        {
            await socket.ConnectAsync(DestinationOf(accepted));
            await using var far = new NetworkStream(socket);
            await Task.WhenAny(near.CopyToAsync(far), far.CopyToAsync(near));
        }
        catch (SocketException)
        {
            // Like a real sidecar, the proxy has accepted the connection, and now closes it.
        }
    }

    private static IPEndPoint DestinationOf(Socket accepted)
    {
        Span<byte> address = stackalloc byte[16];
        accepted.GetRawSocketOption(IpLevel, DestinationOption, address);
        return new IPEndPoint(
            new IPAddress(address[4..8]),
            BinaryPrimitives.ReadUInt16BigEndian(address[2..])
        );
    }
}
