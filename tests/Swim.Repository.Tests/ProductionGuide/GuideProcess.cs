using System.Collections.Concurrent;

namespace Swim.Repository.Tests.ProductionGuide;

/// <summary>A process of <see cref="GuideProgram"/> with an empty home folder, like a new pod or another developer's machine.</summary>
internal sealed class GuideProcess : ChildProcess
{
    private readonly ConcurrentQueue<string> _lines = new();
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });
    private readonly Folder _home;

    public GuideProcess((string, string)[] variables, params string[] arguments)
        : this(new Folder(), variables, arguments) { }

    private GuideProcess(Folder home, (string, string)[] variables, string[] arguments)
        : base(
            ["dotnet", GuideProgram.Path, .. arguments],
            Deadline.Longest,
            home[""],
            variables:
            [
                ("HOME", home[""]),
                ("LOCALAPPDATA", home[""]),
                ("Urls", "http://127.0.0.1:0"),
                ("ASPNETCORE_TEST_CONTENTROOT_PRODUCTIONGUIDE", home[""]),
                ("Logging__Console__FormatterName", "simple"),
                ("Logging__Console__FormatterOptions__SingleLine", "true"),
                .. variables,
            ]
        )
    {
        _home = home;
        Follow(_lines.Enqueue, _lines.Enqueue);
    }

    public string Output => string.Join('\n', _lines);

    /// <summary>The variables of a developer's machine, which has no settings of Swim.</summary>
    public static (string, string)[] Development(string? database = null) =>
        database is null
            ? [("ASPNETCORE_ENVIRONMENT", "Development")]
            : [.. Development(), ("ConnectionStrings__Shop", database)];

    /// <summary>The variables of all instances of one new deployment.</summary>
    public static (string, string)[] Production(string database) =>
        [
            ("ASPNETCORE_ENVIRONMENT", "Production"),
            ("ConnectionStrings__Shop", database),
            ("Swim__Bind", "127.0.0.1:0"),
            ("Swim__ClusterName", "web-production"),
            ("Swim__Keys", Host.SwimKey.Create().Reveal()),
            ("SWIM_CONTROL_TOKEN", "the-token-of-the-test"),
        ];

    /// <summary>Waits for the first line that matches a pattern.</summary>
    public async Task<string> LineAsync(string pattern)
    {
        await Deadline.UntilAsync(() => Find() is not null || Following.IsCompleted, Describe);
        Assert.True(Find() is not null, Describe());
        return Find()!;

        string? Find() => _lines.FirstOrDefault(line => Regex.IsMatch(line, pattern));
        string Describe() => $"a line has '{pattern}' in:\n{Output}";
    }

    public async Task<HttpResponseMessage> GetAsync(string path)
    {
        var address = (await LineAsync("Now listening on")).Split(' ')[^1];
        return await _client.GetAsync(address + path, Deadline.Token);
    }

    /// <summary>The text of an answer that must succeed.</summary>
    public async Task<string> ReadAsync(string path)
    {
        using var answer = await GetAsync(path);
        Assert.True(answer.IsSuccessStatusCode, $"{path} has the status {answer.StatusCode}:\n{Output}");
        return await answer.Content.ReadAsStringAsync(Deadline.Token);
    }

    public Task AwaitReadyAsync() =>
        Deadline.PollAsync(
            async () =>
            {
                using var answer = await GetAsync("/ready");
                return answer.IsSuccessStatusCode;
            },
            () => $"the instance is ready:\n{Output}",
            TimeSpan.FromMilliseconds(100)
        );

    public async Task AwaitSuccessAsync() => Assert.True(await ExitAsync() == 0, Output);

    /// <summary>Stops the process as a platform does.</summary>
    public async Task StopAsync()
    {
        await SignalAsync("TERM");
        await AwaitSuccessAsync();
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _client.Dispose();
        _home.Dispose();
    }
}
