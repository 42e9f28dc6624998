using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Swim.Host;

/// <summary>What .NET has no call for: the source address of a datagram, the end of a TCP packet, the ICMP error of a socket, and the owner of a file.</summary>
internal static unsafe partial class Linux
{
    /// <summary>The control message IP_PKTINFO or IPV6_PKTINFO with a source address.</summary>
    public static byte[] SourceMessage(IPAddress source)
    {
        byte[] none = [0, 0, 0, 0];
        var (level, type, info) =
            source.AddressFamily == AddressFamily.InterNetwork
                ? (0, 8, (byte[])[.. none, .. source.GetAddressBytes(), .. none])
                : (41, 50, [.. source.GetAddressBytes(), .. none]);

        var length = (nuint)(sizeof(nuint) + (2 * sizeof(int)) + info.Length);
        return [.. MemoryMarshal.AsBytes([length]), .. MemoryMarshal.AsBytes([level, type]), .. info];
    }

    public static bool TrySend(Socket socket, ReadOnlySpan<byte> data, SocketAddress to, byte[] control)
    {
        fixed (
            byte* name = to.Buffer.Span,
                bytes = data,
                extra = control
        )
        {
            var part = stackalloc nint[] { (nint)bytes, data.Length };
            var header = new MessageHeader(
                (nint)name,
                to.Size,
                (nint)part,
                1,
                (nint)extra,
                control.Length,
                0
            );
            return SendMessage(socket.SafeHandle, &header, 0) >= 0;
        }
    }

    /// <summary>Removes the oldest ICMP error from a socket's error queue; null if the queue has none.</summary>
    public static (byte Type, byte Code)? DequeueIcmpError(Socket socket)
    {
        const int ErrorQueue = 0x2000;
        const int DontWait = 0x40;
        const int ControlWords = 32;

        var control = stackalloc nuint[ControlWords];
        var header = new MessageHeader(0, 0, 0, 0, (nint)control, ControlWords * sizeof(nuint), 0);

        if (
            ReceiveMessage(socket.SafeHandle, &header, ErrorQueue | DontWait) < 0
            || header.ControlLength == 0
        )
        {
            return null;
        }

        // struct sock_extended_err follows the length, level and type of the control message. Its origins 2 and 3 are ICMP and ICMPv6.
        var error = (byte*)(control + 1) + (2 * sizeof(int));
        return error[4] is 2 or 3 ? (error[5], error[6]) : null;
    }

    /// <summary>Gives a new file the owner and the group of another. False if that is not permitted, or the other has hard links.</summary>
    public static bool TryCopyOwner(string from, SafeFileHandle to) =>
        StatusOf(from) is { Links: <= 1 } status && ChangeOwner(to, status.Owner, status.Group) == 0;

    public static bool TryCopyGroup(string from, SafeFileHandle to) =>
        StatusOf(from) is { } status && ChangeOwner(to, owner: uint.MaxValue, status.Group) == 0;

    private static (uint Links, uint Owner, uint Group)? StatusOf(string path)
    {
        const int CurrentFolder = -100;
        const uint UpToGroup = 0x1F;

        // struct statx, which is the same on all processors.
        var status = stackalloc uint[64];

        try
        {
            return Status(CurrentFolder, path, 0, UpToGroup, status) == 0
                ? (status[4], status[5], status[6])
                : null;
        }
        catch (EntryPointNotFoundException)
        {
            return null;
        }
    }

    [LibraryImport("libc", EntryPoint = "sendmsg")]
    private static partial nint SendMessage(SafeSocketHandle socket, MessageHeader* header, int flags);

    [LibraryImport("libc", EntryPoint = "recvmsg")]
    private static partial nint ReceiveMessage(SafeSocketHandle socket, MessageHeader* header, int flags);

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Status(int folder, string path, int flags, uint mask, uint* status);

    [LibraryImport("libc", EntryPoint = "fchown")]
    private static partial int ChangeOwner(SafeFileHandle file, uint owner, uint group);

    /// <summary>struct msghdr.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct MessageHeader(
        nint Name,
        int NameLength,
        nint Parts,
        nint PartCount,
        nint Control,
        nint ControlLength,
        int Flags
    );
}
