namespace Swim.Host.Tests.Simulated;

/// <summary>R17.12: when a member that is alone is ready, and that no later instance changes that.</summary>
public sealed class LoneReadinessTests
{
    private static readonly SwimNodeOptions Listed = Defaults with { Seeds = [SeedAddress.Parse("pods")] };

    private readonly VirtualCluster _cluster = new();

    [Theory]
    [InlineData("never starts")]
    [InlineData("has another key")]
    [InlineData("hangs in its join")]
    [InlineData("takes the name away")]
    public void R17_12_The_only_instance_stays_ready_beside_a_new_pod_that(string fault)
    {
        var only = _cluster.Add(Listed);
        var added = _cluster.Add(
            fault == "has another key" ? Listed with { Keys = [_cluster.DrawKey()] } : Defaults
        );
        _cluster.Names["pods"] = [only.EndPoint];
        only.Start();
        _cluster.Run(10);
        _cluster.Happened = () => Assert.True(only.Process.IsReady);
        _cluster.Names["pods"] = fault == "takes the name away" ? [] : [only.EndPoint, added.EndPoint];

        if (fault is "has another key" or "hangs in its join")
        {
            // The pod lets an older member in only after its first minute (R16.4), and that member then fetches from it.
            _cluster.Split(added);
            added.Start();
            _cluster.Run(61);
            _cluster.Network.Heal();
            only.Process.Told += _ => added.Process.Pause(100);
        }

        _cluster.Run(60);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0.15)]
    [InlineData(30)]
    public void R17_12_A_new_instance_is_not_ready_until_its_silent_seed_is_no_longer_listed(
        double aloneAfter
    )
    {
        var added = _cluster.Add(Listed with { AloneAfter = TimeSpan.FromSeconds(aloneAfter) });
        _cluster.Names["pods"] = [added.EndPoint, IPEndPoint.Parse("192.0.2.9:7946")];
        _cluster.LookupSeconds = 0.2;
        added.Start();
        Assert.Equal(aloneAfter == 0, added.Process.IsReady);
        _cluster.Run(60);
        Assert.False(added.Process.IsReady);

        _cluster.Names["pods"] = [added.EndPoint];
        _cluster.Within(10, () => added.Process.IsReady);
    }

    [Theory]
    [InlineData(false, "Fetching")]
    [InlineData(true, "Ready")]
    public void R17_12_A_member_that_has_begun_a_cluster_waits_only_for_the_state_of_an_older_one(
        bool isNewcomer,
        string readiness
    ) =>
        Assert.Equal(
            readiness,
            $"{Life.AtStart(seeks: false, syncs: true).ServeAlone().Meet(joins: true, isNewcomer).Readiness}"
        );

    [Fact]
    public void R17_12_A_member_whose_seed_is_its_own_port_on_loopback_is_ready_at_once()
    {
        var only = _cluster.Add(Defaults with { Seeds = [SeedAddress.Parse("127.0.0.1:7946")] });
        only.Addresses = [];
        only.Options = only.Options with { AdvertiseEndPoint = only.EndPoint };
        only.Start();

        _cluster.Within(0.1, () => only.Process.IsReady);
    }
}
