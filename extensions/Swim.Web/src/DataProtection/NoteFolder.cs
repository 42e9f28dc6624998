namespace Swim.Web.DataProtection;

/// <summary>
/// The subfolder of a key directory in which its users leave small files called notes. No repository reads that folder. A failure to use it is
/// ignored, because a directory that cannot be written is reported when keys are saved.
/// </summary>
internal sealed class NoteFolder(string keyDirectory)
{
    private readonly string _folder = Path.Combine(keyDirectory, "swim-users");

    public static void Try(Action useFiles)
    {
        try
        {
            useFiles();
        }
        catch (Exception exception) when (KeyDirectory.IsFailure(exception)) { }
    }

    /// <summary>Returns the lines of a note; none if it cannot be read.</summary>
    public static string[] Read(string note)
    {
        string[] lines = [];
        Try(() => lines = File.ReadAllLines(note));
        return lines;
    }

    /// <summary>Creates the folder, and returns the path of a note in it.</summary>
    public string Prepare(string name) => Path.Combine(Directory.CreateDirectory(_folder).FullName, name);

    /// <summary>Returns the paths of the notes whose names begin with a text.</summary>
    public string[] Find(string start)
    {
        string[] notes = [];
        Try(() =>
            notes = Directory.GetFiles(
                _folder,
                $"{start}*",
                new EnumerationOptions { MatchType = MatchType.Simple }
            )
        );
        return notes;
    }
}
