using System.Text;

namespace Swim.Host;

/// <summary>The small files of a node.</summary>
internal static class TextFile
{
    /// <exception cref="FormatException">The file is too long to be one of that kind.</exception>
    public static string[] ReadLines(string path, string kind, int maxBytes) =>
        new FileInfo(path).Length <= maxBytes
            ? File.ReadAllLines(path)
            : throw new FormatException(
                $"A file of {kind} can have at most {maxBytes} bytes, but {path} has more."
            );

    /// <summary>Replaces a file, so that it is never there in part: writes another one beside it, flushes that, and renames it.</summary>
    public static void Replace(string path, IEnumerable<string> lines, bool isSecret = false)
    {
        // Members on one machine may share a file of keys.
        var beside = isSecret ? $"{path}.{Guid.NewGuid():n}" : $"{path}.new";
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };

        if (isSecret && !OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        try
        {
            using (var file = new FileStream(beside, options))
            {
                file.Write(Encoding.UTF8.GetBytes(string.Join(Environment.NewLine, lines.Append(""))));
                file.Flush(flushToDisk: true);
            }

            File.Move(beside, path, overwrite: true);
        }
        catch when (File.Exists(beside))
        {
            // The disk is full, or the file is mounted by itself and cannot be replaced.
            File.Delete(beside);
            throw;
        }
    }
}
