namespace Swim.Compatibility.Tests.Files;

/// <summary>The files of users of the release, in <c>tests/Released/files</c>, and the tool of today that opens them.</summary>
internal static class ReleasedFiles
{
    /// <summary>The folder with the files.</summary>
    public static string Folder => RepositoryFiles.PathOf("tests", "Released", "files");

    /// <summary>The path of one of them.</summary>
    public static string PathOf(string name) => Path.Combine(Folder, name);

    /// <summary>Runs <c>swim</c> in the folder, expects success, and returns the JSON that it prints.</summary>
    public static async Task<JsonElement> OpenAsync(params string[] words)
    {
        var start = new ProcessStartInfo("dotnet", [BuiltProgram.PathOf("Swim.Cli", "swim"), .. words])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = Folder,
        };
        using var process = Process.Start(start)!;
        var errors = process.StandardError.ReadToEndAsync(Deadline.Token);
        var output = await process.StandardOutput.ReadToEndAsync(Deadline.Token).Within("its output ends");
        await process.WaitForExitAsync(Deadline.Token).Within("it ends");
        Assert.True(
            process.ExitCode == 0 && (await errors).Length == 0,
            $"swim {string.Join(' ', words)} ended with {process.ExitCode}: {await errors}{output}"
        );
        return JsonElement.Parse(output);
    }
}
