using System.Globalization;

namespace Swim.Host;

/// <summary>
/// A key provider that stores the encryption keys in a file, one per line, as <c>swim keygen</c> prints them.
/// </summary>
/// <remarks>
/// Empty lines and comments after <c>#</c> are ignored. The provider watches the file, and rewrites it when
/// the cluster's keys change. Only the file's owner should be able to read it.
/// </remarks>
public sealed class FileKeyProvider : ISwimKeyProvider, IKeyHistory, IDisposable
{
    private const int MaxBytes = 65_536;
    private const string RetiredMark = "# retired:";

    private readonly string _path;
    private readonly WatchedFile _watched;
    private uint[] _former = [];
    private uint[] _reinstated = [];

    /// <summary>Creates a key provider for a file, and starts watching the file.</summary>
    /// <param name="path">The path of the file, which must exist.</param>
    /// <exception cref="ArgumentException">The folder of the file does not exist.</exception>
    public FileKeyProvider(string path)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        _path = Path.GetFullPath(path);
        Bounds.Require(
            Directory.Exists(Path.GetDirectoryName(_path)),
            nameof(path),
            $"must be a file in a folder that exists, but is {_path}"
        );
        _watched = new WatchedFile(_path, NotifyChanged);
    }

    /// <inheritdoc/>
    public event EventHandler? KeysChanged;

    /// <inheritdoc/>
    public bool CanSaveKeys => TextFile.CanReplace(_path);

    IReadOnlyList<uint> IKeyHistory.Former => _former;

    IReadOnlyList<uint> IKeyHistory.Reinstated => _reinstated;

    /// <summary>Reads the encryption keys from the file.</summary>
    /// <exception cref="IOException">The file does not exist, or cannot be read.</exception>
    /// <exception cref="FormatException">
    /// A line is not a valid key, or the file has no key. The message names the line, but never its content.
    /// </exception>
    public IReadOnlyList<SwimKey> GetKeys()
    {
        var lines = TextFile.ReadLines(_path, "keys", MaxBytes);
        var (keys, reinstated) = (new List<SwimKey>(), new List<uint>());

        for (var number = 1; number <= lines.Length; number++)
        {
            var line = lines[number - 1];
            var text = line.Split('#')[0].TrimEnd();

            if (line.StartsWith(RetiredMark, StringComparison.Ordinal))
            {
                Remember(line.Split(' ').Select(IdOf).Where(id => id != 0));
            }
            else if (text.Length > 0)
            {
                keys.Add(Parse(text, number));
                reinstated.AddRange(IsReinstated(line, keys[^1]) ? [keys[^1].Number] : []);
            }
        }

        // A key that stands there twice is one key.
        (keys, _reinstated) = ([.. keys.Distinct()], [.. reinstated]);
        Remember(keys.Select(key => key.Number));

        return keys.Count is > 0 and <= Bounds.MaxKeysRead
            ? keys
            : throw new FormatException(
                $"{_path} must have from 1 to {Bounds.MaxKeysRead} keys, and not {keys.Count}. 'swim keygen' makes one. A pipe will not do, because the file is read again."
            );
    }

    /// <summary>Replaces the file atomically with one that holds the given encryption keys.</summary>
    /// <param name="keys">The keys, starting with the one that encrypts packets.</param>
    /// <exception cref="IOException">The file cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">
    /// The process has no permission to write the file.
    /// </exception>
    public void SaveKeys(IReadOnlyList<SwimKey> keys)
    {
        ArgumentNullException.ThrowIfNull(keys);
        const string Head = "# The keys of the cluster. The first is used to send. Keep this file secret.";
        Remember(keys.Select(key => key.Number));
        var retired = _former
            .Except(keys.Select(key => key.Number))
            .Select(id => $"{id:x8}")
            .Chunk(8)
            .Select(ids => $"{RetiredMark} {string.Join(' ', ids)}");
        TextFile.Replace(_path, [Head, .. keys.Select(key => $"{key.Reveal()} # {key.Id}"), .. retired]);
    }

    /// <summary>Stops watching the file.</summary>
    public void Dispose() => _watched.Dispose();

    /// <summary>Has the node read the file again.</summary>
    internal void NotifyChanged() => KeysChanged?.Invoke(this, EventArgs.Empty);

    /// <summary>The mark stands alone, or behind the id: "do not reinstate" is none.</summary>
    private static bool IsReinstated(string line, SwimKey key) =>
        line.Split('#')[^1]
            .Replace(key.Id, "", StringComparison.Ordinal)
            .Trim()
            .Equals("reinstate", StringComparison.OrdinalIgnoreCase);

    private static uint IdOf(string word) =>
        uint.TryParse(word, NumberStyles.HexNumber, null, out var id) ? id : 0;

    private void Remember(IEnumerable<uint> ids) =>
        _former = [.. _former.Union(ids).TakeLast(IKeyHistory.MaxIds)];

    private SwimKey Parse(string text, int number)
    {
        try
        {
            return SwimKey.Parse(text);
        }
        catch (FormatException exception)
        {
            throw new FormatException(
                $"Line {number} of {_path} is no key. {exception.Message} A comment begins with #.",
                exception
            );
        }
    }
}
