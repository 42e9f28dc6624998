using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swim.Partitioning.Tests.Simulated;

/// <summary>What keyed workers do with bad lists of keys, and what the dashboard shows of them.</summary>
public sealed class WorkerKeyTests
{
    private readonly VirtualCluster _cluster = new();
    private readonly VirtualWorkers _workers;

    public WorkerKeyTests() => _workers = new VirtualWorkers(_cluster, 60);

    [Theory]
    [InlineData("throws", "IOException: No database")]
    [InlineData("hangs", "has not returned within a minute")]
    [InlineData("null", "Return an empty one")]
    [InlineData("endless", "more than 100,000 keys")]
    [Trait("Tier", "Slow")]
    public void A_reading_that_fails_ends_no_worker_and_is_logged_once(string fault, string text)
    {
        var member = _workers.Form(1)[0];
        _workers.Read = _ =>
            fault switch
            {
                "throws" => throw new IOException("No database"),
                "hangs" => new TaskCompletionSource<IEnumerable<string?>?>().Task,
                "null" => Listed(null),
                _ => Listed(Enumerable.InfiniteSequence(0, 1).Select(number => $"{number}")),
            };
        _cluster.Run(fault == "hangs" ? 150 : 25);

        Assert.True(_workers.AreAllRunning);
        Assert.Single(_workers.Log.Entries(45));
        Assert.Contains(text, member.Hint(SwimHintKind.WorkerTrouble)!.Text);

        _workers.Read = _ => null;
        _workers.Keys.Add("new");
        _cluster.Within(80, () => _workers.AreAllRunning);
        Assert.Null(member.Hint(SwimHintKind.WorkerTrouble));
        Assert.Equal(61, _workers.History.Count);
    }

    [Theory]
    [InlineData(null, "null or empty")]
    [InlineData("", "null or empty")]
    [InlineData("long", "has 257 characters")]
    [InlineData("tenant-7", "'tenant-7' is listed more than once")]
    [Trait("Tier", "Slow")]
    public void A_bad_key_is_named_and_all_others_get_their_workers(string? key, string text)
    {
        _workers.Keys.Add(new string('y', KeyList.MaxKeyLength));
        _workers.Read = _ => Listed([key == "long" ? new string('x', 257) : key, .. _workers.Keys]);
        var member = _workers.Form(1)[0];

        Assert.Contains(text, member.Hint(SwimHintKind.WorkerTrouble)!.Text);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_member_takes_no_keys_until_it_has_read_them()
    {
        _workers.Read = machine => machine.Number == 1 ? throw new IOException("No database") : null;
        var all = _workers.Form(3);
        _cluster.Run(70);
        Assert.True(_workers.AreAllRunning);
        Assert.Equal(0, _workers.CountAt(all[0]));

        _workers.Read = _ => null;
        _cluster.Within(70, () => _workers.CountAt(all[0]) >= 18);
    }

    [Fact]
    public void The_groups_and_the_leases_of_keys_are_those_of_the_wire_format()
    {
        Assert.Equal(0x50, KeyList.GroupOf("abc"));
        Assert.Equal(
            $"swim:lease/{JobIdentity.HashOf("swim:workers/sync")}/0000000000000050",
            _workers.Options.LeaseSettingsOf(0x50).Id.Name
        );
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task The_page_counts_many_workers_lists_the_failing_ones_first_and_finds_any_key()
    {
        _workers.Keys.AddRange(Enumerable.Range(60, 9940).Select(number => $"tenant-{number}"));
        var all = _workers.Form(3);
        _workers["tenant-777"].End(new IOException("No route"));
        _cluster.Run(0.1);
        var page = await ReadAsync(all, null);

        var kind = Assert.Single(RowsOf(page, "workers"));
        Assert.Equal(
            ("failing", 10_000, 9999),
            ((string?)kind["status"], (int)kind["keys"]!, (int)kind["running"]!)
        );
        Assert.Equal(
            all.Select(one => _workers.At(one).Report.Held),
            RowsOf(page, "members").Select(row => (int)row["keys"]!)
        );
        Assert.Equal(WorkersPage.MaxRows, RowsOf(page, "keys").Count);
        Assert.Equal("IOException: No route", (string?)RowsOf(page, "keys")[0]["error"]);
        Assert.Equal(
            "Of the workers sync, 1 fail or ignore their cancellation.",
            Assert.Single(page.Troubles).Text
        );
        Assert.InRange(WorkersPage.Of(all[0].Process.Context).Report()!.ToJsonString().Length, 1, 400);

        var found = RowsOf(await ReadAsync(all, "tenant-7"), "keys")[0];
        Assert.Equal(("tenant-7", "held"), ((string?)found["key"], (string?)found["status"]));
        Assert.Equal($"{_workers["tenant-7"].Machine.EndPoint}", (string?)found["member"]!["endpoint"]);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task The_page_warns_of_members_that_keep_reading_different_keys()
    {
        var all = _workers.Form(2);
        _cluster.Run(30);
        _workers.Read = machine => machine == all[0] ? Listed(["other"]) : null;
        _cluster.Run(11);
        Assert.Empty((await ReadAsync(all, null)).Troubles);

        _cluster.Run(30);
        Assert.Contains("read different keys", Assert.Single((await ReadAsync(all, null)).Troubles).Text);
    }

    [Fact]
    public void A_key_that_differs_only_in_a_lone_surrogate_is_a_change()
    {
        _workers.Keys.Add("a\ud800");
        _workers.Form(1);
        _workers.Keys[^1] = "a\ud801";

        _cluster.Within(11, () => _workers.AreAllRunning);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task The_page_warns_of_the_keys_of_a_member_that_does_not_answer()
    {
        var all = _workers.Form(3);
        var key = _workers.Running.First(run => run.Machine == all[2]).Occasion.Key;
        var page = await ReadAsync(all[..2], key);

        Assert.Equal("unreachable", (string?)RowsOf(page, "keys")[0]["status"]);
        Assert.Equal("unassigned", (string?)RowsOf(page, "workers")[0]["status"]);
        Assert.Contains($"{_workers.CountAt(all[2])} are at no member", Assert.Single(page.Troubles).Text);
    }

    [Fact]
    public async Task The_page_quotes_a_key_with_blanks_and_calls_running_workers_with_a_trouble_degraded()
    {
        _workers.Keys.Add("tenant-7 ");
        _workers.Read = _ => Listed([.. _workers.Keys, ""]);
        var page = await ReadAsync(_workers.Form(1), "tenant-7");

        Assert.Equal(
            ["tenant-7", "'tenant-7 '"],
            RowsOf(page, "keys").Select(row => (string?)row["keyText"])
        );
        Assert.Equal("degraded", (string?)RowsOf(page, "workers")[0]["status"]);
    }

    [Fact]
    public void The_log_sums_up_the_keys_that_come_and_go()
    {
        _workers.Form(1);
        _cluster.Run(5);
        _workers.Keys.Clear();
        _cluster.Run(40);

        Assert.Equal(
            [
                "This member now has 60 of the 60 keys of the workers sync, and had 0 before",
                "This member now has 0 of the 0 keys of the workers sync, and had 60 before",
            ],
            _workers.Log.Entries(49).Select(entry => entry.Message)
        );
        Assert.Single(_workers.Log.Entries(50));
    }

    [Fact]
    public void A_filter_that_chooses_no_member_gives_a_hint_until_it_does()
    {
        _workers.Options.Filter = new() { Tags = new Dictionary<string, string> { ["role"] = "sync" } };
        var all = _cluster.Form(2, prepare: _workers.Prepare);
        _cluster.Run(15);
        Assert.Contains("Filter chooses no member", all[0].Hint(SwimHintKind.WorkerTrouble)!.Text);

        all[1].Tag(("role", "sync"));
        _cluster.Within(40, () => _workers.AreAllRunning);
        Assert.Null(all[0].Hint(SwimHintKind.WorkerTrouble));
    }

    private static Task<IEnumerable<string?>?> Listed(IEnumerable<string?>? keys) => Task.FromResult(keys);

    private static IReadOnlyList<JsonObject> RowsOf(PageContent page, string table) =>
        page.Tables.Single(one => one.Name == table).Rows;

    private static async Task<PageContent> ReadAsync(VirtualMachine[] all, string? lookUp)
    {
        var snapshot = all[0].Member.Snapshot;
        var reports = Array.ConvertAll(all, one => new PageReport(
            PageMember.Of(snapshot, one.Identity),
            JsonElement.Parse(WorkersPage.Of(one.Process.Context).Report()!.ToJsonString())
        ));
        var request = new PageRequest(snapshot, Midnight, reports) { LookUp = lookUp };
        return (await WorkersPage.Of(all[0].Process.Context).ReadAsync(request, default))!;
    }
}
