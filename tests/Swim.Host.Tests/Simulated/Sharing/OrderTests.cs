namespace Swim.Host.Tests.Simulated;

/// <summary>R17.5: a key for each order, removed when it is done, at the rates that the guide promises.</summary>
[Trait("Tier", "Long")]
public sealed class OrderTests
{
    [Theory]
    [InlineData(40, true, true)]
    [InlineData(200, false, true)]
    [InlineData(10, false, false)]
    public void R17_5_orders_never_fill_the_table(int perSecond, bool crashes, bool streams)
    {
        var cluster = new VirtualCluster();
        var all = cluster.Form(4, Defaults with { Streams = streams });
        cluster.Degrade(percent: 1);

        for (var order = 0; order < 40_000; order++)
        {
            all[order % 3].SetState($"order/{order}", 1);
            RemovalTests.Remove(all[order % 3], $"order/{order - 300}");
            cluster.Run(1.0 / perSecond);

            if (crashes && order % 10_000 == 0)
            {
                all[3].Crash();
                cluster.After(60, () => all[3].Start());
            }
        }

        cluster.Run(180);
        Assert.All(all, one => Assert.Equal(300, one.Member.Snapshot.States.Count()));
    }
}
