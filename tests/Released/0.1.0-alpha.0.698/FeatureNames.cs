using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;

namespace Swim.Released.User;

/// <content>It listens while the tour uses the features of the release that the program is compiled against.</content>
internal static partial class FeatureNames
{
    private static readonly ConcurrentDictionary<string, bool> Names = [];

    /// <summary>Notes the category of each logger that Swim asks for, and writes no entries.</summary>
    public static ILoggerProvider LogCategories { get; } = new CategoryListener();

    static partial void Start(ref Task<int> running) => running = PrintAsync();

    private static async Task<int> PrintAsync()
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        using var metrics = ListenToMetrics();
        using var spans = ListenToSpans();
        var output = Console.Out;
        Console.SetOut(TextWriter.Null);
        await Tour.UseNewFeaturesAsync(InspectAsync, deadline.Token);
        await output.WriteLineAsync(string.Join('\n', Names.Keys.Order(StringComparer.Ordinal)));
        return 0;

        async Task InspectAsync(TourSite site)
        {
            metrics.RecordObservableInstruments();

            foreach (var page in TourSite.Pages)
            {
                var json = await site.Http.GetStringAsync($"/swim/pages/{page}", deadline.Token);
                AddPage(page, JsonElement.Parse(json));
            }
        }
    }

    private static MeterListener ListenToMetrics()
    {
        var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, listens) =>
        {
            if (instrument.Meter.Name == "Swim")
            {
                var kind = instrument.GetType().Name.Split('`')[0];
                Add($"metric {instrument.Name}: {kind} of {instrument.Unit}");
                listens.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<int>((instrument, _, tags, _) => Add(instrument, tags));
        listener.SetMeasurementEventCallback<long>((instrument, _, tags, _) => Add(instrument, tags));
        listener.SetMeasurementEventCallback<double>((instrument, _, tags, _) => Add(instrument, tags));
        listener.Start();
        return listener;
    }

    private static ActivityListener ListenToSpans()
    {
        var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "Swim",
            Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = Add,
        };
        ActivitySource.AddActivityListener(listener);
        return listener;
    }

    private static void Add(string name) => Names[name] = true;

    private static void Add(Instrument instrument, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        if (TourSite.Measured.Any(prefix => instrument.Name.StartsWith(prefix, StringComparison.Ordinal)))
        {
            // Which operations fail differs from run to run.
            foreach (var tag in tags.ToArray().Where(tag => tag.Key != "error.type"))
            {
                Add($"metric {instrument.Name} {tag.Key}");
            }
        }
    }

    /// <summary>Only the spans of the tour's own messages count, because the names of Swim's messages are not promised.</summary>
    private static void Add(Activity span)
    {
        if (span.OperationName.Split(' ') is [_, "news" or "shout"])
        {
            Add($"span {span.OperationName}: {span.Kind}");

            foreach (var (name, _) in span.TagObjects)
            {
                Add($"span {span.OperationName} {name}");
            }
        }
    }

    private static void AddPage(string name, JsonElement page)
    {
        foreach (var field in page.EnumerateObject())
        {
            Add($"page .{field.Name}");
        }

        foreach (var table in page.GetProperty("tables").EnumerateArray())
        {
            var prefix = $"page {name} .{table.GetProperty("name")}[]";

            foreach (var column in table.GetProperty("columns").EnumerateArray())
            {
                Add($"{prefix}.{column.GetProperty("field")}");
            }

            foreach (
                var field in table
                    .GetProperty("rows")
                    .EnumerateArray()
                    .SelectMany(row => row.EnumerateObject())
            )
            {
                Add($"{prefix}.{field.Name}");
            }
        }
    }

    private sealed class CategoryListener : ILoggerProvider
    {
        public ILogger CreateLogger(string categoryName)
        {
            // ASP.NET Core has a logger with the name of the application, which also begins with Swim.
            if (
                categoryName.StartsWith("Swim", StringComparison.Ordinal)
                && categoryName != typeof(Tour).Assembly.GetName().Name
            )
            {
                Add($"log {categoryName}");
            }

            return NullLogger.Instance;
        }

        public void Dispose() { }
    }
}
