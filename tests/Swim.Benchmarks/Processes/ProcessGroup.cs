using System.Diagnostics;
using System.Text.Json;

namespace Swim.Benchmarks;

/// <summary>Further processes of this program, each of which answers a line of JSON with one line, through <see cref="CommandLoop"/>.</summary>
/// <param name="mode">The first argument of each process.</param>
/// <param name="name">What an error calls the group.</param>
internal sealed class ProcessGroup(string mode, string name) : IDisposable
{
    /// <summary>The second argument of each process.</summary>
    public const string Option = "--as-member";

    private readonly List<Process> _processes = [];

    /// <summary>Starts the next member, sends it its setup, and returns the address with which it answers.</summary>
    public Task<string> StartAsync<TSetup>(TSetup setup)
    {
        string[] arguments = [typeof(ProcessGroup).Assembly.Location, mode, Option];
        var start = new ProcessStartInfo("dotnet", arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        _processes.Add(Process.Start(start)!);
        return AskAsync<TSetup, string>(_processes.Count - 1, setup);
    }

    /// <exception cref="BenchmarkException">The member has failed or ended.</exception>
    public async Task<TAnswer> AskAsync<TCommand, TAnswer>(int member, TCommand command)
    {
        var process = _processes[member];
        string? answer = null;

        try
        {
            await process.StandardInput.WriteLineAsync(JsonSerializer.Serialize(command));
            answer = await process.StandardOutput.ReadLineAsync();
            return JsonSerializer.Deserialize<TAnswer>(answer ?? "")!;
        }
        catch (Exception exception) when (exception is JsonException or IOException)
        {
            throw new BenchmarkException($"Member {member} of {name} failed. {answer ?? "It has ended."}");
        }
    }

    public void Dispose()
    {
        _processes.ForEach(process => process.StandardInput.BaseStream.Close());

        foreach (var process in _processes)
        {
            if (!process.WaitForExit(TimeSpan.FromSeconds(10)))
            {
                process.Kill(entireProcessTree: true);
            }

            process.Dispose();
        }
    }
}
