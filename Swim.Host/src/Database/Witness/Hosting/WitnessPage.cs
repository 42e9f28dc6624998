using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Swim.Host;

/// <summary>The dashboard page of the witness: whether each member can use the witness, and what its table shows of the members that do not answer.</summary>
internal sealed class WitnessPage : IDashboardPage
{
    private static readonly Dictionary<string, PageTone> Tones = new()
    {
        ["ok"] = PageTone.Good,
        ["none"] = PageTone.Warning,
        ["failing"] = PageTone.Bad,
        ["cut-off"] = PageTone.Bad,
        ["gone"] = PageTone.Warning,
    };

    private static readonly TableLayout<Row> Members = new TableLayout<Row>()
        .Member("member", "Member", row => row.Member)
        .Status(Tones, row => row.Status)
        .Text("table", "Table", row => row.Report?.Table)
        .Time("renewedAt", "Renewed", row => row.Report?.RenewedAt)
        .Seconds("statementSeconds", "Took", row => row.Report?.StatementSeconds)
        .Detail("because", "Because", row => row.Because);

    public string Name => "witness";

    /// <summary>The driver of this member's witness; null before the host starts, and if the member does not use the database.</summary>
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
                    [Members.ToTable("members", "Members", [.. all.Select(RowOf), .. SilentRows(snapshot)])]
                )
                {
                    Summary =
                        "The witness tells a lost machine from a partition, if all members of a job or a cache can use it.",
                    Troubles = failing.Count == 0 ? [] : [TroubleOf(failing)],
                }
        );
    }

    /// <summary>Returns a row of the page for each silent member. The table is read only on request, so the first view may not have its data yet.</summary>
    private IEnumerable<Row> SilentRows(SwimSnapshot<NodeIdentity> snapshot)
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
            yield return new(PageMember.Of(snapshot, identity), status, because);
        }
    }

    /// <summary>Returns one trouble for all failing members, because a database that is down fails for all of them.</summary>
    private static PageTrouble TroubleOf(List<(PageMember Member, WitnessReport? State)> failing)
    {
        var others = failing.Count == 1 ? "" : $" and {failing.Count - 1} more";
        return new(
            PageTone.Warning,
            $"The witness cannot be used at {failing[0].Member}{others}. {failing[0].State!.Trouble}"
        );
    }

    private static Row RowOf((PageMember Member, WitnessReport? State) one) =>
        one.State switch
        {
            null => new(one.Member, "none", "It does not call AddDatabaseWitness."),
            { Trouble: { } problem } => new(one.Member, "failing", problem, one.State),
            { RenewedAt: null } => new(one.Member, "starting", null, one.State),
            _ => new(one.Member, "ok", null, one.State),
        };

    private sealed record Row(
        PageMember Member,
        string Status,
        string? Because,
        WitnessReport? Report = null
    );
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(WitnessReport))]
internal sealed partial class WitnessJson : JsonSerializerContext;
