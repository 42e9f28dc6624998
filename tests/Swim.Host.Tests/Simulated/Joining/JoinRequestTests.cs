namespace Swim.Host.Tests.Simulated;

/// <summary>A running member joins through seeds that an operator names.</summary>
public sealed class JoinRequestTests
{
    private readonly VirtualCluster _cluster = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Two_clusters_merge_also_where_only_streams_get_through(bool blocksDatagrams)
    {
        _cluster.BlocksDatagrams = blocksDatagrams;
        var first = _cluster.Form(3);
        var other = _cluster.Start();
        _cluster.Start(null, other);
        _cluster.Run(5);
        _cluster.Names["other.example.org"] = [other.EndPoint];

        var result = Assert.Single(Join(first[1], 1, "other.example.org"));

        Assert.Equal([other.Identity], result.Members);
        Assert.Null(result.Failure);
        _cluster.Within(60, () => _cluster.IsWhole);
    }

    [Fact]
    public void Each_seed_that_fails_has_its_own_reason_and_is_not_asked_again()
    {
        var one = _cluster.Start(Defaults with { AllowedNetworks = [IPNetwork.Parse("10.0.0.0/24")] });
        _cluster.Start(Defaults with { ClusterName = "other" });
        _cluster.Start(Defaults with { Keys = [_cluster.DrawKey()] });
        var silent = _cluster.Add();

        var results = Join(
            one,
            5.3,
            "10.0.0.1",
            "10.0.0.2",
            "10.0.0.3",
            "10.0.0.4",
            "10.0.1.5",
            "missing.example.org"
        );

        string[] reasons =
        [
            "itself",
            "another name",
            "same keys",
            "does not answer",
            "outside AllowedNetworks",
            "cannot be resolved",
        ];
        Assert.All(results.Zip(reasons), pair => Assert.Contains(pair.Second, pair.First.Failure));
        _cluster.Tap = (_, to, _) => Assert.NotEqual(silent, to);
        _cluster.Run(120);
    }

    [Fact]
    public void Two_sides_that_have_removed_each_other_are_united_again()
    {
        var all = new[] { _cluster.Start(), _cluster.Start() };
        Join(all[0], 1, "10.0.0.2");
        _cluster.Split(all[0]);
        _cluster.Run(60);
        all[0].Remove(all[1]);
        all[1].Remove(all[0]);
        _cluster.Run(1);
        _cluster.Network.Heal();
        _cluster.Run(200);
        Assert.False(_cluster.IsWhole);

        Assert.Null(Join(all[0], 5, "10.0.0.2")[0].Failure);
        _cluster.Within(5, () => _cluster.IsWhole);
    }

    [Fact]
    public void A_member_that_has_left_refuses_to_join()
    {
        var one = _cluster.Start();
        one.Leave();

        Assert.Throws<InvalidOperationException>(() => Join(one, 1, "10.0.0.2"));
    }

    private IReadOnlyList<JoinResult> Join(
        VirtualMachine machine,
        double withinSeconds,
        params string[] seeds
    )
    {
        IReadOnlyList<JoinResult>? results = null;
        machine.Do(() =>
            machine.Parts.JoinRequests.Begin(
                [.. seeds.Select(SeedAddress.Parse)],
                TimeSpan.FromSeconds(5),
                ended => results = ended
            )
        );
        _cluster.Within(withinSeconds, () => results is not null);
        return results!;
    }
}
