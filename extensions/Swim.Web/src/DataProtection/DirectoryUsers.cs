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
    // The most lines of a note. Each release in a new folder adds one.
    private const int MaxLines = 200;

    private readonly string _folder = Path.Combine(directory, "swim-users");

    // The open note of this instance's folder. That note is valid only while it is open, because the folder can change with each release.
    private FileStream? _running;

    private string FolderNote =>
        Path.Combine(_folder, $"{deployment.Prefix}.{KeyRingEntry.HashOf(deployment.Folder ?? "")}");

    /// <summary>The path of the owner's note, which is the oldest; null if the directory has no owner.</summary>
    public string? OwnersNote => DeploymentNotes().MinBy(File.GetLastWriteTimeUtc);

    public Owner FindOwner() =>
        ReadOwnersNote() is [_, ..] note
            ? deployment.Compare(note, isRunning: FolderNotes().Any(IsOpen))
            : Owner.None;

    public int CountDifferences() => deployment.CountDifferences(ReadOwnersNote());

    /// <summary>Records this deployment as the owner, with an instance that runs.</summary>
    public void Claim() =>
        Try(() =>
        {
            Directory.CreateDirectory(_folder);
            Record();
            _running ??= new FileStream(FolderNote, FileMode.OpenOrCreate, FileAccess.Read, FileShare.Read);
        });

    /// <summary>Records the keys that the cluster has got since the start. The deployment must be the owner.</summary>
    public void Follow(IReadOnlyList<string> keyIds)
    {
        if (keyIds.Except(deployment.KeyIds).Any())
        {
            deployment = deployment with { KeyIds = keyIds };
            Try(Record);
        }
    }

    /// <summary>Gives the directory up, if this deployment owns it.</summary>
    public void Release()
    {
        if (FindOwner() == Owner.Same && OwnersNote is { } note)
        {
            Try(() => File.Delete(note));
        }
    }

    /// <summary>Whether an instance runs in another folder.</summary>
    public bool HasOtherFolder() => FolderNotes().Except([FolderNote]).Any(IsOpen);

    public void Dispose() => _running?.Dispose();

    private static void Try(Action useFiles)
    {
        try
        {
            useFiles();
        }
        catch (Exception exception) when (KeyDirectory.IsFailure(exception)) { }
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

    private string[] ReadOwnersNote()
    {
        string[] lines = [];
        Try(() => lines = OwnersNote is { } note ? File.ReadAllLines(note) : []);
        return lines;
    }

    /// <summary>Adds this set-up to the owner's note. The earlier set-ups stay in the note, so that a rollback is recognized.</summary>
    private void Record()
    {
        var own = Path.Combine(_folder, deployment.NoteName);
        TextFile.Replace(own, deployment.NoteLines.Union(ReadOwnersNote()).Take(MaxLines));
        DeploymentNotes().Except([own]).ToList().ForEach(File.Delete);
    }

    private string[] FolderNotes() => Notes($"{deployment.Prefix}.*");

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
