namespace Swim.Compatibility.Tests.Lists;

/// <summary>The metrics, spans and dashboard pages of messages, jobs, caches, SignalR and forwarding.</summary>
public sealed class FeatureListTests
{
    [Fact]
    public async Task Every_metric_span_and_page_field_of_the_features_of_the_release_is_still_there()
    {
        var names = await Release.Of(Release.V698).WithLibrariesOfToday.RunAsync("names");

        ReleasedList.AssertKept(
            "features",
            names.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries),
            since: Release.V698
        );
    }
}
