using System.Globalization;

namespace Swim.Compatibility.Tests.Files;

/// <summary>The files that users of each release stored, and the tool of today that opens them.</summary>
internal static class ReleasedFiles
{
    /// <summary>The settings of a service that runs on loopback without a key and without seeds.</summary>
    public static readonly string[] Alone =
    [
        "Swim:Bind=127.0.0.1:0",
        "Swim:AcknowledgedChecks=no-key,no-seeds",
    ];

    /// <summary>Returns the folder with the files of a release.</summary>
    public static string FolderOf(string version) => Path.Combine(Releases.FolderOf(version), "files");

    public static string PathOf(string version, string name) => Path.Combine(FolderOf(version), name);

    /// <summary>Returns the time in the first line of the file <c>last-run</c>, which is also about when the other files were made.</summary>
    public static DateTimeOffset LastRunOf(string version)
    {
        var line = File.ReadLines(PathOf(version, "last-run")).First();
        return DateTimeOffset.Parse(line["ran ".Length..], CultureInfo.InvariantCulture);
    }

    /// <summary>Returns the version and the name of each file that matches a pattern, for theories.</summary>
    public static TheoryData<string, string> Matching(string pattern) =>
        [
            .. from version in Releases.All
            from path in Directory.EnumerateFiles(FolderOf(version), pattern)
            select (version, Path.GetFileName(path)),
        ];

    /// <summary>Runs <c>swim</c> in the folder of a release, expects success, and returns the JSON that it prints.</summary>
    public static async Task<JsonElement> OpenAsync(string version, params string[] words) =>
        JsonElement.Parse(
            await DotnetCommand.RunAsync(
                FolderOf(version),
                [BuiltProgram.PathOf("tools/Swim.Cli", "swim"), .. words]
            )
        );
}
