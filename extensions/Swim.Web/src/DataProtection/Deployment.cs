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

    /// <summary>Either the instance's deployment, which has changed in two ways at once, or another deployment. Only the user can tell.</summary>
    Unclear,

    /// <summary>Another deployment.</summary>
    Other,
}

/// <summary>
/// Identifies one deployment of an application, such as its production. A deployment keeps its environment. Its cluster name, its cluster key and
/// its folder can each change on an ordinary day, so a set-up that differs in only one of the three is still the same deployment.
/// </summary>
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

    /// <summary>The start of the names of all files and folders that belong to deployments of this application.</summary>
    public string Prefix => KeyRingEntry.HashOf(Application);

    /// <summary>The name of the note that records this deployment.</summary>
    public string NoteName => $"{Prefix}-{KeyRingEntry.HashOf(Describe(ClusterNames[0]))}";

    /// <summary>The lines with which a note records this set-up.</summary>
    public string[] NoteLines =>
        [NameLine(ClusterNames[0]), FolderLine + Folder, .. KeyIds.Select(id => KeyLine + id)];

    public static Deployment Of(IServiceProvider services, string cluster, ApplicationNames names)
    {
        var settings = services.GetMemberSettings(cluster);

        return new(
            names.Own,
            services.GetService<IHostEnvironment>()?.EnvironmentName.ToLowerInvariant(),
            [settings.Node.ClusterName, .. settings.Node.AcceptedClusterNames],
            settings.ReadKeyIds(),
            names.ContentRoot
        );
    }

    /// <summary>Compares this set-up with the owner of a key directory.</summary>
    /// <param name="note">The owner's note, which has the names, keys and folders that the owner has had.</param>
    /// <param name="isRunning">Whether an instance of the owner runs.</param>
    public Owner Compare(string[] note, bool isRunning)
    {
        var traits = Traits(note);
        var different = CountDifferences(note);

        // A running cluster is renamed only through its accepted names, and its instances share a key.
        return !HasLine(note, NameLine("")) || !traits.Contains(true) ? Owner.Other
            : isRunning && (!HasName(note) || different > 1) ? Owner.Other
            : different > 1 ? Owner.Unclear
            : Owner.Same;
    }

    /// <summary>Returns how many of this set-up's cluster name, folder and keys the owner of a note has never had.</summary>
    public int CountDifferences(string[] note) => Traits(note).Count(has => has == false);

    private bool?[] Traits(string[] note) => [HasName(note), Has(note, FolderLine), Has(note, KeyLine)];

    private bool HasName(string[] note) => ClusterNames.Select(NameLine).Intersect(note).Any();

    // Null if either side has no such line, as in a cluster without a key.
    private bool? Has(string[] note, string kind) =>
        HasLine(note, kind) && HasLine(NoteLines, kind) ? HasLine(NoteLines.Intersect(note), kind) : null;

    private static bool HasLine(IEnumerable<string> lines, string start) =>
        lines.Any(line => line.StartsWith(start, StringComparison.Ordinal));

    private string NameLine(string cluster) => $"{Application} in {Describe(cluster)}";

    private string Describe(string cluster) => $"the environment {Environment} and the cluster {cluster}";
}
