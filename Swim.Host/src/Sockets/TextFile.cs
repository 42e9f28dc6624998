using System.Text;

namespace Swim.Host;

/// <summary>The small files of a node.</summary>
internal static class TextFile
{
    public static bool IsFault(Exception exception) =>
        exception is IOException or UnauthorizedAccessException;

    /// <summary>All lines, without the blanks around them. The file is UTF-8, unless it begins with another byte order mark.</summary>
    /// <exception cref="FormatException">The file is too long to be one of that kind, or is no text.</exception>
    public static string[] ReadLines(string path, string kind, int maxBytes)
    {
        using var file = new FileStream(
            path,
            FileMode.Open,
            FileAccess.Read,
            FileShare.ReadWrite | FileShare.Delete
        );
        var bytes = new byte[
            (file is { CanSeek: true, Length: > 0 } ? Math.Min(file.Length + 4096, maxBytes) : maxBytes) + 1
        ];
        var length = file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);

        if (length > maxBytes)
        {
            throw new FormatException(
                $"A file of {kind} can have at most {maxBytes} bytes, but {path} has more."
            );
        }

        using var reader = new StreamReader(new MemoryStream(bytes, 0, length));
        var text = reader.ReadToEnd();
        return text.Contains('\0')
            ? throw new FormatException(
                $"{path} contains NUL characters, like UTF-16 without a byte order mark. Save the file of {kind} as UTF-8."
            )
            : text.ReplaceLineEndings("\n").Split('\n', StringSplitOptions.TrimEntries);
    }

    /// <summary>The file that a path leads to, through all links.</summary>
    public static string Target(string path, int linksLeft = 40)
    {
        // Folders first: a relative link counts from where its folder really is.
        if (
            Path.GetDirectoryName(path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)))
                is not { } folder
            || linksLeft == 0
        )
        {
            return path;
        }

        folder = Target(folder, linksLeft);
        path = Path.Combine(folder, Path.GetFileName(path));
        return new FileInfo(path).LinkTarget is { } link
            ? Target(Path.Combine(folder, link), linksLeft - 1)
            : path;
    }

    /// <summary>Whether <see cref="Replace"/> is permitted.</summary>
    public static bool CanReplace(string path)
    {
        return CanOpen(Target(path), FileMode.Open, FileOptions.None)
            ?? CanOpen(DraftOf(Target(path)), FileMode.CreateNew, FileOptions.DeleteOnClose)
            ?? false;

        // Null if only a permission is missing. A file that is mounted read-only cannot be renamed either.
        static bool? CanOpen(string file, FileMode mode, FileOptions options)
        {
            try
            {
                File.OpenHandle(file, mode, FileAccess.Write, FileShare.ReadWrite, options).Dispose();
                return true;
            }
            catch (Exception exception) when (IsFault(exception))
            {
                return exception is IOException ? false : null;
            }
        }
    }

    /// <summary>
    /// Replaces the content of a file, which keeps its owner, mode and links. Only its owner can read a new file. A draft is flushed and renamed, so that the file is never
    /// there in part. Where a draft cannot take its place, as that of a file that is mounted by itself, it is overwritten.
    /// </summary>
    public static void Replace(string path, IEnumerable<string> lines)
    {
        path = Target(path);
        var draft = DraftOf(path);
        var content = Encoding.UTF8.GetBytes(string.Join(Environment.NewLine, lines.Append("")));

        try
        {
            if (WriteDraft(draft, path, content) || !TryOverwrite(path, content))
            {
                Rename(draft, path);
            }
        }
        catch (Exception exception) when (IsFault(exception))
        {
            if (!TryOverwrite(path, content))
            {
                var message = exception.Message.Replace(draft, path, StringComparison.Ordinal);
                throw exception is IOException
                    ? new IOException(message, exception)
                    : new UnauthorizedAccessException(message, exception);
            }
        }
        finally
        {
            if (File.Exists(draft))
            {
                File.Delete(draft);
            }
        }
    }

    /// <summary>Keeps the content of a file under another name. On a full disk the file is renamed, which needs no room.</summary>
    public static void Keep(string path, string copy)
    {
        try
        {
            File.Copy(path, copy, overwrite: true);
        }
        catch (IOException)
        {
            File.Move(Target(path), copy, overwrite: true);
        }
    }

    // Members on one machine may share a file.
    private static string DraftOf(string path) => $"{path}.{Guid.NewGuid():n}";

    /// <summary>False if the draft cannot have the owner or the links of the file.</summary>
    private static bool WriteDraft(string draft, string path, byte[] content)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };

        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        using var file = new FileStream(draft, options);
        var isAlike =
            !OperatingSystem.IsLinux() || !File.Exists(path) || Linux.TryCopyOwner(path, file.SafeFileHandle);

        // Not for another group, which may have more members.
        if (
            (isAlike || Linux.TryCopyGroup(path, file.SafeFileHandle))
            && !OperatingSystem.IsWindows()
            && File.Exists(path)
        )
        {
            File.SetUnixFileMode(file.SafeFileHandle, File.GetUnixFileMode(path));
        }

        file.Write(content);
        file.Flush(flushToDisk: true);
        return isAlike;
    }

    private static void Rename(string draft, string path)
    {
        // On Windows only this keeps who may read it.
        if (OperatingSystem.IsWindows() && File.Exists(path))
        {
            File.Replace(draft, path, null);
        }
        else
        {
            File.Move(draft, path, overwrite: true);
        }
    }

    /// <summary>The file grows by empty lines first, so that a full disk or a crash cuts no line.</summary>
    private static bool TryOverwrite(string path, byte[] content)
    {
        try
        {
            using var file = File.OpenHandle(
                path,
                FileMode.Open,
                FileAccess.Write,
                FileShare.ReadWrite,
                FileOptions.WriteThrough
            );
            var length = (int)RandomAccess.GetLength(file);
            RandomAccess.Write(file, EmptyLines(content.Length - length), length);
            RandomAccess.Write(file, (byte[])[.. content, .. EmptyLines(length - content.Length)], 0);
            RandomAccess.SetLength(file, content.Length);
            return true;
        }
        catch (Exception exception) when (IsFault(exception))
        {
            return false;
        }

        static byte[] EmptyLines(int count) => [.. Enumerable.Repeat((byte)'\n', Math.Max(0, count))];
    }
}
