using System.Threading.Channels;

namespace Swim.TestKit;

/// <summary>A sample as a process, and the lines that it prints.</summary>
public sealed class SampleProcess : ChildProcess
{
    private readonly Channel<string> _lines = Channel.CreateUnbounded<string>();
    private readonly List<string> _seen = [];

    public SampleProcess(string name, params IEnumerable<string> arguments)
        : base(
            ["dotnet", PathOf(name), .. arguments],
            Deadline.Generous,
            Path.GetDirectoryName(PathOf(name))
        ) => Follow(Take, Take);

    /// <summary>The next line that holds this text.</summary>
    public async Task<string> LineAsync(string text)
    {
        while (true)
        {
            var line = await _lines
                .Reader.ReadAsync(Deadline.Token)
                .AsTask()
                .Within($"'{text}' after: {string.Join("\n", _seen)}");
            _seen.Add(line);

            if (line.Contains(text, StringComparison.Ordinal))
            {
                return line;
            }
        }
    }

    /// <summary>Waits until its server listens, and returns the address.</summary>
    public async Task<Uri> ListensAsync()
    {
        const string Listening = "Now listening on: ";
        var line = await LineAsync(Listening);
        return new Uri(line[(line.IndexOf(Listening, StringComparison.Ordinal) + Listening.Length)..]);
    }

    /// <summary>Asks it to stop, as an orchestrator does.</summary>
    public Task TerminateAsync() => SignalAsync("TERM");

    /// <summary>Ends by itself, with success.</summary>
    public async Task EndsAsync() => Assert.Equal(0, await ExitAsync());

    private static string PathOf(string name) => BuiltProgram.PathOf($"samples/{name}", name);

    private void Take(string line) => _lines.Writer.TryWrite(line);
}
