using System.Diagnostics;
using System.Reflection;

namespace Swim.TestKit;

/// <summary>
/// A program that is controlled through its standard streams. Only <see cref="SignalAsync"/> uses xUnit, so that programs which are
/// no suites can use the rest.
/// </summary>
public class ChildProcess : IAsyncDisposable
{
    private readonly Process _process;
    private readonly TimeSpan _deadline;

    /// <param name="command">The program and its arguments.</param>
    /// <param name="deadline">The limit of each wait.</param>
    /// <param name="folder">The working directory; null for that of this process.</param>
    /// <param name="showsErrors">Whether its standard error is that of this process. Otherwise the caller must follow it.</param>
    /// <param name="variables">Environment variables, beside those of this process.</param>
    public ChildProcess(
        string[] command,
        TimeSpan deadline,
        string? folder = null,
        bool showsErrors = false,
        (string Name, string Value)[]? variables = null
    )
    {
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            WorkingDirectory = folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = !showsErrors,
        };

        foreach (var (name, value) in variables ?? [])
        {
            start.Environment[name] = value;
        }

        _deadline = deadline;
        _process = Process.Start(start)!;
        Id = _process.Id;
    }

    /// <summary>The command that starts the running program again.</summary>
    public static string[] OwnCommand =>
        Path.GetFileNameWithoutExtension(Environment.ProcessPath) == "dotnet"
            ? [Environment.ProcessPath!, Assembly.GetEntryAssembly()!.Location]
            : [Environment.ProcessPath!];

    public int Id { get; }

    public bool HasExited => _process.HasExited;

    /// <summary>Completes when the streams that <see cref="Follow"/> reads have ended.</summary>
    protected Task Following { get; private set; } = Task.CompletedTask;

    /// <summary>Writes a line to its standard input.</summary>
    public Task TypeAsync(string line) => _process.StandardInput.WriteLineAsync(line);

    public void CloseInput() => _process.StandardInput.BaseStream.Close();

    /// <summary>The next line of its standard output, which must not be followed; null at the end.</summary>
    public Task<string?> ReadLineAsync() => _process.StandardOutput.ReadLineAsync().WaitAsync(_deadline);

    /// <summary>Sends a signal by its name, such as STOP: the numbers differ between systems.</summary>
    public async Task SignalAsync(string signal)
    {
        Needs.Unix("signals");
        var kill = await Process.RunAsync("/bin/sh", ["-c", $"kill -{signal} {Id}"]).WaitAsync(_deadline);
        Assert.Equal(0, kill.ExitCode);
    }

    /// <summary>Waits until it has exited and all followed lines are handled, and returns the exit code.</summary>
    /// <exception cref="TimeoutException">It still runs after this time, or by default after the deadline.</exception>
    public async Task<int> ExitAsync(TimeSpan? atMost = null)
    {
        var limit = atMost ?? _deadline;

        try
        {
            await Task.WhenAll(Following, _process.WaitForExitAsync()).WaitAsync(limit);
            return _process.ExitCode;
        }
        catch (TimeoutException)
        {
            throw new TimeoutException($"It did not exit within {limit}: {this}");
        }
    }

    /// <summary>Kills it, and waits until its ports are free.</summary>
    public Task KillAsync(bool withChildren = true)
    {
        _process.Kill(withChildren);
        return ExitAsync();
    }

    public virtual async ValueTask DisposeAsync()
    {
        await KillAsync();
        _process.Dispose();
        GC.SuppressFinalize(this);
    }

    public override string ToString() => $"process {Id}";

    /// <summary>Hands each line to a handler from now on. Without a handler, the output is left for <see cref="ReadLineAsync"/>.</summary>
    protected void Follow(Action<string>? output, Action<string> errors)
    {
        var readingOutput = output is null ? Task.CompletedTask : ReadAsync(_process.StandardOutput, output);
        Following = Task.WhenAll(readingOutput, ReadAsync(_process.StandardError, errors));
    }

    private static async Task ReadAsync(StreamReader stream, Action<string> handle)
    {
        while (await stream.ReadLineAsync() is { } line)
        {
            handle(line);
        }
    }
}
