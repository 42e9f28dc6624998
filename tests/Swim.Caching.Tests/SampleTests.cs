using System.Diagnostics;

namespace Swim.Caching.Tests;

/// <summary>Three processes of the sample, with the defaults, while a price changes ten times a second.</summary>
[Trait("Tier", "Long")]
public sealed class SampleTests : IAsyncDisposable
{
    private static readonly TimeSpan Stated = new ClusterCacheOptions().MaxStaleTime;

    private readonly Folder _store = new();
    private readonly HttpClient _http = new();
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly List<SampleProcess> _processes = [];

    // When each price was replaced by the next.
    private readonly List<TimeSpan> _replacedAt = [];
    private TimeSpan _stalest;

    [Fact]
    public async Task No_old_price_is_served_for_longer_than_stated_while_one_is_paused_and_one_restarts()
    {
        var first = await StartAsync("127.0.0.1:0", "");
        var second = await StartAsync("127.0.0.1:0", first.Address);
        var third = await StartAsync("127.0.0.1:0", first.Address);
        await ChangeAsync(() => _replacedAt.Count >= 20, first, second, third);

        await second.Process.SignalAsync("STOP");
        var pausedAt = _clock.Elapsed;
        await third.Process.KillAsync();
        var restarting = StartAsync(third.Address, first.Address);
        await ChangeAsync(() => restarting.IsCompleted, first);
        third = await restarting;
        await ChangeAsync(() => _clock.Elapsed - pausedAt > Stated * 1.2, first, third);

        await second.Process.SignalAsync("CONT");
        var resumedAt = _clock.Elapsed;
        await ReadAsync(second);
        await ChangeAsync(() => _clock.Elapsed - resumedAt > Stated / 5, third, first, second);

        foreach (var instance in new[] { first, second, third })
        {
            // Reading fails once the stated time is over.
            while (await ReadAsync(instance) < _replacedAt.Count) { }
        }

        TestContext.Current.TestOutputHelper?.WriteLine(
            $"{_replacedAt.Count} prices, the stalest after {_stalest}"
        );
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_processes.Select(process => process.DisposeAsync().AsTask()));
        _http.Dispose();
        _store.Dispose();
    }

    /// <summary>Changes the price at the first, and reads it at all.</summary>
    private async Task ChangeAsync(Func<bool> isOver, params Running[] instances)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(100));

        while (!isOver() && await pace.WaitForNextTickAsync(Deadline.Token))
        {
            using var answer = await _http.PutAsync(
                $"{instances[0].Url}prices/1/{_replacedAt.Count + 1}",
                null,
                Deadline.Token
            );
            answer.EnsureSuccessStatusCode();
            _replacedAt.Add(_clock.Elapsed);

            foreach (var instance in instances)
            {
                await ReadAsync(instance);
            }
        }
    }

    private async Task<int> ReadAsync(Running instance)
    {
        var askedAt = _clock.Elapsed;
        var price = int.Parse(await _http.GetStringAsync($"{instance.Url}prices/1", Deadline.Token));

        if (price < _replacedAt.Count && askedAt - _replacedAt[price] > _stalest)
        {
            _stalest = askedAt - _replacedAt[price];
            Assert.InRange(_stalest, TimeSpan.Zero, Stated);
        }

        return price;
    }

    private async Task<Running> StartAsync(string bind, string seed)
    {
        var process = new SampleProcess(
            "Prices",
            "--environment=Development",
            "--Urls=http://127.0.0.1:0",
            $"--Store={_store["prices"]}",
            $"--Swim:Bind={bind}",
            $"--Swim:Seeds={seed}",
            "--Logging:LogLevel:Microsoft.AspNetCore=Warning"
        );
        _processes.Add(process);
        var url = await process.ListensAsync();
        var line = await process.LineAsync("listens on ");
        return new Running(process, url, line.Split("listens on ")[1].Split(';')[0]);
    }

    private sealed record Running(SampleProcess Process, Uri Url, string Address);
}
