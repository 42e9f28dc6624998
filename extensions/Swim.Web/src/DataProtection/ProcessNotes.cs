namespace Swim.Web.DataProtection;

/// <summary>Another process that uses a key directory, with a different set-up.</summary>
/// <param name="InstanceId">The id of its member; empty until that member has started.</param>
/// <param name="Folder">Its content root.</param>
internal sealed record OtherProcess(Guid InstanceId, string Folder);

/// <summary>
/// Shows which processes of an application use a key directory now. Each process holds a note open, so the system ends the note's validity after a crash.
/// </summary>
/// <param name="directory">The key directory.</param>
/// <param name="deployment">The deployment of this process.</param>
internal sealed class ProcessNotes(string directory, Deployment deployment) : IDisposable
{
    private readonly NoteFolder _notes = new(directory);
    private FileStream? _own;

    /// <summary>Opens the note of this process.</summary>
    public void Enter() =>
        NoteFolder.Try(() =>
            _own = new FileStream(
                _notes.Prepare(
                    $"{deployment.Prefix}.{deployment.Hash}.{deployment.ClusterHash}.{Guid.NewGuid():N}"
                ),
                FileMode.OpenOrCreate,
                FileAccess.Read,
                FileShare.ReadWrite
            )
        );

    /// <summary>Writes the id of the started member into the note.</summary>
    public void Announce(Guid instanceId)
    {
        if (_own is { Name: var note })
        {
            NoteFolder.Try(() => File.WriteAllLines(note, [$"{instanceId}", $"{deployment.Folder}"]));
        }
    }

    /// <summary>Returns the running processes that may belong to another site, and deletes the notes of processes that have crashed.</summary>
    public List<OtherProcess> FindOthers() =>
        [
            .. from note in _notes.Find($"{deployment.Prefix}.")
            where IsOpen(note) && !IsOfOwnSite(note)
            select NoteFolder.Read(note) is [var text, var folder] && Guid.TryParse(text, out var id)
                ? new OtherProcess(id, folder)
                : new OtherProcess(Guid.Empty, ""),
        ];

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _own, null) is { } own)
        {
            own.Dispose();
            NoteFolder.Try(() => File.Delete(own.Name));
        }
    }

    /// <summary>Instances with the same seeds, cluster name and keys are one cluster, even before a seed has introduced them.</summary>
    private bool IsOfOwnSite(string note) =>
        Path.GetFileName(note).Split('.') is [_, var setup, var cluster, _]
        && (setup == deployment.Hash || cluster == deployment.ClusterHash);

    /// <summary>Returns whether a process holds a note open, and deletes the note otherwise.</summary>
    private static bool IsOpen(string note)
    {
        try
        {
            new FileStream(
                note,
                FileMode.Open,
                FileAccess.Read,
                FileShare.None,
                0,
                FileOptions.DeleteOnClose
            ).Dispose();
        }
        catch (Exception exception) when (KeyDirectory.IsFailure(exception))
        {
            return exception is IOException and not FileNotFoundException;
        }

        return false;
    }
}
