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
    public static async Task<string> RunAsync(string folder, string[] arguments, TimeSpan? limit = null)
    {
        var start = new ProcessStartInfo("dotnet", arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = folder,
        };
        var command = string.Join(' ', arguments);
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
