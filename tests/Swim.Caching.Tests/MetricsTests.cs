using System.Diagnostics.Metrics;
using System.Text.RegularExpressions;

namespace Swim.Caching.Tests;

/// <summary>What a cache does shows in its metrics, as <c>docs/cache-telemetry.md</c> says.</summary>
public sealed class MetricsTests
{
    [Fact]
    public async Task Removals_and_clearings_are_counted_as_the_table_says()
    {
        await using var first = await Instance.StartAsync();
        await using var second = await Instance.StartAsync(first);
        await first.Cache.RemoveAsync(["a1", "a2", "a3"], Deadline.Token);
        await second.Cache.ChangeAsync("b");
        await Task.WhenAll(first.AppliesAsync(1), second.AppliesAsync(3));

        // A clearing of an empty memory costs nothing, and is not counted.
        second.Clear();
        await second.GetAsync("a1", "old");
        second.Clear();

        string[] counters =
        [
            "swim.cache.removals.sent",
            "swim.cache.removals.applied",
            "swim.cache.clearings",
        ];
        Assert.Equal([3, 1, 0], counters.Select(name => first.Meters.Sum(name)));
        Assert.Equal([1, 3, 1], counters.Select(name => second.Meters.Sum(name)));
        Assert.InRange(
            second.Meters.Sum("swim.cache.removal.delay"),
            double.Epsilon,
            Deadline.Longest.TotalSeconds
        );
        Assert.Equal(
            Documented().Order(),
            second
                .Meters.Attributes.Select(one =>
                    Row(one.Key.Name, KindOf(one.Key), one.Key.Unit, one.Value.Keys)
                )
                .Order()
        );
    }

    private static string KindOf(Instrument instrument) =>
        instrument switch
        {
            Counter<long> => "counter",
            Histogram<double> => "histogram",
            ObservableGauge<int> => "gauge",
            _ => instrument.GetType().Name,
        };

    /// <summary>Each attribute in the table is one of the metric, except that only members with a name have <c>swim.node.name</c>.</summary>
    private static string Row(string name, string kind, string? unit, IEnumerable<string> attributes) =>
        $"{name} | {kind} | {unit} | {string.Join(' ', attributes.Except(["swim.node.name"]).Order())}";

    private static IEnumerable<string> Documented() =>
        from line in RepositoryFiles.Read("docs/cache-telemetry.md").Split('\n')
        where line.StartsWith("| `swim.cache.")
        let cells = line.Replace("`", "").Split('|', StringSplitOptions.TrimEntries)
        select Row(
            cells[1],
            cells[2],
            cells[3],
            Regex.Matches(cells[4], @"[a-z_]+(\.[a-z_]+)+").Select(match => match.Value)
        );
}
