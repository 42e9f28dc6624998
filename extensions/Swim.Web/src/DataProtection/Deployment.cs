using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Host;

namespace Swim.Web.DataProtection;

/// <summary>
/// Identifies one deployment of an application, such as its production. A deployment keeps its environment. Its cluster name, its cluster key and
/// its folder can each change on an ordinary day, so a set-up that differs in only one of the three is still the same deployment.
/// </summary>
/// <param name="Application">The name under which the application protects its data.</param>
/// <param name="Environment">The name of the environment, in lower case.</param>
/// <param name="ClusterNames">The name of the cluster, and then the names that it accepts during a renaming.</param>
/// <param name="KeyIds">The ids of the cluster's keys; empty if it has none, or they are not known yet.</param>
/// <param name="Folder">The content root.</param>
internal sealed record Deployment(
    string Application,
    string? Environment,
    IReadOnlyList<string> ClusterNames,
    IReadOnlyList<string> KeyIds,
    string? Folder
)
{
    private const string KeyLine = "cluster key ";

    /// <summary>The start of the names of all files and folders that belong to deployments of this application.</summary>
    public string Prefix => KeyRingEntry.HashOf(Application);

    /// <summary>The name of the note that records this deployment.</summary>
    public string NoteName => NoteNameOf(ClusterNames[0]);

    /// <summary>The content of that note.</summary>
    public string[] NoteLines =>
        [$"{Application} in {Describe(ClusterNames[0])}", FolderLine, .. KeyIds.Select(id => KeyLine + id)];

    private string FolderLine => $"folder {Folder} in the environment {Environment}";

    public static Deployment Of(IServiceProvider services, string cluster, ApplicationNames names)
    {
        var settings = services.GetMemberSettings(cluster);

        return new(
            names.Own,
            services.GetService<IHostEnvironment>()?.EnvironmentName.ToLowerInvariant(),
            [settings.Node.ClusterName, .. settings.Node.AcceptedClusterNames],
            settings.KeyIds,
            names.ContentRoot
        );
    }

    /// <summary>Whether a note records this deployment. Both the note's name and its line for the folder include the environment.</summary>
    public bool Matches(string noteName, string[] lines)
    {
        var keyLines = Array.FindAll(lines, line => line.StartsWith(KeyLine, StringComparison.Ordinal));
        bool[] traits =
        [
            ClusterNames.Any(cluster => NoteNameOf(cluster) == noteName),
            lines.Contains(FolderLine),
            keyLines.Length == 0 || KeyIds.Count == 0 || keyLines.Intersect(NoteLines).Any(),
        ];
        return traits.Count(isSame => !isSame) <= 1;
    }

    private string NoteNameOf(string cluster) => $"{Prefix}-{KeyRingEntry.HashOf(Describe(cluster))}";

    private string Describe(string cluster) => $"the environment {Environment} and the cluster {cluster}";
}
