namespace Swim.Compatibility.Tests.Mixed;

/// <summary>
/// Three processes of a service are replaced one by one, from the previous release to today and back, while a price changes.
/// </summary>
[Collection(nameof(MixedClusters))]
public sealed class CacheUpgradeTests : IAsyncDisposable
{
    private const int Instances = 3;

    private static readonly TimeSpan MaxStaleTime = TimeSpan.FromSeconds(5);

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly List<MemberProcess> _started = [];
    private readonly List<(MemberProcess Process, IPEndPoint Address)> _serving = [];

    // The times at which the price changed. The number of entries is the current price.
    private readonly List<TimeSpan> _replacedAt = [];
    private TimeSpan _stalest;

    private IEnumerable<MemberProcess> Serving => _serving.Select(one => one.Process);

    [Fact]
    public async Task Removals_reach_all_instances_during_an_upgrade_and_a_rollback()
    {
        for (var count = 0; count < Instances; count++)
        {
            await AddAsync(ReleasedProgram.Previous);
        }

        await ReplaceAllAsync(ReleasedProgram.Today);
        await ReplaceAllAsync(ReleasedProgram.Previous);

        TestContext.Current.TestOutputHelper?.WriteLine(
            $"{_replacedAt.Count} prices, the stalest after {_stalest}"
        );
    }

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_started.Select(process => process.DisposeAsync().AsTask()));

    private async Task ReplaceAllAsync(ReleasedProgram program)
    {
        for (var count = 0; count < Instances; count++)
        {
            await AddAsync(program);

            // The oldest and the newest instance have different libraries now.
            await RemovalArrivesAsync(Serving.First(), Serving.Last());
            await RemovalArrivesAsync(Serving.Last(), Serving.First());

            // The leaving instance makes the last change, so the removal for that change may be lost when the instance stops.
            var leaving = Serving.First();
            await ChangeAsync(leaving);
            _serving.RemoveAt(0);
            var ending = leaving.LeaveAsync();
            await AllAreFreshAsync();
            await ChangeUntilAsync(() => ending.IsCompleted);
            await ending;
        }
    }

    private async Task AddAsync(ReleasedProgram program)
    {
        var process = new MemberProcess(
            program,
            "prices",
            $"{MaxStaleTime}",
            $"{_serving.LastOrDefault().Address}"
        );
        _started.Add(process);
        var starting = process.StartedAsync();
        await ChangeUntilAsync(() => starting.IsCompleted);
        _serving.Add((process, await starting));
    }

    /// <summary>
    /// Checks that the removals of a key and of a tag arrive. Clearing the whole cache also brings the new price, so the check repeats until a second
    /// entry has stayed cached.
    /// </summary>
    private async Task RemovalArrivesAsync(MemberProcess from, MemberProcess to)
    {
        var deadline = _clock.Elapsed + Deadline.Generous;

        for (var inARow = 0; inARow < 2; )
        {
            Assert.True(_clock.Elapsed < deadline, "Only clearings have brought new prices.");
            await AllAreFreshAsync();
            var other = $"other{_replacedAt.Count}";
            await to.AskAsync($"read {other} kept");
            await ChangeAsync(from);
            await AllAreFreshAsync();
            inARow = (await to.AskAsync($"read {other} lost")).GetString() == "kept" ? inARow + 1 : 0;
        }
    }

    /// <summary>The instances take turns to change the price, ten times a second, and all of them read it.</summary>
    private async Task ChangeUntilAsync(Func<bool> isOver)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(100));

        while (!isOver() && _serving.Count > 0 && await pace.WaitForNextTickAsync(Deadline.Token))
        {
            await ChangeAsync(_serving[_replacedAt.Count % _serving.Count].Process);
            await AreAllFreshAsync();
        }

        await AllAreFreshAsync();
    }

    private async Task ChangeAsync(MemberProcess at)
    {
        await at.AskAsync(_replacedAt.Count % 2 == 0 ? "remove price" : "remove-tag price");
        _replacedAt.Add(_clock.Elapsed);
    }

    /// <summary>
    /// Waits until all instances read the current price. No deadline is needed, because a read fails when <see cref="MaxStaleTime"/> is over.
    /// </summary>
    private async Task AllAreFreshAsync()
    {
        using var glance = new PeriodicTimer(TimeSpan.FromMilliseconds(20));

        while (!await AreAllFreshAsync())
        {
            await glance.WaitForNextTickAsync(Deadline.Token);
        }
    }

    private async Task<bool> AreAllFreshAsync()
    {
        var areFresh = true;

        foreach (var process in Serving)
        {
            var askedAt = _clock.Elapsed;
            var price = int.Parse((await process.AskAsync($"read price {_replacedAt.Count}")).GetString()!);

            if (price < _replacedAt.Count)
            {
                areFresh = false;
                _stalest = new[] { _stalest, askedAt - _replacedAt[price] }.Max();
                Assert.True(
                    _stalest <= MaxStaleTime,
                    $"Price {price} was served {_stalest} after its change; {process}"
                );
            }
        }

        return areFresh;
    }
}
