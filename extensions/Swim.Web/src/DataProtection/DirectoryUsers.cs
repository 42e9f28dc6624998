namespace Swim.Web.DataProtection;

/// <summary>
/// Notes in a key directory which deployments protect under Swim's default name. ASP.NET Core kept them apart by their folders, and that
/// name does not. The notes are in a folder of their own, which no repository reads.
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

    // The folder can change with each release, so its note counts only while an instance keeps it open.
    private FileStream? _running;

    private string DeploymentNote => Path.Combine(_folder, $"{_prefix}-{KeyRingEntry.HashOf(deployment)}");

    private string FolderNote => Path.Combine(_folder, $"{_prefix}.{KeyRingEntry.HashOf(contentRoot)}");

    /// <summary>Adds the notes of this deployment, or removes the lasting one. A directory that cannot be written is reported when keys are saved.</summary>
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

    /// <summary>It removes a note that is not open.</summary>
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
