using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Swim.Host;

/// <summary>The dashboard page of the witness: whether each member can use it, and what it shows of the silent ones.</summary>
internal sealed class WitnessPage : IDashboardPage
{
    private static readonly PageColumn[] Columns =
    [
        new("member", "Member", PageColumnKind.Member),
        new("status", "Status", PageColumnKind.Status)
        {
            Tones = new Dictionary<string, PageTone>
            {
                ["ok"] = PageTone.Good,
                ["none"] = PageTone.Warning,
                ["failing"] = PageTone.Bad,
                ["cut-off"] = PageTone.Bad,
                ["gone"] = PageTone.Warning,
            },
        },
        new("table", "Table"),
        new("renewedAt", "Renewed", PageColumnKind.Time),
        new("statementSeconds", "Took", PageColumnKind.Seconds),
        new("because", "Because", PageColumnKind.Detail),
    ];

    public string Name => "witness";

    /// <summary>It is set when the host starts, except in a test host.</summary>
    public ExtensionDriver<WitnessKeeper>? Keeper { get; set; }

    public JsonNode? Report()
    {
        if (Keeper is null)
        {
            return null;
        }

        using var scope = Keeper.Enter();
        return JsonSerializer.SerializeToNode(scope.Extension.Report(), WitnessJson.Default.WitnessReport);
    }

    public ValueTask<PageContent?> ReadAsync(PageRequest request, CancellationToken cancellationToken)
    {
        var snapshot = request.Snapshot;
        var reported =
            from report in request.Reports
            let state = report.Read(WitnessJson.Default.WitnessReport)
            where state is not null
            select (report.Member, State: state);
        var lacking =
            from member in snapshot.Members
            where !MemberWitness.IsUsedBy(snapshot.GetMetadata(member.Identity))
            select (Member: PageMember.Of(snapshot, member.Identity), State: (WitnessReport?)null);
        var all = reported.Concat(lacking).OrderBy(one => one.Member, PageOrder.OfMembers).ToList();
        var failing = all.FindAll(one => one.State?.Trouble is not null);

        return new(
            Keeper is null
                ? null
                : new PageContent(
                    "Witness",
                    [new("members", "Members", Columns, [.. all.Select(RowOf), .. SilentRows(snapshot)])]
                )
                {
                    Summary =
                        "The witness tells a lost machine from a partition, if all members of a job or a cache can use it.",
                    Troubles = failing.Count == 0 ? [] : [TroubleOf(failing)],
                }
        );
    }

    /// <summary>The rows are read only on request, so the first look may not have them yet.</summary>
    private IEnumerable<JsonObject> SilentRows(SwimSnapshot<NodeIdentity> snapshot)
    {
        var member = Keeper!.Member;
        var witness = MemberWitness.Of(member);
        var silent = snapshot
            .MembershipState.Select(record => record.Identity)
            .Where(identity => member.StateOf(identity) is { Standing: Standing.Silent, HasEnded: false })
            .ToList();

        if (silent.Count > 0)
        {
            witness.Watch();
        }

        foreach (var identity in silent)
        {
            var (status, because) = witness.Rows.GetValueOrDefault(identity) switch
            {
                { IsRenewed: true } => (
                    "cut-off",
                    "It does not answer, but renews its row, so it runs behind a partition."
                ),
                { QuietUntil: not null } => (
                    "gone",
                    "It does not answer, and its row has expired, so it has ended or has lost the database too."
                ),
                _ => (
                    "silent",
                    "It does not answer. If it has a row, that shows within ten seconds whether it runs."
                ),
            };
            yield return new()
            {
                ["member"] = PageMember.Of(snapshot, identity).ToJson(),
                ["status"] = status,
                ["because"] = because,
            };
        }
    }

    /// <summary>One sentence stands for all members, because a database that is down fails for all.</summary>
    private static PageTrouble TroubleOf(List<(PageMember Member, WitnessReport? State)> failing)
    {
        var others = failing.Count == 1 ? "" : $" and {failing.Count - 1} more";
        return new(
            PageTone.Warning,
            $"The witness cannot be used at {failing[0].Member}{others}. {failing[0].State!.Trouble}"
        );
    }

    private static JsonObject RowOf((PageMember Member, WitnessReport? State) one) =>
        new()
        {
            ["member"] = one.Member.ToJson(),
            ["status"] = one.State switch
            {
                null => "none",
                { Trouble: not null } => "failing",
                { RenewedAt: null } => "starting",
                _ => "ok",
            },
            ["table"] = one.State?.Table,
            ["renewedAt"] = one.State?.RenewedAt,
            ["statementSeconds"] = one.State?.StatementSeconds,
            ["because"] = one.State is null ? "It does not call AddDatabaseWitness." : one.State.Trouble,
        };
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(WitnessReport))]
internal sealed partial class WitnessJson : JsonSerializerContext;
