using System.Net.Sockets;

namespace Swim.Host;

/// <summary>
/// R16.11: keeps the packets of a TCP connection short. Only Linux lets a program decide that. Other systems get short writes, and shorten
/// their packets by themselves when long ones are lost.
/// </summary>
internal static class NarrowSockets
{
    // TCP_MAXSEG, at the level of TCP.
    private const int Level = 6;
    private const int MaxSegment = 2;

    // The options of TCP take a part of each segment.
    private const int SegmentBytes = StreamConnection.NarrowBytes + 40;

    /// <summary>Limits the segment size of a socket. Call this before the connect, which tells the other end the limit too.</summary>
    public static void Narrow(Socket socket)
    {
        try
        {
            if (OperatingSystem.IsLinux())
            {
                socket.SetRawSocketOption(Level, MaxSegment, BitConverter.GetBytes(SegmentBytes));
            }
        }
        catch (SocketException)
        {
            // A sandbox may lack the option. The short writes remain.
        }
    }

    /// <summary>Whether the other end of an accepted connection has asked for short packets.</summary>
    public static bool IsNarrow(Socket socket)
    {
        Span<byte> value = stackalloc byte[sizeof(int)];

        try
        {
            return OperatingSystem.IsLinux()
                && socket.GetRawSocketOption(Level, MaxSegment, value) == value.Length
                && BitConverter.ToInt32(value) <= SegmentBytes;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    /// <summary>Sends the first bytes as one packet. Virtual interfaces would otherwise join segments to long packets again.</summary>
    public static int SendPacket(Socket socket, ReadOnlySpan<byte> bytes, out SocketError error)
    {
        var packet = bytes[..Math.Min(bytes.Length, StreamConnection.NarrowBytes)];

        if (OperatingSystem.IsLinux() && Linux.SendRecord(socket, packet) is > 0 and var count)
        {
            error = SocketError.Success;
            return count;
        }

        // After a failure of the native send, this call reports the reason.
        return socket.Send(packet, SocketFlags.None, out error);
    }
}
