using System.ComponentModel;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>R20.15: recognizes the temporary faults that come from a lack of file handles or of disk space.</summary>
internal static class Shortage
{
    // ENFILE, EMFILE, ENOSPC and EDQUOT. The last has another number outside Linux.
    private static readonly int[] UnixErrors = [23, 24, 28, OperatingSystem.IsLinux() ? 122 : 69];

    // ERROR_TOO_MANY_OPEN_FILES, ERROR_HANDLE_DISK_FULL and ERROR_DISK_FULL.
    private static readonly int[] WindowsErrors = [4, 39, 112];

    /// <summary>Whether the process has no handle left, or the disk is full.</summary>
    public static bool IsOfHandlesOrDisk(Exception exception) =>
        exception switch
        {
            SocketException socket => socket.SocketErrorCode == SocketError.TooManyOpenSockets,
            Win32Exception native => IsError(native.NativeErrorCode),
            IOException => IsError(exception.HResult & 0xFFFF),
            _ => false,
        };

    private static bool IsError(int code) =>
        (OperatingSystem.IsWindows() ? WindowsErrors : UnixErrors).Contains(code);
}
