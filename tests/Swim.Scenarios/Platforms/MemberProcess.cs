using System.Collections.Concurrent;

namespace Swim.Scenarios.Platforms;

/// <summary>A process that runs <see cref="PlatformMember"/>, controlled through its standard streams.</summary>
internal sealed class MemberProcess : ChildProcess
{
    private readonly ConcurrentQueue<string> _log = new();

    public MemberProcess(string folder, string[] command)
        : base(command, Wait.Deadline, folder)
    {
        Folder = folder;
        Follow(output: null, _log.Enqueue);
    }

    /// <summary>The working directory, which has the member's files.</summary>
    public string Folder { get; }

    public string Name => Path.GetFileName(Folder);

    /// <summary>The lines that the process has written to standard error.</summary>
    public IEnumerable<string> Log => _log;

    /// <summary>Sends a command and returns the answer. Throws if the command threw in the member.</summary>
    public async Task<string> AskAsync(string command)
    {
        await TypeAsync(command);

        // An emulator may print lines of its own, which have neither prefix.
        while (await ReadLineAsync() is { } line)
        {
            if (line.StartsWith(PlatformMember.AnswerPrefix, StringComparison.Ordinal))
            {
                return line[PlatformMember.AnswerPrefix.Length..];
            }

            if (line.StartsWith(PlatformMember.ErrorPrefix, StringComparison.Ordinal))
            {
                throw new InvalidOperationException($"'{command}' failed at {Name}: {line}");
            }
        }

        throw new IOException($"The process of {Name} exited before it answered '{command}'.");
    }

    /// <summary>Repeats a command until the member gives the expected answer.</summary>
    public Task WaitForAnswerAsync(string command, string expected)
    {
        var answer = "";

        return Wait.UntilAsync(
            () => $"{Name} answers '{command}' with '{answer}' instead of '{expected}'",
            async () =>
            {
                answer = await AskAsync(command);
                return answer == expected;
            }
        );
    }

    /// <summary>Waits until a file of the member exists and has the expected content.</summary>
    public Task WaitForFileAsync(string file, Func<string, bool> isExpected) =>
        Wait.UntilAsync(
            () => $"the file '{file}' of {Name} is missing or has other content",
            async () => await ReadAsync(file) is { } text && isExpected(text)
        );

    /// <summary>Stops the service in an orderly way, and checks the exit code.</summary>
    public async Task StopAsync()
    {
        await TypeAsync("stop");
        var code = await ExitAsync();

        if (code != 0)
        {
            throw new IOException($"The process of {Name} exited with code {code}.");
        }
    }

    private async Task<string?> ReadAsync(string file)
    {
        try
        {
            // On Windows, a reader that shares less would keep the member from replacing the file.
            var share = FileShare.ReadWrite | FileShare.Delete;
            var stream = File.Open(Path.Combine(Folder, file), FileMode.Open, FileAccess.Read, share);
            using var reader = new StreamReader(stream);
            return await reader.ReadToEndAsync();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
