namespace Swim.Compatibility.Tests.Mixed;

/// <summary>R22.7: the processes of a service are replaced one by one, from release 459 to today and back, while a job is due every second.</summary>
[Collection(nameof(MixedClusters))]
public sealed class JobUpgradeTests : IAsyncDisposable
{
    private const int Instances = 2;

    private static readonly Release Old = Release.Of(Release.V459);

    private readonly Folder _folder = new();
    private readonly List<MemberProcess> _started = [];
    private readonly List<(MemberProcess Process, IPEndPoint Address)> _serving = [];
    private readonly List<Run> _runsOfStopped = [];

    [Fact]
    public async Task No_run_overlaps_or_repeats_another_during_an_upgrade_and_a_rollback()
    {
        for (var count = 0; count < Instances; count++)
        {
            await AddAsync(Old.WithOwnLibraries);
        }

        await ReplaceAllAsync(Old.WithLibrariesOfToday);
        await ReplaceAllAsync(Old.WithOwnLibraries);
        await RunsAgainAsync();

        while (_serving.Count > 0)
        {
            await StopAsync(_serving.Count - 1);
        }

        var runs = _runsOfStopped.OrderBy(run => run.Began).ToList();
        TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', runs));
        Offenders.AssertNone(
            from pair in runs.Zip(runs.Skip(1))
            where pair.Second.Began < pair.First.Ended
            select $"{pair.Second} overlaps {pair.First}"
        );

        // A run begins a moment after it was planned, so on a busy machine one process may begin two runs in one second.
        Offenders.AssertNone(
            from pair in runs.Zip(runs.Skip(1))
            where pair.First.Process != pair.Second.Process
            where pair.First.Began.ToUnixTimeSeconds() == pair.Second.Began.ToUnixTimeSeconds()
            select $"{pair.Second} repeats {pair.First}"
        );
        Assert.Contains(runs, run => run.Process is >= Instances and < 2 * Instances);
    }

    [Fact]
    public async Task Release_459_continues_from_the_file_that_today_has_written()
    {
        await AddAsync(Old.WithLibrariesOfToday, file: "shared");
        await RunsAgainAsync();
        await StopAsync(0);
        var lines = await File.ReadAllLinesAsync(_folder["shared"], Deadline.Token);
        Assert.StartsWith("schedule ", lines[1]);

        await AddAsync(Old.WithOwnLibraries, file: "shared", settleTime: "01:00:00");

        JsonElement known = default;
        await UntilAsync(
            async () => (known = await _serving[0].Process.AskAsync("last-run")).GetString() is not null,
            "the release knows the last run"
        );
        Assert.Equal(lines[0], $"ran {known.GetDateTimeOffset().UtcDateTime:O}");
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_started.Select(process => process.DisposeAsync().AsTask()));
        _folder.Dispose();
    }

    private static Task UntilAsync(Func<Task<bool>> holds, string what) =>
        Deadline.PollAsync(holds, () => what, MemberProcess.LookPause);

    private async Task ReplaceAllAsync(ReleasedProgram program)
    {
        for (var count = 0; count < Instances; count++)
        {
            await AddAsync(program);
            await RunsAgainAsync();
            await StopAsync(0);
            await RunsAgainAsync();
        }
    }

    private async Task AddAsync(ReleasedProgram program, string? file = null, string settleTime = "00:00:02")
    {
        var seed = $"{_serving.LastOrDefault().Address}";
        var process = new MemberProcess(
            program,
            "reports",
            settleTime,
            seed,
            _folder[file ?? $"{_started.Count}"]
        );
        _started.Add(process);
        _serving.Add((process, await process.StartedAsync()));
    }

    private async Task StopAsync(int index)
    {
        var (process, _) = _serving[index];
        _serving.RemoveAt(index);
        _runsOfStopped.AddRange(await RunsAsync(process, "stop"));
        await process.LeaveAsync();
    }

    /// <summary>Waits for the end of a run that begins from now on.</summary>
    private Task RunsAgainAsync()
    {
        var since = DateTimeOffset.UtcNow;

        return UntilAsync(
            async () =>
            {
                var runs = await Task.WhenAll(_serving.Select(one => RunsAsync(one.Process, "runs")));
                return runs.SelectMany(own => own).Any(run => run.Began > since);
            },
            $"the job runs after {_started.Count} processes have started, of which {_serving.Count} serve"
        );
    }

    private async Task<IEnumerable<Run>> RunsAsync(MemberProcess process, string command) =>
        (await process.AskAsync(command))
            .Deserialize<Run[]>()!
            .Select(run => run with { Process = _started.IndexOf(process) });

    /// <summary>A run, with the place of its process in the order of their starts.</summary>
    private sealed record Run(DateTimeOffset Began, DateTimeOffset Ended, int Process)
    {
        public override string ToString() => $"process {Process}, {Began:mm:ss.fff} to {Ended:mm:ss.fff}";
    }
}
