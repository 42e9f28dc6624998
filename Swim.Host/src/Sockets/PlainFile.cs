namespace Swim.Host;

/// <summary>Tells a plain file from a device or a pipe, for which .NET has no call.</summary>
internal static class PlainFile
{
    /// <summary>Whether a path that exists leads to a plain file.</summary>
    public static bool Exists(string path) =>
        (OperatingSystem.IsLinux() ? Linux.IsRegular(path) : null) ?? ExistsWithoutStatx(path);

    /// <summary>
    /// Whether a path leads to a plain file on Windows, macOS and older versions of musl. Devices are known by their folder, and a pipe cannot seek. The file
    /// is opened for writing too, because opening a pipe only for reading would wait for a writer.
    /// </summary>
    public static bool ExistsWithoutStatx(string path)
    {
        var target = TextFile.Target(path);

        if (IsAmongDevices(target))
        {
            return false;
        }

        using var file = new FileStream(target, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        return file.CanSeek;
    }

    /// <summary>Whether a full path is where Unix or Windows keeps devices. /dev/shm is a disk in memory.</summary>
    public static bool IsAmongDevices(string path) =>
        path.StartsWith(@"\\.\", StringComparison.Ordinal)
        || (
            path.StartsWith("/dev/", StringComparison.Ordinal)
            && !path.StartsWith("/dev/shm/", StringComparison.Ordinal)
        );
}
