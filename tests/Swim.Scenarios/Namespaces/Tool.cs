using System.ComponentModel;
using System.Diagnostics;

namespace Swim.Scenarios.Namespaces;

/// <summary>The arguments are wrong, or the machine lacks something. This exception says nothing about the product.</summary>
internal sealed class CannotRunException(string message) : Exception(message);

/// <summary>Starts other programs.</summary>
internal static class Tool
{
    public static readonly TimeSpan Deadline = TimeSpan.FromSeconds(90);

    public static Process Start(string[] command)
    {
        try
        {
            return Process.Start(
                new ProcessStartInfo(command[0], command[1..])
                {
                    RedirectStandardInput = true,
                    RedirectStandardOutput = true,
                    RedirectStandardError = true,
                }
            )!;
        }
        catch (Win32Exception error)
        {
            throw new CannotRunException($"Install util-linux, iproute2 and nftables. {error.Message}");
        }
    }

    /// <summary>Runs a program and returns its output, or throws if it fails.</summary>
    public static async Task<string> RunAsync(string[] command, string input = "")
    {
        using var process = Start(command);
        await process.StandardInput.WriteAsync(input);
        process.StandardInput.Close();
        var (output, errors) = await process.ReadAllTextAsync().WaitAsync(Deadline);
        await process.WaitForExitAsync().WaitAsync(Deadline);

        if (process.ExitCode != 0)
        {
            throw new CannotRunException($"'{string.Join(' ', command)}' failed: {errors.Trim()}");
        }

        return output;
    }
}
