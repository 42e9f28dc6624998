using Swim.Compatibility.Tests.Mixed;

namespace Swim.Compatibility.Tests;

/// <summary>The program in <c>tests/Swim.Released</c>, compiled against a release, with one version of the libraries beside it.</summary>
/// <param name="libraries">The version of those libraries, or "today".</param>
/// <param name="file">The path of the program.</param>
internal sealed class ReleasedProgram(string libraries, string file)
{
    private readonly Lazy<LoadedProgram> _loaded = new(() => new LoadedProgram(libraries, file));

    /// <summary>The program of the first release with today's libraries.</summary>
    public static ReleasedProgram Today => Release.All[0].WithLibrariesOfToday;

    /// <summary>One program for each version of the libraries: those of the mixed releases, the oldest first, and then today's.</summary>
    public static IReadOnlyList<ReleasedProgram> All =>
        [.. Release.Mixed.Select(release => release.WithOwnLibraries), Today];

    public string Libraries => libraries;

    public string File => file;

    public string Folder => Path.GetDirectoryName(file)!;

    /// <summary>The program and its libraries, loaded into the process of the tests.</summary>
    public LoadedProgram Loaded => _loaded.Value;

    /// <summary>Runs the program to its end, expects success, and returns what it printed.</summary>
    public Task<string> RunAsync(params string[] arguments) =>
        DotnetCommand.RunAsync(Folder, [file, .. arguments]);

    public ReleasedProgram CopyBesideLibrariesOfToday()
    {
        var folder = Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "updated", libraries));

        // The runtime finds all libraries in the folder, because there is no list of them (.deps.json).
        string[] files =
        [
            .. Directory.EnumerateFiles(AppContext.BaseDirectory, "*.dll"),
            .. NativeLibraries(),
            // An update downgrades no other package, and the releases brought a later FSharp.Core than Swim needs now.
            Path.Combine(Folder, "FSharp.Core.dll"),
            file,
            Path.ChangeExtension(file, "runtimeconfig.json"),
        ];

        foreach (var from in files)
        {
            System.IO.File.Copy(from, Path.Combine(folder.FullName, Path.GetFileName(from)), overwrite: true);
        }

        return new ReleasedProgram("today", Path.Combine(folder.FullName, Path.GetFileName(file)));
    }

    /// <summary>Those that packages bring for this platform, such as SQLite. They are in a folder below that of the tests.</summary>
    private static IEnumerable<string> NativeLibraries() =>
        $"{AppContext.GetData("NATIVE_DLL_SEARCH_DIRECTORIES")}"
            .Split(Path.PathSeparator)
            .Where(folder =>
                folder.StartsWith(
                    Path.Combine(AppContext.BaseDirectory, "runtimes"),
                    StringComparison.Ordinal
                )
            )
            .SelectMany(Directory.EnumerateFiles);
}
