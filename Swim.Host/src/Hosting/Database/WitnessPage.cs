using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Swim.Host;

/// <summary>The dashboard page of the witness: whether each member can use it.</summary>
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
            },
        },
        new("table", "Table"),
        new("renewedAt", "Renewed", PageColumnKind.Time),
        new("statementSeconds", "Took", PageColumnKind.Seconds),
        new("tiesWon", "Ties won", PageColumnKind.Number),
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

        using var turn = Keeper.Enter();
        return JsonSerializer.SerializeToNode(turn.Extension.Report(), WitnessJson.Default.WitnessReport);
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
                : new PageContent("Witness", [new("members", "Members", Columns, all.ConvertAll(RowOf))])
                {
                    Summary =
                        "The witness tells a lost machine from a partition, if all members of a job or a cache can use it.",
                    Troubles = failing.Count == 0 ? [] : [TroubleOf(failing)],
                }
        );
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
            ["tiesWon"] = one.State?.TiesWon,
            ["because"] = one.State is null ? "It does not call AddDatabaseWitness." : one.State.Trouble,
        };
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(WitnessReport))]
internal sealed partial class WitnessJson : JsonSerializerContext;
