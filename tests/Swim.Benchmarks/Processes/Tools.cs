using System.ComponentModel;
using System.Diagnostics;
using Swim.TestKit;

namespace Swim.Benchmarks;

/// <summary>Runs the programs that prepare a benchmark.</summary>
internal static class Tools
{
    /// <summary>Returns what the program prints.</summary>
    /// <param name="start">The program and its arguments.</param>
    /// <param name="packages">The Debian packages that a user must install if it fails.</param>
    /// <exception cref="BenchmarkException">The program is missing, or has failed.</exception>
    public static async Task<string> RunAsync(ProcessStartInfo start, string? packages = null)
    {
        var advice = packages is null ? "" : $" On Debian, run `apt install {packages}`.";
        start.RedirectStandardOutput = true;

        try
        {
            using var process = Process.Start(start)!;
            var output = await Task.Run(() => Deadline.ReadOutput(process));
            return process.ExitCode == 0
                ? output
                : throw new BenchmarkException($"{output}{start.FileName} has failed.{advice}");
        }
        catch (Win32Exception)
        {
            throw new BenchmarkException($"There is no {start.FileName} on the PATH.{advice}");
        }
    }

    /// <summary>Builds the Go program in a folder of <c>tests/Swim.Peers</c> against Debian's memberlist.</summary>
    public static Task BuildWithMemberlistAsync(string folder, string output)
    {
        var source = RepositoryFiles.PathOf($"tests/Swim.Peers/{folder}/main.go");
        var build = new ProcessStartInfo("go", ["build", "-o", output, source])
        {
            Environment = { ["GO111MODULE"] = "off", ["GOPATH"] = "/usr/share/gocode" },
        };
        return RunAsync(build, "golang-go golang-github-hashicorp-memberlist-dev");
    }
}
