namespace Swim.Host.Tests.Simulated;

/// <summary>A member that just started does not take what it has not heard yet for all there is.</summary>
public sealed class RestartTests
{
    private readonly VirtualCluster _cluster = new();

    [Fact]
    public void R16_4_the_first_writes_of_a_newcomer_replace_those_of_the_cluster_in_their_order()
    {
        var seed = _cluster.Start();

        for (byte round = 1; round <= 5; round++)
        {
            var newcomer = _cluster.Start(null, seed);
            Write(newcomer, 0);
            Write(newcomer, round);
            _cluster.Run(2);
            Assert.True(seed.Member.Snapshot.TryGetState("version", out var value));
            Assert.Equal([round], value.ToArray());
            newcomer.Stop();
        }
    }

    [Fact]
    public void A_write_waits_three_probe_periods_for_a_seed_that_is_silent()
    {
        var silent = _cluster.Add();
        _cluster.Split(silent);
        var alone = _cluster.Start(null, silent);
        Write(alone, 1);
        Assert.InRange(
            _cluster.Within(4, () => alone.Member.Snapshot.TryGetState("version", out _)),
            2.9,
            3.3
        );
    }

    [Fact]
    public void A_member_waits_for_none_that_left_it_alone()
    {
        var all = _cluster.Form(2, Defaults with { MembersPath = "members" });
        _cluster.Run(5);
        all[1].Stop();
        _cluster.Run(1);
        all[0].Stop();
        _cluster.Run(1);
        Assert.Equal(LifeStage.Alone, all[0].Start().Member.Life.Now.Stage);
    }

    private static void Write(VirtualMachine at, byte value) =>
        at.Do(() =>
            at.Member.Life.WhenWritable(() =>
                at.Member.Instance.SetState("version", new[] { value }, at.Member.Runtime)
            )
        );
}
