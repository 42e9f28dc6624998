namespace Swim.Host.Tests.Simulated;

/// <summary>The example of "To add a feature" in ARCHITECTURE.md.</summary>
public sealed class ExampleTests
{
    [Fact]
    public void The_page_shows_the_class_that_runs_here()
    {
        var source = RepositoryFiles.Read(
            "tests",
            "Swim.Host.Tests",
            "Simulated",
            "Extending",
            "LoadBoard.cs"
        );
        Assert.Contains(
            source[source.IndexOf("///", StringComparison.Ordinal)..],
            RepositoryFiles.Read("ARCHITECTURE.md")
        );
    }

    [Fact]
    public void In_the_virtual_cluster_it_follows_a_stop_a_crash_and_a_restart()
    {
        var cluster = new VirtualCluster();
        var boards = new Dictionary<int, LoadBoard>();
        var all = cluster.Form(4, prepare: one => one.Attach = process => Attach(process, one.Number));
        cluster.Within(3, () => boards.Values.All(board => board.Loads.Count == 4));

        all[1].Process.Stop();
        all[2].Crash();
        cluster.Within(30, () => Loads() == "1 4");
        all[2].Start();
        cluster.Within(10, () => Loads() == "1 3 4");

        void Attach(VirtualProcess process, int number) =>
            boards[number] = LoadBoard.Attach(process.Context, () => (byte)number).Shared;

        string Loads() => string.Join(' ', boards[1].Loads.Values.Order());
    }

    [Fact]
    public async Task In_real_hosts_it_gets_the_load_of_the_other()
    {
        ExtensionDriver<LoadBoard> driver = null!;
        await using var first = await Create(7, null).StartedAsync();
        await using var second = await Create(9, first.Cluster).StartedAsync();

        await Deadline.UntilAsync(() => LoadOf(first.Cluster.Identity) == 7, () => "the load arrives");

        TestHost Create(byte load, ISwimCluster? seed) =>
            TestHost.Create(
                swim => swim.AddExtension((_, member) => driver = LoadBoard.Attach(member, () => load)),
                seed
            );

        byte LoadOf(NodeIdentity member)
        {
            using var scope = driver.Enter();
            return scope.Extension.Loads.GetValueOrDefault(member);
        }
    }
}
