namespace Swim.Compatibility.Tests;

/// <summary>Runs a .NET program as a process of its own.</summary>
internal static class DotnetCommand
{
    // The default timeout of a program. The programs have shorter deadlines of their own, which say more about what went wrong.
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    /// <summary>
    /// Runs a program to its end, expects the exit code 0, and returns its standard output. Its standard error may have anything,
    /// because the tool reports its progress there when a busy machine makes it slow.
    /// </summary>
    public static Task<string> RunAsync(string folder, string[] arguments, TimeSpan? limit = null) =>
        RunAsync(new ProcessStartInfo("dotnet", arguments) { WorkingDirectory = folder }, limit);

    /// <inheritdoc cref="RunAsync(string, string[], TimeSpan?)"/>
    public static async Task<string> RunAsync(ProcessStartInfo start, TimeSpan? limit = null)
    {
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        var command = string.Join(' ', start.ArgumentList);
        using var process = Process.Start(start)!;

        try
        {
            var errors = process.StandardError.ReadToEndAsync();
            var output = process.StandardOutput.ReadToEndAsync();
            await process.WaitForExitAsync().Within($"{command} ends", limit ?? Limit);
            Assert.True(
                process.ExitCode == 0,
                $"{command} ended with {process.ExitCode}: {await errors}{await output}"
            );
            return await output;
        }
        finally
        {
            process.Kill();
        }
    }
}
