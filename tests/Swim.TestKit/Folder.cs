namespace Swim.TestKit;

/// <summary>A folder for one test. Its name has a blank, like the temporary folder of many users.</summary>
public sealed class Folder : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swim tests-");

    /// <summary>The path of a file in it.</summary>
    public string this[string name] => Path.Combine(_folder.FullName, name);

    /// <summary>The names of the files in it.</summary>
    public IEnumerable<string> Files => _folder.EnumerateFiles().Select(file => file.Name);

    /// <summary>Deletes a folder within it, with all its contents.</summary>
    public void Delete(string name) => WhenClosed(() => Directory.Delete(this[name], recursive: true));

    /// <summary>Renames a file, in place of any file with the new name.</summary>
    public void Move(string name, string newName) =>
        WhenClosed(() => File.Move(this[name], this[newName], overwrite: true));

    public void Dispose() => Delete("");

    /// <summary>Windows cannot delete or replace an open file, and a member may have one open for a moment, even just after its stop.</summary>
    private static void WhenClosed(Action change)
    {
        if (!OperatingSystem.IsWindows() || !SpinWait.SpinUntil(TryChange, Deadline.Generous))
        {
            change();
        }

        bool TryChange()
        {
            try
            {
                change();
                return true;
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                return false;
            }
        }
    }
}
