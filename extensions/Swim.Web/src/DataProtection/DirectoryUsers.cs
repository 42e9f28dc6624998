using Swim.Host;

namespace Swim.Web.DataProtection;

/// <summary>
/// Records which deployment of an application owns a key directory, in small files called notes. ASP.NET Core's default name kept deployments
/// apart by their folders, and Swim's does not. The notes are in a subfolder that no repository reads. A failure to use them is ignored, because a
/// directory that cannot be written is reported when keys are saved.
/// </summary>
/// <param name="directory">The key directory.</param>
/// <param name="deployment">The deployment of this instance.</param>
internal sealed class DirectoryUsers(string directory, Deployment deployment) : IDisposable
{
    private readonly string _folder = Path.Combine(directory, "swim-users");

    // The open note of this instance's folder. That note is valid only while it is open, because the folder can change with each release.
    private FileStream? _running;

    private string FolderNote =>
        Path.Combine(_folder, $"{deployment.Prefix}.{KeyRingEntry.HashOf(deployment.Folder ?? "")}");

    /// <summary>The path of the owner's note, and whether this deployment is that owner; null if the directory has none.</summary>
    public (string Note, bool IsOwn)? FindOwner() =>
        DeploymentNotes().MinBy(File.GetLastWriteTimeUtc) is { } note && Read(note) is { } lines
            ? (note, deployment.Matches(Path.GetFileName(note), lines))
            : null;

    /// <summary>Records this deployment as the owner, unless another deployment owns the directory. Returns whether it is the owner.</summary>
    public bool Claim()
    {
        if (FindOwner() is { IsOwn: false })
        {
            return false;
        }

        Try(() =>
        {
            Directory.CreateDirectory(_folder);
            var own = Path.Combine(_folder, deployment.NoteName);
            TextFile.Replace(own, deployment.NoteLines);

            // The oldest note names the owner, so no note may be older than the one that was just written.
            DeploymentNotes().Except([own]).ToList().ForEach(File.Delete);
            _running ??= new FileStream(FolderNote, FileMode.OpenOrCreate, FileAccess.Read, FileShare.Read);
        });
        return true;
    }

    /// <summary>Records that the cluster has changed its keys. The deployment must be the owner.</summary>
    public void Follow(IReadOnlyList<string> keyIds)
    {
        if (!keyIds.ToHashSet().SetEquals(deployment.KeyIds))
        {
            deployment = deployment with { KeyIds = keyIds };
            Try(() => TextFile.Replace(Path.Combine(_folder, deployment.NoteName), deployment.NoteLines));
        }
    }

    /// <summary>Gives the directory up, if this deployment owns it.</summary>
    public void Release()
    {
        if (FindOwner() is (var note, IsOwn: true))
        {
            Try(() => File.Delete(note));
        }
    }

    /// <summary>Whether an instance runs in another folder.</summary>
    public bool HasOtherFolder() =>
        Array.Exists(Notes($"{deployment.Prefix}.*"), file => file != FolderNote && IsOpen(file));

    public void Dispose() => _running?.Dispose();

    private static void Try(Action useFiles)
    {
        try
        {
            useFiles();
        }
        catch (Exception exception) when (KeyDirectory.IsFailure(exception)) { }
    }

    private static string[]? Read(string note)
    {
        string[]? lines = null;
        Try(() => lines = File.ReadAllLines(note));
        return lines;
    }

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

    // A name with an extension is a draft that another instance is writing.
    private IEnumerable<string> DeploymentNotes() =>
        Notes($"{deployment.Prefix}-*").Where(note => !Path.HasExtension(note));

    private string[] Notes(string pattern)
    {
        string[] notes = [];
        Try(() =>
            notes = Directory.GetFiles(
                _folder,
                pattern,
                new EnumerationOptions { MatchType = MatchType.Simple }
            )
        );
        return notes;
    }
}
