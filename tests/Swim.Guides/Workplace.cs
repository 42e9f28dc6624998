using System.Diagnostics;
using Swim.TestKit;

namespace Swim.Guides;

/// <summary>
/// A temporary folder with what a reader has: an empty home folder, a clone of the repository and, after the tutorials,
/// the packages, the tool and the projects.
/// </summary>
internal sealed class Workplace : IDisposable
{
    private const string PackageFolder = "swim-packages";

    private readonly string _root = Directory.CreateTempSubdirectory("swim-guides-").FullName;
    private readonly Options _options;

    private Workplace(Options options) => _options = options;

    public string Clone => Path.Combine(_root, "swim");

    /// <summary>The environment of all commands. They use nothing in the user's home folder but NuGet's cache, and write nothing there.</summary>
    public Dictionary<string, string> Variables =>
        new()
        {
            ["PATH"] = $"{Tools}:{Environment.GetEnvironmentVariable("PATH")}",
            ["HOME"] = Directory.CreateDirectory(Path.Combine(_root, "home")).FullName,
            ["NUGET_PACKAGES"] = Path.Combine(_root, "nuget"),
            ["NUGET_FALLBACK_PACKAGES"] = UsersPackages,
            // ASP.NET Core keeps its default keys there, and Swim would warn of those of other applications and pages.
            ["LOCALAPPDATA"] = Path.Combine(_root, "data", $"{Guid.NewGuid():N}"),
            ["NuGetAudit"] = "false",
            // Microsoft's cache for PostgreSQL asks for a version of a package that not every registry has. The other two are the SDK's default.
            ["NoWarn"] = "NU1603;1701;1702",
            ["DOTNET_NOLOGO"] = "1",
            ["DOTNET_CLI_UI_LANGUAGE"] = "en",
            // A build process that stays would keep the output of its command open.
            ["MSBUILDDISABLENODEREUSE"] = "1",
        };

    private static string UsersPackages =>
        Environment.GetEnvironmentVariable("NUGET_PACKAGES")
        ?? Path.Combine(
            Environment.GetFolderPath(Environment.SpecialFolder.UserProfile),
            ".nuget",
            "packages"
        );

    private string Tools => Path.Combine(_root, "tools");

    public static async Task<Workplace> CreateAsync(Options options, CancellationToken stop)
    {
        var workplace = new Workplace(options);
        var start = new ProcessStartInfo("git", ["clone", "--quiet", RepositoryFiles.Root, workplace.Clone]);
        await using var git = new Terminal(start);

        if (await git.Exit.WaitAsync(Deadline.Longest, stop) != 0)
        {
            workplace.Dispose();
            throw new GuideException(string.Join('\n', git.Lines));
        }

        if (options.Packages is { } packages)
        {
            Directory.CreateSymbolicLink(Path.Combine(workplace._root, PackageFolder), packages);
        }

        if (options.Tool is { } tool)
        {
            Directory.CreateDirectory(workplace.Tools);
            File.CreateSymbolicLink(Path.Combine(workplace.Tools, "swim"), tool);
        }

        return workplace;
    }

    /// <summary>Returns a command as it must run here, or null if the options have supplied its result.</summary>
    public string? Adapt(string command) =>
        command.Split(' ') switch
        {
            ["dotnet", "pack", ..] when _options.Packages is not null => null,
            ["dotnet", "tool", "install", ..] when _options.Tool is not null => null,
            ["dotnet", "tool", "install", ..] => command.Replace("--global", $"--tool-path '{Tools}'"),
            _ => command,
        };

    /// <summary>Copies the project of a tutorial for a guide, and returns the folder of the copy.</summary>
    public string CopyProject(string project)
    {
        var parent = Directory.CreateDirectory(Path.Combine(_root, $"{Guid.NewGuid():N}")).FullName;
        var copy = Directory.CreateDirectory(Path.Combine(parent, project, "Properties")).Parent!.FullName;
        var original = Path.Combine(_root, project);
        var files = Directory
            .GetDirectories(original, "Properties")
            .Append(original)
            .SelectMany(Directory.GetFiles);

        foreach (var file in files)
        {
            File.Copy(file, Path.Combine(copy, Path.GetRelativePath(original, file)));
        }

        Directory.CreateSymbolicLink(Path.Combine(parent, PackageFolder), Path.Combine(_root, PackageFolder));
        return copy;
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);
}
