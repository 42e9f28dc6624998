using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;

namespace Swim.Released.User;

/// <content>It listens while the web applications of the tour use their features.</content>
internal static partial class FeatureNames
{
    private static readonly ConcurrentDictionary<string, bool> Names = [];

    private static string[] _measured = [];
    private static MeterListener? _metrics;

    /// <summary>Notes the category of each logger that Swim asks for, and writes no entries.</summary>
    public static ILoggerProvider LogCategories { get; } = new CategoryListener();

    static partial void Start(ref Task<int> running) => running = PrintAsync();

    /// <summary>Notes the attributes of the metrics that have these prefixes.</summary>
    public static void Measure(string[] prefixes) => _measured = prefixes;

    /// <summary>Notes the observable metrics and the fields of some pages, after a part of the tour has used its features.</summary>
    public static async Task InspectAsync(HttpClient site, string[] pages, CancellationToken stop)
    {
        if (_metrics is null)
        {
            return;
        }

        _metrics.RecordObservableInstruments();

        foreach (var page in pages)
        {
            AddPage(page, JsonElement.Parse(await site.GetStringAsync($"/swim/pages/{page}", stop)));
        }
    }

    private static async Task<int> PrintAsync()
    {
        using var metrics = _metrics = ListenToMetrics();
        using var spans = ListenToSpans();
        var output = Console.Out;
        Console.SetOut(TextWriter.Null);

        foreach (var name in Tour.Additions.Keys.Intersect(["web", "workers"]))
        {
            await Tour.RunAdditionAsync(name);
        }

        await output.WriteLineAsync(string.Join('\n', Names.Keys.Order(StringComparer.Ordinal)));
        return 0;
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
        if (_measured.Any(prefix => instrument.Name.StartsWith(prefix, StringComparison.Ordinal)))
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
