using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Swim.Host;

namespace Swim.Web.RateLimiting;

/// <summary>The statistics of one limit at one instance, since that instance started.</summary>
internal sealed record LimitReport(
    string Name,
    string Rule,
    long Granted,
    long Refused,
    long Shared,
    int Keys,
    long Forgotten
)
{
    /// <summary>Whether counts were forgotten in the last minute.</summary>
    public bool IsFull { get; init; }
}

/// <param name="Limits">The limits that have had requests at an instance.</param>
/// <param name="SilentOwners">The number of owners that do not answer this instance.</param>
/// <param name="Since">When the instance began to count.</param>
internal sealed record LimitsReport(LimitReport[] Limits, int SilentOwners, DateTimeOffset Since);

[JsonSerializable(typeof(LimitsReport))]
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
internal sealed partial class LimitJson : JsonSerializerContext;

/// <summary>The dashboard page of rate limits. It shows no keys, because the instances have only their hashes.</summary>
internal sealed class LimitsPage(Func<LimitsReport> report) : IDashboardPage
{
    public const string PageName = "limits";

    private static readonly TableLayout<MemberLimit[]> Named = new TableLayout<MemberLimit[]>().Text(
        "name",
        "Limit",
        parts => parts[0].Limit.Name
    );

    private static readonly TableLayout<MemberLimit[]> Totals = WithCounts(
        Named.Text("rule", "Latest rule", parts => RulesOf(parts))
    );

    private static readonly TableLayout<MemberLimit[]> Members = WithCounts(
        Named.Member("member", "Member", parts => parts[0].Member)
    );

    public string Name => PageName;

    public static string TextOf(LimitRule rule) =>
        rule switch
        {
            { Kind: LimitKind.Window, Segments: 1 } => $"{rule.Limit} in {Duration(rule.Window)}",
            { Kind: LimitKind.Window } => $"{rule.Limit} in {Duration(rule.Window)}, sliding",
            { Kind: LimitKind.Bucket } =>
                $"{rule.Refill} in {Duration(rule.Period)}, up to {rule.Limit} at once",
            { Kind: LimitKind.Concurrency } => $"{rule.Limit} at a time",
            _ => "",
        };

    public JsonNode? Report() => JsonSerializer.SerializeToNode(report(), LimitJson.Default.LimitsReport);

    public ValueTask<PageContent?> ReadAsync(PageRequest request, CancellationToken cancellationToken)
    {
        var reports = (
            from one in request.Reports.OrderBy(one => one.Member, PageOrder.OfMembers)
            let own = one.Read(LimitJson.Default.LimitsReport)
            where own?.Limits.Contains(null) == false
            select (one.Member, Report: own)
        ).ToList();
        var limits = reports
            .SelectMany(one =>
                one.Report.Limits.Select(limit => new MemberLimit(one.Member, limit, one.Report.Since))
            )
            .OrderBy(one => one.Limit.Name, StringComparer.Ordinal)
            .ToList();
        var byName = limits.GroupBy(one => one.Limit.Name).ToList();
        PageTable[] tables =
        [
            Totals.ToTable(
                "limits",
                "Rate limits",
                byName.Select(limit => limit.ToArray()),
                "No rate limit has had a request yet."
            ),
            // The table above explains the columns already.
            Members.ToTable("members", "Rate limits by member", limits.Chunk(1)) with
            {
                Columns = [.. Members.Columns.Select(column => column with { Explanation = null })],
            },
        ];
        var silent = reports
            .Where(one => one.Report.SilentOwners > 0)
            .Select(one =>
                $"{one.Member} gets no answers from another instance, so it allows only its local quota of some keys."
            );
        var full = byName
            .Where(limit => limit.Any(one => one.Limit.IsFull))
            .Select(limit =>
                $"The rate limit {limit.Key} has more keys than MaxKeys, so some counts are forgotten."
            );

        return new(
            new PageContent("Rate limits", tables)
            {
                Troubles = [.. silent.Concat(full).Select(text => new PageTrouble(PageTone.Warning, text))],
            }
        );
    }

    private static string Duration(long ticks) =>
        FormattableString.Invariant($"{TimeSpan.FromTicks(ticks).TotalSeconds:0.###} s");

    private static string RulesOf(MemberLimit[] parts) =>
        string.Join("; ", parts.Select(part => part.Limit.Rule).Where(rule => rule.Length > 0).Distinct());

    // The sums are doubles, so that numbers from other members cannot make a sum overflow.
    private static TableLayout<MemberLimit[]> WithCounts(TableLayout<MemberLimit[]> layout) =>
        layout
            .Number("granted", "Granted", parts => parts.Sum(part => (double)part.Limit.Granted))
            .Number("refused", "Refused", parts => parts.Sum(part => (double)part.Limit.Refused))
            .Number("shared", "Decided locally", parts => parts.Sum(part => (double)part.Limit.Shared))
            .Explain(
                "Requests that a member decided by its local quota of the limit, because the member that counts the key did not answer in time, or before it had joined."
            )
            .Number("keys", "Active keys", parts => parts.Sum(part => (double)part.Limit.Keys))
            .Explain("Users, addresses or other keys that have permits in use now.")
            .Number("forgotten", "Evicted keys", parts => parts.Sum(part => (double)part.Limit.Forgotten))
            .Explain("Keys whose count was lost, because the limit had more keys than MaxKeys.")
            .Time("since", "Counting since", parts => parts.Min(part => part.Since))
            .Explain("The start of the member that has run longest. A member's numbers end when it stops.");

    private sealed record MemberLimit(PageMember Member, LimitReport Limit, DateTimeOffset Since);
}
