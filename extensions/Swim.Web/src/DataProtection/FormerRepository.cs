using Microsoft.AspNetCore.DataProtection.Repositories;

namespace Swim.Web.DataProtection;

/// <summary>
/// Synchronizes the key ring with a second repository that the application has set, such as a database. That repository keeps the keys of instances
/// without a disk, or serves instances without Swim during a migration.
/// <para>
/// Data Protection fails on a key that is stored twice, and a list in Redis does not prevent duplicates. So a new key is stored in the repository
/// before it enters the ring, and only the instance that <see cref="KeyMirror"/> chooses writes the other keys.
/// </para>
/// </summary>
internal sealed class FormerRepository(
    IXmlRepository repository,
    KeyRingStore store,
    KeyRingProblems problems
)
{
    private const string Subject = "former repository";
    private const string DuplicateSubject = "duplicate";

    private readonly Lock _lock = new();

    // The names of the entries that the repository is known to have; null until the repository has been read.
    private volatile HashSet<string>? _stored;

    public string Name => repository.GetType().Name;

    /// <summary>Whether the ring has entries that the repository lacked at the last reading.</summary>
    public bool IsBehind => _stored is { } stored && Missing(store.Replica.Entries, stored).Count > 0;

    /// <summary>Reads the repository, unless that has succeeded before.</summary>
    public void ReadOnce()
    {
        if (_stored is null)
        {
            Sync(writes: false);
        }
    }

    /// <summary>
    /// Adds the repository's entries to the ring and, if asked to, writes the entries that the repository lacks. The call blocks, and reports a
    /// failure instead of throwing.
    /// </summary>
    public Task SyncAsync(bool writes)
    {
        Sync(writes);
        return Task.CompletedTask;
    }

    /// <summary>
    /// Stores entries that this instance has just created. A failure throws only if the entries include a key, because a revocation must take effect
    /// in any case.
    /// </summary>
    public void Save(KeyRingEntry[] entries)
    {
        var hasKey = Array.Exists(entries, entry => entry.Kind == EntryKind.Key);

        if (hasKey)
        {
            ReadOnce();
        }

        // The unread repository may already have a usable key, and the instances without Swim would not expect a second key.
        if (hasKey && _stored is null)
        {
            throw new InvalidOperationException(
                $"No Data Protection key can be made until {Name} can be read."
            );
        }

        try
        {
            lock (_lock)
            {
                Array.ForEach(entries, Store);
                _stored = _stored is { } stored ? [.. stored, .. entries.Select(entry => entry.Name)] : null;
            }
        }
        catch (Exception exception) when (!hasKey)
        {
            Report(exception);
        }
    }

    /// <summary>
    /// Returns the entries to write to the repository. A deletion becomes a revocation, because other repositories have no deletions. Keys come last,
    /// so that a crash leaves no key without its revocation.
    /// </summary>
    private static List<KeyRingEntry> Missing(KeyRingEntry[] entries, HashSet<string> stored) =>
        [
            .. entries
                .Where(entry => !FutureKeys.IsRefused(entry) && entry.Kind != EntryKind.Other)
                .Where(entry =>
                    entry.Kind != EntryKind.Deletion
                    || stored.Contains(KeyRingEntry.NameOfKey(entry.KeyId!.Value))
                )
                .Select(entry =>
                    entry.Kind == EntryKind.Deletion
                        ? KeyRingEntry.RevocationOf(entry.KeyId!.Value, DateTimeOffset.UtcNow)
                        : entry
                )
                .Where(entry => !stored.Contains(entry.Name))
                .OrderBy(entry => entry.Kind == EntryKind.Key),
        ];

    private void Sync(bool writes)
    {
        lock (_lock)
        {
            try
            {
                // The ring is read first, so that each key that another instance has made and stored is found.
                var own = store.Replica.Entries;
                var found = Read();
                var stored = found.Select(entry => entry.Name).ToHashSet(StringComparer.Ordinal);
                store.Add(found);
                _stored = stored;
                ReportDuplicate(found);

                if (writes)
                {
                    var missing = Missing(own, stored);
                    missing.ForEach(Store);
                    _stored = [.. stored, .. missing.Select(entry => entry.Name)];
                }

                problems.Clear(Subject);
            }
            catch (Exception exception)
            {
                Report(exception);
            }
        }
    }

    private List<KeyRingEntry> Read()
    {
        var entries = new List<KeyRingEntry>();

        foreach (var element in repository.GetAllElements())
        {
            if (KeyRingEntry.From(element) is { } entry)
            {
                entries.Add(entry);
            }
            else if (element.Name == "revocation")
            {
                throw new InvalidDataException("A revocation lacks its key or date. Restore or remove it.");
            }
        }

        return entries;
    }

    private void Store(KeyRingEntry entry) => repository.StoreElement(entry.ToElement(), entry.Name);

    private void ReportDuplicate(List<KeyRingEntry> found)
    {
        var keys = found.Where(entry => entry.Kind == EntryKind.Key).CountBy(entry => entry.Name);

        if (keys.FirstOrDefault(key => key.Value > 1).Key is { } name)
        {
            problems.Report(
                DuplicateSubject,
                $"{Name} has {name} twice, so instances without Swim cannot use it. Remove one of the two copies."
            );
        }
        else
        {
            problems.Clear(DuplicateSubject);
        }
    }

    private void Report(Exception exception) =>
        problems.Report(
            Subject,
            $"The Data Protection keys cannot be exchanged with {Name}, so no new key can be made, and an instance that has only that repository may not accept all logins. {KeyRingStore.ReasonOf(exception)}"
        );
}
