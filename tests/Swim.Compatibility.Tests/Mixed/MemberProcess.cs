using System.Threading.Channels;

namespace Swim.Compatibility.Tests.Mixed;

/// <summary>
/// One process of a member: the released program, with the libraries of one release, driven by lines.
/// </summary>
internal sealed class MemberProcess : IAsyncDisposable
{
    /// <summary>The time between two questions to a member, while a test waits for something.</summary>
    public static readonly TimeSpan LookPause = TimeSpan.FromMilliseconds(100);

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    private readonly Folder _home = new();
    private readonly Process _process;
    private readonly Task _reading;
    private readonly SemaphoreSlim _asking = new(1);
    private readonly Channel<JsonElement> _replies = Channel.CreateUnbounded<JsonElement>();
    private readonly ConcurrentQueue<string> _errors = new();

    /// <param name="program">The released program, with the libraries that the member has.</param>
    /// <param name="arguments">Those of its command <c>member</c>.</param>
    public MemberProcess(ReleasedProgram program, params IEnumerable<string> arguments)
    {
        var start = program.StartInfoOf(_home, ["member", .. arguments]);
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        _process = Process.Start(start)!;
        _process.ErrorDataReceived += (_, line) => _errors.Enqueue(line.Data ?? "");
        _process.BeginErrorReadLine();
        _reading = Task.Run(ReadAsync);
    }

    /// <summary>The names of the events that it was told of, and how often.</summary>
    public ConcurrentDictionary<string, int> Heard { get; } = new();

    /// <summary>The identities that went Down here, with the time as <see cref="Stopwatch"/> has it.</summary>
    public ConcurrentQueue<(string Identity, string Cause, long At)> Downs { get; } = new();

    /// <summary>Waits until it runs. Returns the address at which it listens.</summary>
    public async Task<IPEndPoint> StartedAsync() =>
        IPEndPoint.Parse((await ReplyAsync("start")).GetString()!);

    /// <summary>Has it do something, and waits until it has.</summary>
    public async Task<JsonElement> AskAsync(string line)
    {
        await _asking.WaitAsync(Deadline.Token);

        try
        {
            await _process.StandardInput.WriteLineAsync(line);
            await _process.StandardInput.FlushAsync();
            return await ReplyAsync(line);
        }
        finally
        {
            _asking.Release();
        }
    }

    public async Task<View> LookAsync() => (await AskAsync("look")).Deserialize<View>(Json)!;

    /// <summary>Asks it what it knows until that meets a condition.</summary>
    public Task UntilAsync(Func<View, bool> holds, string what) =>
        Deadline.PollAsync(async () => holds(await LookAsync()), () => what, LookPause);

    /// <summary>Leaves the cluster and ends. Returns what it knew last.</summary>
    public async Task<View> LeaveAsync()
    {
        var last = (await AskAsync("leave")).Deserialize<View>(Json)!;
        _process.StandardInput.Close();
        await _process.WaitForExitAsync(Deadline.Token).Within($"it ends; {this}");
        Assert.True(_process.ExitCode == 0, $"{this}");
        return last;
    }

    /// <summary>Ends without a word.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync(CancellationToken.None);
        await _reading;
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _process.Dispose();
        _asking.Dispose();
        _home.Dispose();
    }

    public override string ToString() => $"process {_process.Id} says [{string.Join(" ", _errors)}]";

    private async Task<JsonElement> ReplyAsync(string line)
    {
        try
        {
            return await _replies
                .Reader.ReadAsync(Deadline.Token)
                .AsTask()
                .Within($"'{line}' is done; {this}");
        }
        catch (ChannelClosedException)
        {
            throw new InvalidOperationException($"It ended before '{line}' was done; {this}");
        }
    }

    private async Task ReadAsync()
    {
        try
        {
            while (await _process.StandardOutput.ReadLineAsync() is { } line)
            {
                Take(JsonElement.Parse(line));
            }
        }
        finally
        {
            _replies.Writer.Complete();
        }
    }

    private void Take(JsonElement line)
    {
        if (line.TryGetProperty("reply", out var reply))
        {
            _replies.Writer.TryWrite(reply);
        }
        else if (line.TryGetProperty("heard", out var heard))
        {
            Heard.AddOrUpdate(heard.GetString()!, 1, (_, count) => count + 1);
        }
        else
        {
            var (down, cause) = (line.GetProperty("down"), line.GetProperty("cause"));
            Downs.Enqueue((down.GetString()!, cause.GetString()!, Stopwatch.GetTimestamp()));
        }
    }
}
