namespace Swim.Compatibility.Tests.Lists;

/// <summary>
/// Checks the names that only running features show. The tour, a program of the newest release, uses all features, here with today's libraries.
/// </summary>
public sealed class FeatureListTests
{
    private const string LogPrefix = "log ";

    private static readonly Lazy<Task<string[]>> Names = new(ReadNamesAsync);

    [Fact]
    public async Task Every_metric_span_and_page_field_of_the_features_of_the_release_is_still_there() =>
        ReleasedList.AssertKept(
            "features",
            (await Names.Value).Where(name => !name.StartsWith(LogPrefix, StringComparison.Ordinal))
        );

    [Fact]
    public async Task Every_log_category_of_the_release_is_still_used() =>
        ReleasedList.AssertKept("log-categories", await LogCategoriesAsync());

    /// <summary>Several places make the logger of one category, so the test above misses a change in only one of them.</summary>
    [Fact]
    public async Task Every_log_category_of_Swim_is_in_the_manual()
    {
        var manual = await File.ReadAllTextAsync(RepositoryFiles.PathOf("docs", "logs.md"), Deadline.Token);

        // A job or a worker logs under the name of its class, which is one of the tour.
        Offenders.AssertNone(
            from category in await LogCategoriesAsync()
            where !category.StartsWith("Swim.Released.", StringComparison.Ordinal)
            where !manual.Contains($"`{category}`", StringComparison.Ordinal)
            select $"docs/logs.md does not name the category {category}"
        );
    }

    private static async Task<IEnumerable<string>> LogCategoriesAsync() =>
        from name in await Names.Value
        where name.StartsWith(LogPrefix, StringComparison.Ordinal)
        select name[LogPrefix.Length..];

    private static async Task<string[]> ReadNamesAsync()
    {
        var output = await Release.All[^1].WithLibrariesOfToday.RunAsync("names");
        return output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
    }
}
