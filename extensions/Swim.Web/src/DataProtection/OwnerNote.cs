using Swim.Host;

namespace Swim.Web.DataProtection;

/// <summary>
/// Records which deployment of an application owns a key directory. ASP.NET Core's default name kept deployments apart by their folders, and Swim's
/// does not.
/// </summary>
/// <param name="directory">The key directory.</param>
/// <param name="deployment">The deployment of this instance.</param>
internal sealed class OwnerNote(string directory, Deployment deployment)
{
    // The most lines of a note. Each release in a new folder adds one.
    private const int MaxLines = 200;

    private readonly NoteFolder _notes = new(directory);

    /// <summary>The path of the owner's note, which is the oldest; null if the directory has no owner.</summary>
    public string? FullName => Notes().MinBy(File.GetLastWriteTimeUtc);

    /// <summary>Returns what is new in this set-up; null if the directory has no owner.</summary>
    public NewParts? Compare() => Read() is [_, ..] note ? deployment.Compare(note) : null;

    public Owner FindOwner() => Deployment.OwnerOf(Compare());

    /// <summary>Adds this set-up to the owner's note. The earlier set-ups stay in the note, so that a rollback is recognized.</summary>
    public void Record() =>
        NoteFolder.Try(() =>
        {
            var own = _notes.Prepare(deployment.NoteName);
            TextFile.Replace(own, deployment.NoteLines.Union(Read()).Take(MaxLines));
            Notes().Except([own]).ToList().ForEach(File.Delete);
        });

    /// <summary>Records that this set-up is another site, so that it cannot pass for the owner's next release while the owner is stopped.</summary>
    public void RecordRefusal()
    {
        if (Compare() is not (null or NewParts.None) && FullName is { } note)
        {
            NoteFolder.Try(() =>
                TextFile.Replace(note, Read().Prepend(deployment.RefusalLine).Take(MaxLines))
            );
        }
    }

    /// <summary>Records the keys that the cluster has got since the start. The deployment must be the owner.</summary>
    public void Follow(IReadOnlyList<string> keyIds)
    {
        if (keyIds.Except(deployment.KeyIds).Any())
        {
            deployment = deployment with { KeyIds = keyIds };
            Record();
        }
    }

    /// <summary>Gives the directory up, if this deployment owns it.</summary>
    public void Release()
    {
        if (FindOwner() == Owner.Same && FullName is { } note)
        {
            NoteFolder.Try(() => File.Delete(note));
        }
    }

    private string[] Read() => FullName is { } note ? NoteFolder.Read(note) : [];

    // A name with an extension is a draft that another instance is writing.
    private IEnumerable<string> Notes() =>
        _notes.Find($"{deployment.Prefix}-").Where(note => !Path.HasExtension(note));
}
