using System.Numerics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Host;

namespace Swim.Web.DataProtection;

/// <summary>Who owns a key directory, as a starting instance sees it.</summary>
internal enum Owner
{
    /// <summary>The instance's own deployment.</summary>
    Same,

    /// <summary>No deployment has recorded itself.</summary>
    None,

    /// <summary>Either the instance's deployment or a second site on the machine. Only the user can tell.</summary>
    Unclear,

    /// <summary>Another deployment.</summary>
    Other,
}

/// <summary>The parts of a set-up that the owner of a key directory has never had.</summary>
[Flags]
internal enum NewParts
{
    None = 0,
    Folder = 1,
    Key = 2,
    Name = 4,
    Environment = 8,

    /// <summary>A process with this set-up has run beside the owner, in another cluster.</summary>
    Cluster = 16,
}

/// <summary>Identifies one deployment of an application, such as its production. A deployment keeps its keys through one change at a time.</summary>
/// <param name="Application">The name under which the application protects its data.</param>
/// <param name="Environment">The name of the environment, in lower case.</param>
/// <param name="ClusterNames">The name of the cluster, and then the names that it accepts during a renaming.</param>
/// <param name="KeyIds">The ids of the cluster's keys; empty if it has none.</param>
/// <param name="Folder">The content root.</param>
internal sealed record Deployment(
    string Application,
    string? Environment,
    IReadOnlyList<string> ClusterNames,
    IReadOnlyList<string> KeyIds,
    string? Folder
)
{
    private const string FolderLine = "folder ";
    private const string KeyLine = "cluster key ";

    /// <summary>The configured seeds; empty if there are none.</summary>
    public string Seeds { get; init; } = "";

    /// <inheritdoc cref="SwimNodeOptions.IsStandalone"/>
    public bool IsStandalone { get; init; }

    /// <summary>Whether the check <c>login-name</c> is acknowledged, so that the deployment may use the directory of another one.</summary>
    public bool MayShare { get; init; }

    /// <summary>The start of the names of all files and folders that belong to deployments of this application.</summary>
    public string Prefix => KeyRingEntry.HashOf(Application);

    /// <summary>The name of the note that records this deployment.</summary>
    public string NoteName => $"{Prefix}-{KeyRingEntry.HashOf(Describe(ClusterNames[0]))}";

    /// <summary>The lines with which a note records this set-up.</summary>
    public string[] NoteLines =>
        [NameLine(ClusterNames[0]), FolderLine + Folder, .. KeyIds.Select(id => KeyLine + id)];

    /// <summary>A hash that is equal for processes with the same set-up.</summary>
    public string Hash => KeyRingEntry.HashOf(string.Join('\n', NoteLines));

    /// <summary>A hash that is equal for processes whose settings make them one cluster; null without seeds.</summary>
    public string? ClusterHash =>
        Seeds is "" ? null : KeyRingEntry.HashOf(string.Join('\n', [Seeds, ClusterNames[0], .. KeyIds]));

    /// <summary>The line with which the owner's note records that this set-up is another site.</summary>
    public string RefusalLine => $"refused {Hash} {ClusterHash}".TrimEnd();

    public static Deployment Of(IServiceProvider services, string cluster, ApplicationNames names)
    {
        var settings = services.GetMemberSettings(cluster);

        return new(
            names.Own,
            services.GetService<IHostEnvironment>()?.EnvironmentName.ToLowerInvariant(),
            [settings.Node.ClusterName, .. settings.Node.AcceptedClusterNames],
            settings.ReadKeyIds(),
            names.ContentRoot
        )
        {
            Seeds = string.Join(
                ',',
                settings.Node.Seeds.Select(seed => $"{seed}").Order(StringComparer.Ordinal)
            ),
            IsStandalone = settings is { Node.HasDevelopmentBind: true, HasSeeds: false },
            MayShare = settings.Node.Acknowledges(ProductionCheck.LoginName),
        };
    }

    /// <summary>Says whose a directory is. Two changes among the folder, the name and the key may be a second site, or the same site with new settings.</summary>
    public static Owner OwnerOf(NewParts? parts) =>
        parts switch
        {
            null => Owner.None,
            { } some when some.HasFlag(NewParts.Cluster) => Owner.Unclear,
            _ when BitOperations.PopCount((uint)parts) <= 1 => Owner.Same,
            { } some when BitOperations.PopCount((uint)some) == 2 && !some.HasFlag(NewParts.Environment) =>
                Owner.Unclear,
            _ => Owner.Other,
        };

    /// <summary>Compares this set-up with the owner of a key directory.</summary>
    /// <param name="note">The owner's note, which has the environments, names, keys and folders that the owner has had.</param>
    public NewParts Compare(string[] note)
    {
        var isNewEnvironment = !HasLine(note, NameLine(""));
        var isNewName = !ClusterNames.Any(name => Array.Exists(note, line => NamesCluster(line, name)));

        // Where a folder or a key is unknown, the other parts decide. So production never continues with the keys of a keyless Development.
        var isNewFolder = IsNew(note, FolderLine) ?? (isNewEnvironment || isNewName);
        var isNewKey = IsNew(note, KeyLine)
            ?? ((isNewName && isNewFolder) || (isNewEnvironment && HasLine(note.Concat(NoteLines), KeyLine)));

        return (isNewFolder ? NewParts.Folder : NewParts.None)
            | (isNewKey ? NewParts.Key : NewParts.None)
            | (isNewName ? NewParts.Name : NewParts.None)
            | (isNewEnvironment ? NewParts.Environment : NewParts.None)
            | (note.Contains(RefusalLine) ? NewParts.Cluster : NewParts.None);
    }

    private static bool HasLine(IEnumerable<string> lines, string start) =>
        lines.Any(line => line.StartsWith(start, StringComparison.Ordinal));

    private static bool NamesCluster(string line, string cluster) =>
        line.EndsWith($" and the cluster {cluster}", StringComparison.Ordinal);

    // Null if either side has no such line, as in a cluster without a key.
    private bool? IsNew(string[] note, string kind) =>
        HasLine(note, kind) && HasLine(NoteLines, kind) ? !HasLine(NoteLines.Intersect(note), kind) : null;

    private string NameLine(string cluster) => $"{Application} in {Describe(cluster)}";

    private string Describe(string cluster) => $"the environment {Environment} and the cluster {cluster}";
}
