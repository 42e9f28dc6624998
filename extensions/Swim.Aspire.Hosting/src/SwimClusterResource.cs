namespace Aspire.Hosting.ApplicationModel;

/// <summary>
/// An Aspire resource that represents a Swim cluster. It starts no process: its members are the resources
/// that reference it.
/// </summary>
/// <param name="name">The name of the resource, which is also the cluster name.</param>
public sealed class SwimClusterResource(string name) : Resource(name)
{
    // A Lazy would keep the exception of a full disk.
    private DirectoryInfo? _folder;
    private object? _making;

    /// <summary>
    /// The parameter that holds the cluster's encryption key in Base64. It is null only if <c>AddSwimCluster</c> did not create this resource.
    /// </summary>
    public ParameterResource? Key { get; internal set; }

    /// <summary>
    /// The file with the addresses of all members that run, which each member watches. Its folder, for this user only, is made at
    /// the first use.
    /// </summary>
    internal string SeedsFile => Path.Combine(Folder.FullName, "seeds");

    private DirectoryInfo Folder =>
        LazyInitializer.EnsureInitialized(ref _folder, ref _making, () =>
            Directory.CreateTempSubdirectory("swim-seeds-")
        );

    /// <summary>Deletes the file and its folder, when the AppHost stops.</summary>
    internal void DeleteSeeds() => _folder?.Delete(recursive: true);
}
