using Swim.Compatibility.Tests.Mixed;

namespace Swim.Compatibility.Tests;

/// <summary>The program in <c>tests/Swim.Released</c>, compiled against the previous release, with one version of the libraries beside it.</summary>
/// <param name="libraries">The version of those libraries, or "today".</param>
/// <param name="file">The path of the program.</param>
internal sealed class ReleasedProgram(string libraries, string file)
{
    private readonly Lazy<LoadedProgram> _loaded = new(() => new LoadedProgram(libraries, file));

    /// <summary>The program with the libraries of the previous release.</summary>
    public static ReleasedProgram Previous { get; } =
        new(Releases.Previous, BuiltProgram.PathOf(Releases.FolderOf(Releases.Previous), "Swim.Released"));

    /// <summary>The same program after an update of the packages, without being compiled again.</summary>
    public static ReleasedProgram Today { get; } = Previous.CopyBesideLibrariesOfToday();

    public static IReadOnlyList<ReleasedProgram> All => [Previous, Today];

    public string Libraries => libraries;

    public string File => file;

    public string Folder => Path.GetDirectoryName(file)!;

    /// <summary>The program and its libraries, loaded into the process of the tests.</summary>
    public LoadedProgram Loaded => _loaded.Value;

    /// <summary>Runs the program to its end, expects success, and returns what it printed.</summary>
    public async Task<string> RunAsync(params string[] arguments)
    {
        using var home = new Folder();
        return await DotnetCommand.RunAsync(StartInfoOf(home, arguments));
    }

    /// <summary>
    /// Returns how to start the program. Each process needs a home of its own, as on a machine of its own. Otherwise the processes would
    /// find each other's keys of logins on disk.
    /// </summary>
    public ProcessStartInfo StartInfoOf(Folder home, IEnumerable<string> arguments) =>
        new("dotnet", [file, .. arguments])
        {
            WorkingDirectory = Folder,
            Environment = { ["HOME"] = home[""], ["LOCALAPPDATA"] = home[""] },
        };

    private ReleasedProgram CopyBesideLibrariesOfToday()
    {
        var folder = Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "updated"));

        // The runtime finds all libraries in the folder, because there is no list of them (.deps.json).
        string[] files =
        [
            .. Directory.EnumerateFiles(AppContext.BaseDirectory, "*.dll"),
            .. NativeLibraries(),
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
