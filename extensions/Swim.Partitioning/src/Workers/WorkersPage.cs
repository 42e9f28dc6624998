using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>The dashboard page of keyed workers. Members report only counts and their first failures, and the holder of a key is read from its lease. That holder is asked whether a listed key has finished.</summary>
internal sealed class WorkersPage(IMemberContext member) : IDashboardPage
{
    public const string PageName = "workers";
    public const int MaxRows = 50;

    private const int MaxTroubles = 10;
    private const string Held = "held";
    private const string Unassigned = "unassigned";

    private static readonly Dictionary<string, PageTone> Tones = new()
    {
        ["ok"] = PageTone.Good,
        [Held] = PageTone.Good,
        [Unassigned] = PageTone.Warning,
        ["unreachable"] = PageTone.Warning,
        ["degraded"] = PageTone.Warning,
        [KeyNote.Failing] = PageTone.Bad,
        [KeyNote.Stuck] = PageTone.Bad,
    };

    private static readonly TableLayout<IGrouping<string, Share>> Totals = new TableLayout<
        IGrouping<string, Share>
    >()
        .Text("name", "Workers", kind => kind.Key)
        .Status(Tones, StatusOf)
        .Number("keys", "Keys", kind => KeyCountOf(kind))
        .Number("running", "Running", kind => kind.Sum(share => share.Report.Running))
        .Number("failing", "Failing", kind => kind.Sum(share => share.Report.Failing))
        .Number("finished", "Finished", kind => kind.Sum(share => share.Report.Finished));

    private static readonly TableLayout<Share> Members = new TableLayout<Share>()
        .Text("name", "Workers", share => share.Report.Name)
        .Member("member", "Member", share => share.Member)
        .Number("keys", "Keys", share => share.Report.Held)
        .Number("running", "Running", share => share.Report.Running)
        .Number("failing", "Failing", share => share.Report.Failing)
        .Number("finished", "Finished", share => share.Report.Finished);

    private static readonly TableLayout<KeyRow> Keys = new TableLayout<KeyRow>()
        .Hidden("key", row => row.Key)
        .Text("keyText", "Key", row => KeyList.TextOf(row.Key))
        .Text("name", "Workers", row => row.Name)
        .Status(Tones, row => row.State)
        .Member("member", "Member", row => row.Member)
        .Hidden("failures", row => row.Note?.Failures)
        .Detail("error", "Last error", row => row.Note?.Error);

    private ImmutableList<WorkerRunner> _runners = [];

    public string Name => PageName;

    /// <summary>The number of kinds of workers at this member.</summary>
    public int Kinds => _runners.Count;

    public static WorkersPage Of(IMemberContext member) => member.GetOrAdd(_ => new WorkersPage(member));

    /// <summary>Adds workers to the page of their member.</summary>
    public static void List(IMemberContext member, WorkerRunner runner)
    {
        var page = Of(member);
        ImmutableInterlocked.Update(ref page._runners, all => all.Add(runner));
        member.Cluster?.GetPages().GetOrAdd(PageName, () => page);
    }

    public void Remove(WorkerRunner runner) =>
        ImmutableInterlocked.Update(ref _runners, all => all.Remove(runner));

    public JsonNode? Report() =>
        JsonSerializer.SerializeToNode(
            [.. _runners.Select(runner => runner.Report)],
            WorkerJson.Default.WorkerReportArray
        );

    public async ValueTask<PageContent?> ReadAsync(PageRequest request, CancellationToken cancellationToken)
    {
        List<Share> shares =
        [
            .. request
                .Reports.SelectMany(SharesIn)
                .OrderBy(share => share.Report.Name, StringComparer.Ordinal)
                .ThenBy(share => share.Member, PageOrder.OfMembers),
        ];
        var kinds = shares.GroupBy(share => share.Report.Name).ToList();
        var keys = await KeysOfAsync(shares, request, cancellationToken).ConfigureAwait(false);
        PageTable[] counts =
        [
            Totals.ToTable("workers", "Workers", kinds),
            Members.ToTable("members", "Workers by member", shares),
        ];

        return new PageContent(
            "Workers",
            string.IsNullOrEmpty(request.LookUp) ? [.. counts, keys] : [keys, .. counts]
        )
        {
            LookUpLabel = "Part of a key",
            Troubles = [.. kinds.SelectMany(TroublesOf)],
        };
    }

    public Task<PageActionResult> ActAsync(
        string action,
        string argument,
        CancellationToken cancellationToken
    ) =>
        action == FinishedKeys.Action
            ? Task.FromResult(FinishedKeys.Answer(argument, HasFinished))
            : throw new ArgumentException($"The page {Name} has no actions.");

    private static IEnumerable<Share> SharesIn(PageReport report) =>
        from own in report.Read(WorkerJson.Default.WorkerReportArray) ?? []
        where own?.Notes.Contains(null) == false
        select new Share(report.Member, own);

    private static string StatusOf(IGrouping<string, Share> kind)
    {
        var failing = kind.Sum(share => share.Report.Failing);
        return failing > 0 ? KeyNote.Failing
            : UnassignedOf(kind) > 0 ? Unassigned
            : kind.Any(share => share.Report.Trouble is not null) ? "degraded"
            : "ok";
    }

    /// <summary>
    /// Returns the number of keys. The counts of members that hold groups are preferred, because a member without groups may have an old list.
    /// </summary>
    private static int KeyCountOf(IEnumerable<Share> kind) =>
        kind.Select(share => share.Report).Max(report => (report.Groups > 0, report.Keys)).Keys;

    /// <summary>
    /// Returns how many keys are at no member. That is 0 while all groups have a member, because the counts then differ only by the times of the readings.
    /// </summary>
    private static int UnassignedOf(IGrouping<string, Share> kind) =>
        kind.Sum(share => share.Report.Groups) < KeyList.Groups
            ? KeyCountOf(kind) - kind.Sum(share => share.Report.Held)
            : 0;

    private static IEnumerable<PageTrouble> TroublesOf(IGrouping<string, Share> kind)
    {
        if (kind.Sum(share => share.Report.Failing) is > 0 and var failing)
        {
            yield return new(
                PageTone.Bad,
                $"Of the workers {kind.Key}, {failing} fail or ignore their cancellation."
            );
        }

        if (UnassignedOf(kind) is > 0 and var unassigned)
        {
            yield return new(
                PageTone.Warning,
                $"Of the keys of the workers {kind.Key}, {unassigned} are at no member that answers. That is normal for some seconds after a start, and after the loss of a member."
            );
        }

        var troubled = kind.Where(share => share.Report.Trouble is not null);

        foreach (var share in troubled.DistinctBy(share => share.Report.Trouble).Take(MaxTroubles))
        {
            yield return new(PageTone.Warning, $"At {share.Member}: {share.Report.Trouble}");
        }

        var steady = kind.Where(share => share.Report.Digest is not null);

        if (steady.DistinctBy(share => share.Report.Digest).ToList() is [var one, var other, ..])
        {
            yield return new(
                PageTone.Warning,
                $"{one.Member} and {other.Member} read different keys for the workers {kind.Key}, so some may have no worker. Return the same keys at all instances."
            );
        }
    }

    /// <summary>
    /// Builds the table of keys. An exact match comes first, because <c>tenant-1</c> is part of many other keys. The keys with a problem follow.
    /// </summary>
    private async Task<PageTable> KeysOfAsync(List<Share> shares, PageRequest request, CancellationToken stop)
    {
        var text = request.LookUp ?? "";
        List<KeyRow> noted =
        [
            .. from share in shares
            from note in share.Report.Notes
            where Matches(note.Key)
            select new KeyRow(share.Report.Name, note.Key, share.Member, note.Status, note),
        ];
        var known = noted.Select(row => (row.Name, row.Key)).ToHashSet();
        var others = (
            from runner in _runners
            from key in runner.Keys.Sorted
            where Matches(key) && !known.Contains((runner.Report.Name, key))
            select (Runner: runner, Key: key)
        ).ToList();
        var rows = noted
            .Concat(
                others.OrderBy(one => one.Key != text).Take(MaxRows).Select(one => RowOf(one.Runner, one.Key))
            )
            .OrderBy(row => row.Key != text)
            .Take(MaxRows)
            .ToList();
        var finished = await FindFinishedAsync(rows, shares, request.Snapshot, stop).ConfigureAwait(false);
        rows = rows.ConvertAll(row =>
            finished.Contains(new(row.Name, row.Key)) ? row with { State = "finished" } : row
        );
        var emptyText = text.Length > 0 ? "No key has this text." : "There are no keys.";

        return Keys.ToTable("keys", "Keys", rows, emptyText) with
        {
            Omitted = noted.Count + others.Count - rows.Count,
        };

        bool Matches(string key) => key.Contains(text, StringComparison.OrdinalIgnoreCase);

        KeyRow RowOf(WorkerRunner runner, string key)
        {
            var holder = runner.HolderOf(key) is { } identity
                ? PageMember.Of(request.Snapshot, identity)
                : null;
            var status =
                holder is null ? Unassigned
                : shares.Exists(share => share.Member.EndPoint.Equals(holder.EndPoint)) ? Held
                : "unreachable";
            return new(runner.Report.Name, key, holder, status, null);
        }
    }

    private bool HasFinished(WorkerKey key) =>
        _runners.Exists(runner => runner.Report.Name == key.Name && runner.HasFinished(key.Key));

    /// <summary>Returns the keys of the rows whose workers have returned. Only the members that report such workers are asked.</summary>
    private async Task<HashSet<WorkerKey>> FindFinishedAsync(
        List<KeyRow> rows,
        List<Share> shares,
        SwimSnapshot<NodeIdentity> snapshot,
        CancellationToken stop
    )
    {
        var keys = rows.Where(row => row.State == Held)
            .ToLookup(row => row.Member!.EndPoint, row => new WorkerKey(row.Name, row.Key));
        var holders = shares
            .Where(share => share.Report.Finished > 0)
            .Select(share => share.Member.EndPoint)
            .ToHashSet();
        var asking =
            from other in snapshot.Members
            let address = other.Identity.EndPoint
            where member.Cluster is not null && holders.Contains(address) && keys.Contains(address)
            select FinishedKeys.AskAsync(member.Cluster!, other.Identity, [.. keys[address]], stop);
        var answers = await Task.WhenAll(asking).ConfigureAwait(false);
        return
        [
            .. keys[snapshot.Identity.EndPoint].Where(HasFinished),
            .. answers.SelectMany(answer => answer),
        ];
    }

    private sealed record Share(PageMember Member, WorkerReport Report);

    private sealed record KeyRow(string Name, string Key, PageMember? Member, string State, KeyNote? Note);
}
