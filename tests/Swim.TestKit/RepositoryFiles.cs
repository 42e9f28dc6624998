namespace Swim.TestKit;

/// <summary>The files of the repository that this test assembly was built in.</summary>
public static class RepositoryFiles
{
    private static readonly string[] Generated = ["bin", "obj", "artifacts", "node_modules"];

    /// <summary>The full path of the folder that holds <c>Swim.sln</c>.</summary>
    public static string Root { get; } = FindRoot();

    /// <summary>The full path of something in the repository.</summary>
    public static string PathOf(params string[] parts) => Path.Combine([Root, .. parts]);

    /// <summary>The text of a file in the repository.</summary>
    public static string Read(params string[] parts) => File.ReadAllText(PathOf(parts));

    /// <summary>The text of a page below one heading of the second level.</summary>
    public static string Section(string page, string heading) =>
        Read(page)
            .Split("\n## ")
            .Single(section => section.StartsWith($"{heading}\n", StringComparison.Ordinal));

    /// <summary>Every file under a directory, without generated and hidden ones. The paths begin at the root, and have slashes on every system.</summary>
    public static IEnumerable<string> Files(string directory, params string[] extensions) =>
        Below(new DirectoryInfo(PathOf(directory)))
            .Where(file => extensions.Contains(file.Extension))
            .Select(file => Path.GetRelativePath(Root, file.FullName).Replace('\\', '/'));

    private static IEnumerable<FileInfo> Below(DirectoryInfo directory) =>
        directory
            .EnumerateFiles()
            .Where(IsWritten)
            .Concat(directory.EnumerateDirectories().Where(IsWritten).SelectMany(Below));

    // TLC writes a module such as Swim_TTrace_1.tla beside a model in which it has found a counterexample.
    private static bool IsWritten(FileSystemInfo entry) =>
        !Generated.Contains(entry.Name)
        && !entry.Name.StartsWith('.')
        && !entry.Name.Contains("_TTrace_", StringComparison.Ordinal);

    private static string FindRoot()
    {
        for (
            var directory = new DirectoryInfo(AppContext.BaseDirectory);
            directory is not null;
            directory = directory.Parent
        )
        {
            if (File.Exists(Path.Combine(directory.FullName, "Swim.sln")))
            {
                return directory.FullName;
            }
        }

        throw new InvalidOperationException($"There is no Swim.sln above {AppContext.BaseDirectory}.");
    }
}
