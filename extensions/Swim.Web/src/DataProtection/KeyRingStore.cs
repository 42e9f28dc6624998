using Swim.Host;

namespace Swim.Web.DataProtection;

/// <summary>Keeps the key ring in memory and the key directory, if there is one, in sync.</summary>
internal sealed class KeyRingStore(KeyRingProblems problems)
{
    private const string Subject = "directory";

    private readonly Lock _lock = new();
    private KeyDirectory? _directory;

    // The names of the entries that the last sync has saved, or has failed to. Those that were read at the start count as saved.
    private volatile HashSet<string> _synced = [];

    public static string FullRing =>
        $"A key ring holds at most {KeyRingReplica.MaxKeys} keys, and {KeyRingReplica.MaxEntries} entries with {KeyRingReplica.MaxCharacters} characters in all. Delete keys that are no longer needed.";

    public KeyRingReplica Replica { get; } = new();

    public string? DirectoryName => _directory?.FullName;

    /// <summary>The repository that the application has kept beside the ring; null if there is none. It is set before the member starts.</summary>
    public FormerRepository? Former { get; set; }

    /// <summary>
    /// Completes when the directory is known to belong to this deployment, and is cancelled if it never will be. Until then no request uses the keys, no
    /// instance gets them, and nothing is written to the directory.
    /// </summary>
    public Task Cleared { get; set; } = Task.CompletedTask;

    /// <summary>Whether another instance has sent keys, and with them the revocations that it knows.</summary>
    public bool HasKeysOfPeers { get; set; }

    /// <summary>Runs after each sync of the directory, and never twice at once.</summary>
    public Action? Synced { get; set; }

    /// <summary>The name of the directory or repository that stores the keys; null if the keys are only in memory.</summary>
    public string? Place => DirectoryName ?? Former?.Name;

    /// <summary>Returns a failure's reason for the log. For an unexpected exception that is only the type, because its message could quote a key.</summary>
    public static string ReasonOf(Exception exception) =>
        KeyDirectory.IsFailure(exception) ? exception.Message : exception.GetType().Name;

    /// <summary>Reads a directory, and saves the keys there from now on. Call it before the member starts.</summary>
    /// <exception cref="InvalidOperationException">The directory cannot be read.</exception>
    public void Open(KeyDirectory directory)
    {
        _directory = directory;

        try
        {
            var stored = directory.Read().ConvertAll(one => one.Entry);
            Replica.Add(stored);
            _synced = NamesOf(Replica.Entries);

            if (!stored.TrueForAll(Replica.Covers))
            {
                throw new InvalidDataException(FullRing);
            }
        }
        catch (Exception exception) when (KeyDirectory.IsFailure(exception))
        {
            throw new InvalidOperationException(
                $"The Data Protection keys in {directory.FullName} cannot be read. {exception.Message}{AdviceOn(exception)}",
                exception
            );
        }
    }

    /// <summary>Adds entries and saves them.</summary>
    public void Add(IEnumerable<KeyRingEntry> entries)
    {
        if (Replica.Add(entries).Count > 0)
        {
            SyncDirectory();
        }
    }

    /// <summary>
    /// Calls back under the extension's lock once no entry with one of these names is waiting to be saved. The check is repeated after a sync,
    /// because another such entry may have arrived meanwhile.
    /// </summary>
    public void WhenSaved(IExtensionEffects effects, string[] names, Action then)
    {
        if (HasUnsaved(names))
        {
            effects.UseFiles(Save, () => WhenSaved(effects, names, then));
        }
        else
        {
            then();
        }

        // Several exchanges usually wait for the same entry, and the first sync serves them all.
        void Save()
        {
            lock (_lock)
            {
                if (HasUnsaved(names))
                {
                    SyncDirectory();
                }
            }
        }
    }

    /// <summary>
    /// Syncs the directory outside the extension's lock, and then calls back under that lock. Without a directory, the callback runs at once.
    /// </summary>
    public void BeginSync(IExtensionEffects effects, Action ended)
    {
        if (_directory is null)
        {
            ended();
            return;
        }

        effects.UseFiles(SyncDirectory, ended);
    }

    // The message about a damaged file has its own advice.
    private static string AdviceOn(Exception exception) =>
        exception is IOException or UnauthorizedAccessException
            ? " Let this process read and write that folder, or pass another folder to PersistKeysToSwim. Without an argument, it uses a folder in the user's profile."
            : "";

    private static HashSet<string> NamesOf(KeyRingEntry[] entries) =>
        [.. entries.Select(entry => entry.Name)];

    private bool HasUnsaved(string[] names) =>
        _directory is not null && names.Any(name => Replica.Has(name) && !_synced.Contains(name));

    /// <summary>
    /// Adds the entries that other programs have put into the directory, and writes the entries that the directory lacks. A failure is only reported,
    /// because the ring still works from memory, and a later call tries again.
    /// </summary>
    private void SyncDirectory()
    {
        if (_directory is null || !Cleared.IsCompletedSuccessfully)
        {
            return;
        }

        lock (_lock)
        {
            var entries = Replica.Entries;

            try
            {
                var stored = _directory.Read();
                Replica.Add(stored.Select(one => one.Entry));
                entries = Replica.Entries;
                _directory.Write(entries, stored);
                problems.Clear(Subject);
            }
            catch (Exception exception)
            {
                problems.Report(
                    Subject,
                    $"The Data Protection keys cannot be saved in {_directory.FullName}, so new ones end with the last instance. {ReasonOf(exception)}{AdviceOn(exception)}"
                );
            }

            _synced = NamesOf(entries);
            Synced?.Invoke();
        }
    }
}
