using Microsoft.AspNetCore.DataProtection.Repositories;

namespace Swim.Web.DataProtection;

/// <summary>
/// Keeps the ring in step with a repository that the application sets beside it, such as Redis, while instances without Swim still use that.
/// <para>
/// Data Protection fails on a key that is stored twice, and a list in Redis does not prevent that. So a new key is stored there before it
/// enters the ring, and only the instance that <see cref="KeyMirror"/> chooses adds the other keys.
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

    // The names of its entries at the last reading; null before the first.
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

    /// <summary>Takes in what the ring lacks, and by choice writes what the repository lacks. It blocks, and only reports a failure.</summary>
    public Task SyncAsync(bool writes)
    {
        Sync(writes);
        return Task.CompletedTask;
    }

    /// <summary>Stores what this instance has just made. A revocation must take effect in any case, so only a key makes it throw.</summary>
    public void Save(KeyRingEntry[] entries)
    {
        var hasKey = Array.Exists(entries, entry => entry.Kind == EntryKind.Key);

        // The repository may have a usable key, and its users would not expect another.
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

    /// <summary>Other repositories know no deletions, so they get a revocation in its place. Keys come last, as in a directory.</summary>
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
            $"The Data Protection keys cannot be exchanged with {Name}, so instances with and without Swim may not accept each other's logins. {KeyRingStore.ReasonOf(exception)}"
        );
}
