namespace Swim.Host.Tests.Simulated;

/// <summary>The example of a feature, to which ARCHITECTURE.md links.</summary>
public sealed class ExampleTests
{
    [Fact]
    public void In_the_virtual_cluster_it_follows_a_stop_a_crash_and_a_restart()
    {
        var cluster = new VirtualCluster();
        var boards = new Dictionary<int, LoadBoard>();
        var all = cluster.Form(4, prepare: one => one.Attach = process => Attach(process, one.Number));
        cluster.Within(3, () => boards.All(board => board.Value.Total == 1 + 2 + 3 + 4 - board.Key));

        all[1].Process.Stop();
        all[2].Crash();
        cluster.Within(30, () => boards[1].Total == 4);
        all[2].Start();
        cluster.Within(4, () => boards[3].Start.IsOver);
        Assert.Equal(1 + 4, boards[3].Total);
        cluster.Within(10, () => boards[1].Total == 3 + 4);

        void Attach(VirtualProcess process, int number) =>
            boards[number] = LoadBoard.Attach(process.Context, () => (byte)number).Shared;
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task In_real_hosts_it_has_the_load_of_the_other_and_a_metric_and_a_page()
    {
        ExtensionDriver<LoadBoard> driver = null!;
        await using var first = await Create(7, null).StartedAsync();
        await using var second = await Create(9, first.Cluster).StartedAsync();

        await Deadline.UntilAsync(() => LoadOf(first.Cluster.Identity) == 7, () => "the load arrives");
        await driver.Shared.Start.WaitAsync().Within("the wait ends");
        Assert.Equal([7], second.Measure("swim.load.").Observe("swim.load.others"));
        await Deadline.PollAsync(async () => await LoadsOnPageAsync() == "7 9", () => "the page has both");

        TestHost Create(byte load, ISwimCluster? seed) =>
            TestHost.Create(
                swim =>
                    swim.AddExtension((_, member) => driver = LoadBoard.AttachWithPage(member, () => load)),
                seed
            );

        byte? LoadOf(NodeIdentity member)
        {
            using var scope = driver.Enter();
            return scope.Extension.LoadOf(member);
        }

        async Task<string> LoadsOnPageAsync()
        {
            var page = await second.Cluster.GetPages().ReadAsync("load", new(), false, Deadline.Token);
            return string.Join(
                ' ',
                page["tables"]![0]!["rows"]!.AsArray().Select(row => $"{row!["load"]}").Order()
            );
        }
    }
}
