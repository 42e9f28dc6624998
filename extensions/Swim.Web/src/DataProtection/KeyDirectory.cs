using System.Text;
using System.Xml;
using System.Xml.Linq;
using Microsoft.Extensions.Logging;

namespace Swim.Web.DataProtection;

/// <summary>An entry that a <see cref="KeyDirectory"/> has, and its file.</summary>
internal sealed record StoredEntry(KeyRingEntry Entry, FileInfo File, bool IsProtected = false);

/// <summary>
/// The copy of a key ring on disk. Keys and revocations are the files of <c>PersistKeysToFileSystem</c>. A deletion is an empty file with
/// another extension, which that repository ignores. Several instances may use one directory.
/// </summary>
/// <param name="directory">The directory.</param>
/// <param name="logger">The log of the key ring.</param>
/// <param name="protection">Encrypts the keys on disk; null to store them as they are.</param>
internal sealed class KeyDirectory(DirectoryInfo directory, ILogger logger, DiskProtection? protection = null)
{
    private const string DeletionExtension = ".deleted";

    // The size of the largest file that can be the exact text of an entry. UTF-8 has at most three bytes for a character.
    private const int MaxEntryBytes = 3 * KeyRingEntry.MaxLength;

    private bool _hasSkippedKey;

    public string FullName => directory.FullName;

    public static bool IsFailure(Exception exception) =>
        exception is IOException or UnauthorizedAccessException or InvalidDataException;

    /// <exception cref="InvalidDataException">A file is damaged. It is not skipped, because it may be a revocation.</exception>
    public List<StoredEntry> Read()
    {
        var stored = new List<StoredEntry>();
        directory.Create();

        foreach (var one in ReadFiles())
        {
            if (one is not null)
            {
                stored.Add(one);
            }
            else if (!_hasSkippedKey)
            {
                _hasSkippedKey = true;
                KeyRingLog.KeySkipped(logger, FullName);
            }
        }

        foreach (var file in directory.EnumerateFiles($"*{DeletionExtension}"))
        {
            if (Guid.TryParse(Path.GetFileNameWithoutExtension(file.Name), out var id))
            {
                stored.Add(new StoredEntry(KeyRingEntry.DeletionOf(id), file));
            }
        }

        return stored;
    }

    /// <summary>Writes the entries that are missing, and then removes the files of deleted keys.</summary>
    /// <param name="entries">All entries of the ring.</param>
    /// <param name="stored">The entries that <see cref="Read"/> has just found.</param>
    public void Write(KeyRingEntry[] entries, List<StoredEntry> stored)
    {
        var storedNames = stored.Select(one => one.Entry.Name).ToHashSet();

        // Keys come last, so that a crash leaves no key without its revocation.
        foreach (var entry in entries.OrderBy(entry => entry.Kind == EntryKind.Key))
        {
            if (!storedNames.Contains(entry.Name))
            {
                Write(entry);
            }
        }

        foreach (var plain in stored.Where(one => one is { IsProtected: false, Entry.HasPlainSecret: true }))
        {
            if (protection is not null)
            {
                Create(plain.File.Name, protection.Protect(plain.Entry), replaces: true);
            }
        }

        var deleted = entries
            .Where(one => one.Kind == EntryKind.Deletion)
            .Select(one => one.KeyId)
            .ToHashSet();
        var obsolete = stored.Where(one => IsObsolete(one.Entry));

        // Keys are removed first, so that a crash leaves no key without its revocation.
        foreach (var (_, file, _) in obsolete.OrderBy(one => one.Entry.Kind != EntryKind.Key))
        {
            file.Delete();
        }

        bool IsObsolete(KeyRingEntry entry) =>
            entry.Kind is EntryKind.Key or EntryKind.Revocation && deleted.Contains(entry.KeyId);
    }

    /// <summary>Reads the entry in a file. Returns null for a file that can be skipped.</summary>
    private StoredEntry? ReadFile(FileInfo file)
    {
        // A file that this class wrote has the exact text of its entry. Other files are indented, and their white space is no part of the entry.
        var text = file.Length <= MaxEntryBytes ? File.ReadAllText(file.FullName) : null;
        var entry = KeyRingEntry.Parse(text) is { } exact && exact.Xml == text ? exact : ReadIndented(file);

        if (protection is not null && entry?.ToElement() is { } key && DiskProtection.IsProtected(key))
        {
            return protection.Unprotect(key) is { } plain ? new(plain, file, IsProtected: true) : null;
        }

        return entry is null ? null : new(entry, file);
    }

    private static KeyRingEntry? ReadIndented(FileInfo file)
    {
        var element = Load(file);
        var entry = KeyRingEntry.From(element);
        return entry is null && element.Name == "revocation"
            ? throw new InvalidDataException(
                $"A revocation lacks its key or date. Restore or remove {file.Name}."
            )
            : entry;
    }

    private static XElement Load(FileInfo file)
    {
        try
        {
            using var stream = file.OpenRead();
            return XElement.Load(stream);
        }
        catch (Exception exception) when (exception is XmlException or ArgumentException)
        {
            // The message of the parser can quote the file, and so a part of a key.
            throw new InvalidDataException($"{file.Name} is not XML. Restore or remove it.");
        }
    }

    private IEnumerable<StoredEntry?> ReadFiles()
    {
        foreach (var file in directory.EnumerateFiles("*.xml"))
        {
            StoredEntry? entry;

            try
            {
                entry = ReadFile(file);
            }
            catch (FileNotFoundException) when (!File.Exists(file.FullName))
            {
                // Another instance with the same directory has deleted the key. That instance wrote the deletion file first.
                continue;
            }

            yield return entry;
        }
    }

    private void Write(KeyRingEntry entry)
    {
        if (entry.Kind == EntryKind.Deletion)
        {
            var path = Path.Combine(FullName, $"{entry.KeyId:D}{DeletionExtension}");
            File.Open(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite).Dispose();
            return;
        }

        var text = protection?.Protect(entry) ?? entry.Xml;

        try
        {
            Create($"{entry.Name}.xml", text);
        }
        catch (IOException) when (File.Exists(Path.Combine(FullName, $"{entry.Name}.xml")))
        {
            // Usually another instance with the same directory has written the entry first. Otherwise a skipped file has the same name.
            if (!Read().Exists(stored => stored.Entry.Name == entry.Name))
            {
                Create($"{entry.Name}-{KeyRingEntry.HashOf(text)}.xml", text);
            }
        }
    }

    /// <summary>Creates a file atomically. On Unix, only the file's owner may read it.</summary>
    private void Create(string name, string text, bool replaces = false)
    {
        var temporary = Path.Combine(FullName, $"{Guid.NewGuid():N}.tmp");
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };

        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        try
        {
            using (var stream = new FileStream(temporary, options))
            {
                stream.Write(Encoding.UTF8.GetBytes(text));

                // Otherwise a power cut can leave an empty file under the final name, which would also prevent the next start.
                stream.Flush(flushToDisk: true);
            }

            File.Move(temporary, Path.Combine(FullName, name), replaces);
        }
        finally
        {
            File.Delete(temporary);
        }
    }
}
