namespace Swim.Web.DataProtection;

/// <summary>
/// Records which deployments use a key directory under Swim's default application name, in small files called notes. ASP.NET Core's default name kept
/// deployments apart by their folders, and Swim's does not. The notes are in a subfolder that no repository reads.
/// </summary>
/// <param name="directory">The key directory.</param>
/// <param name="name">The default name of the application.</param>
/// <param name="deployment">Describes the environment and the cluster of this instance.</param>
/// <param name="contentRoot">The folder of this instance.</param>
internal sealed class DirectoryUsers(string directory, string name, string deployment, string contentRoot)
    : IDisposable
{
    private readonly string _folder = Path.Combine(directory, "swim-users");
    private readonly string _prefix = KeyRingEntry.HashOf(name);

    // The open note of this instance's folder. That note is valid only while it is open, because the folder can change with each release.
    private FileStream? _running;

    private string DeploymentNote => Path.Combine(_folder, $"{_prefix}-{KeyRingEntry.HashOf(deployment)}");

    private string FolderNote => Path.Combine(_folder, $"{_prefix}.{KeyRingEntry.HashOf(contentRoot)}");

    /// <summary>
    /// Writes the notes of this deployment and this folder, or deletes the deployment's note if the default name is not in use. Failures are ignored,
    /// because a directory that cannot be written is reported when keys are saved.
    /// </summary>
    public void Note(bool usesName)
    {
        try
        {
            if (!usesName)
            {
                File.Delete(DeploymentNote);
                return;
            }

            Directory.CreateDirectory(_folder);

            if (!File.Exists(DeploymentNote))
            {
                File.WriteAllText(DeploymentNote, $"{name} in {deployment}");
            }

            _running = new FileStream(FolderNote, FileMode.OpenOrCreate, FileAccess.Read, FileShare.Read);
        }
        catch (Exception exception) when (KeyDirectory.IsFailure(exception)) { }
    }

    /// <summary>The path of the note of another environment or cluster; null if there is none.</summary>
    public string? FindOtherDeployment() => Array.Find(Notes($"{_prefix}-*"), file => file != DeploymentNote);

    /// <summary>Whether an instance runs in another folder.</summary>
    public bool HasOtherFolder() =>
        Array.Exists(Notes($"{_prefix}.*"), file => file != FolderNote && IsOpen(file));

    public void Dispose() => _running?.Dispose();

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

    private string[] Notes(string pattern)
    {
        try
        {
            return Directory.GetFiles(
                _folder,
                pattern,
                new EnumerationOptions { MatchType = MatchType.Simple }
            );
        }
        catch (Exception exception) when (KeyDirectory.IsFailure(exception))
        {
            return [];
        }
    }
}
