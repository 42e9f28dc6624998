using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Host;
using static Swim.Host.PageDocument;

namespace Swim.Caching;

/// <summary>The dashboard page of caches: removals and their delay, and when and why an instance has cleared its memory.</summary>
internal sealed class CachesPage : IDashboardPage
{
    public const string PageName = "caches";

    private const string TopicPrefix = "cache.";

    // After a clearing every read goes to the database until the memory has filled again, so it is reported as a problem for this long.
    private static readonly TimeSpan RefillTime = TimeSpan.FromMinutes(5);

    private static readonly Dictionary<string, PageTone> Tones = new()
    {
        ["ok"] = PageTone.Good,
        ["cleared"] = PageTone.Warning,
        ["degraded"] = PageTone.Bad,
    };

    private static readonly TableLayout<IGrouping<string, Instance>> Caches = new TableLayout<
        IGrouping<string, Instance>
    >()
        .Text("name", "Cache", all => all.Key)
        .Status(Tones, all => WordOf(all.Max(one => one.Condition)))
        .Number("instances", "Instances", all => all.Count())
        .Number("removals", "Removals", all => all.Sum(one => one.Cache.Sent))
        .Seconds("medianDelaySeconds", "Delay", all => MedianDelayOf(all))
        .Seconds("maxDelaySeconds", "Longest", all => all.Max(one => one.Cache.MaxDelay))
        .Number("clearings", "Clearings", all => all.Sum(one => one.Cache.Clearings));

    private static readonly TableLayout<ClearedInstance> Clearings = new TableLayout<ClearedInstance>()
        .Text("cache", "Cache", one => one.Instance.Name)
        .Member("member", "Member", one => one.Instance.Member)
        .Time("at", "Cleared", one => one.Clearing.At)
        .Text("reason", "Reason", one => one.Clearing.Reason)
        .Detail("because", "Because", one => one.Clearing.Why);

    private static readonly TableLayout<Instance> Instances = new TableLayout<Instance>()
        .Text("cache", "Cache", one => one.Name)
        .Member("member", "Member", one => one.Member)
        .Status(Tones, one => WordOf(one.Condition))
        .Number("sent", "Sent", one => one.Cache.Sent)
        .Number("applied", "Applied", one => one.Cache.Applied)
        .Seconds("medianDelaySeconds", "Delay", one => one.Cache.MedianDelay)
        .Hidden("maxDelaySeconds", one => one.Cache.MaxDelay)
        .Number("clearings", "Clearings", one => one.Cache.Clearings)
        .Detail("because", "Because", one => one.Cache.Doubt);

    private ImmutableList<Backplane> _backplanes = [];

    // In rising order of concern.
    private enum Condition
    {
        Ok,
        Syncing,
        Cleared,
        Degraded,
    }

    public string Name => PageName;

    public void Add(Backplane backplane) =>
        ImmutableInterlocked.Update(ref _backplanes, all => all.Add(backplane));

    public JsonNode? Report() =>
        JsonSerializer.SerializeToNode(
            [.. _backplanes.Select(backplane => backplane.Report())],
            CacheJson.Default.CacheReportArray
        );

    public ValueTask<PageContent?> ReadAsync(PageRequest request, CancellationToken cancellationToken)
    {
        var all = request
            .Reports.SelectMany(
                report => report.Read(CacheJson.Default.CacheReportArray) ?? [],
                (report, cache) => new Instance(report.Member, cache, ConditionOf(cache, request.Now))
            )
            .OrderByDescending(one => one.Condition)
            .ThenBy(one => one.Name, StringComparer.Ordinal)
            .ThenBy(one => one.Member, PageOrder.OfMembers)
            .ToList();
        var chosen = all.FindAll(one =>
            one.Name.Contains(request.LookUp ?? "", StringComparison.OrdinalIgnoreCase)
        );
        var clearings =
            from instance in chosen
            from clearing in instance.Cache.RecentClearings
            orderby clearing.At descending
            select new ClearedInstance(instance, clearing);

        return new(
            new PageContent(
                "Caches",
                [
                    Caches.ToTable(
                        "caches",
                        "Caches",
                        chosen.GroupBy(one => one.Name),
                        "No cache has this text in its name."
                    ),
                    Clearings.ToTable(
                        "clearings",
                        "Recent clearings",
                        clearings,
                        chosen.Count > 0 ? "No instance has had to clear its memory." : null
                    ),
                    Instances.ToTable("instances", "Instances", chosen),
                ]
            )
            {
                Summary =
                    "Each instance counts from its start. The delay is the time that a removal takes to reach another instance.",
                LookUpLabel = "Part of a name",
                Troubles =
                [
                    .. all.Where(one => one.Condition >= Condition.Cleared)
                        .GroupBy(one => (one.Name, one.Condition, RemovalAdviceOf(one.Cache)))
                        .Select(same => TroubleOf([.. same])),
                ],
            }
        );
    }

    private static Condition ConditionOf(CacheReport cache, DateTimeOffset now) =>
        cache switch
        {
            { Doubt: not null } => Condition.Degraded,
            { RecentClearings: [.., var last] } when now - last.At < RefillTime => Condition.Cleared,
            { IsTrusted: false } => Condition.Syncing,
            _ => Condition.Ok,
        };

    /// <summary>
    /// Returns the text by which troubles are kept apart if it may ask to remove processes. Strict instances may wait for different processes, and an
    /// operator needs the commands for all of them.
    /// </summary>
    private static string? RemovalAdviceOf(CacheReport cache) => cache.AsksForRemoval ? cache.Doubt : null;

    /// <summary>One sentence for all instances of a cache that are in the same condition, because one crash clears them all.</summary>
    private static PageTrouble TroubleOf(List<Instance> instances)
    {
        var one = instances.MaxBy(instance => instance.Cache.RecentClearings.LastOrDefault()?.At)
            ?? instances[0];
        var others = instances.Count == 1 ? "" : $" It happened at {instances.Count} instances in all.";

        return one.Cache.Doubt is { } doubt
            ? new(
                PageTone.Bad,
                $"The cache {one.Name} keeps entries only briefly at {one.Member}, because {doubt}.{others}"
            )
            : new(
                PageTone.Warning,
                $"The cache {one.Name} was cleared at {one.Member}, because {one.Cache.RecentClearings[^1].Why}.{others}"
            );
    }

    private static double? MedianDelayOf(IEnumerable<Instance> instances)
    {
        var medians = instances.Select(one => one.Cache.MedianDelay).OfType<double>().Order().ToList();
        return medians.Count == 0 ? null : medians[medians.Count / 2];
    }

    private sealed record ClearedInstance(Instance Instance, Clearing Clearing);

    private sealed record Instance(PageMember Member, CacheReport Cache, Condition Condition)
    {
        public string Name =>
            Cache.Topic.StartsWith(TopicPrefix, StringComparison.Ordinal)
                ? Cache.Topic[TopicPrefix.Length..]
                : Cache.Topic;
    }
}
