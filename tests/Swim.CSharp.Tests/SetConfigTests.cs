namespace Swim.CSharp.Tests;

/// <summary>foca's <c>set_config</c> (R10.2).</summary>
public sealed class SetConfigTests
{
    [Fact]
    public void What_needs_a_new_instance_is_refused_whatever_else_changes()
    {
        var before = SwimConfig.Simple();
        var driver = new Driver(before).Knowing(Crowd(first: 2, count: 9));

        var exception = Assert.Throws<SwimException>(() =>
            driver.Instance.SetConfig(
                before with
                {
                    ProbeRtt = before.ProbeRtt / 2,
                    IndirectProbes = 5,
                    MaxPacketSize = 200,
                }
            )
        );

        Assert.Equal(SwimError.InvalidConfig, exception.Error);
        Assert.All(["ProbePeriod", "ProbeRtt", "periodic"], word => Assert.Contains(word, exception.Message));

        Assert.Equal(before, driver.Instance.Config);
        driver.Instance.Gossip(driver.Runtime);
        Assert.Equal(3, driver.Packets().Count);
        Assert.Equal(1356, driver.Instance.MaxBroadcastSize);
    }

    [Fact]
    public void A_change_of_DownIsFinal_is_refused_by_its_name()
    {
        var before = SwimConfig.Simple();
        var instance = new Driver(before).Instance;

        var exception = Assert.Throws<SwimException>(() =>
            instance.SetConfig(before with { DownIsFinal = !before.DownIsFinal })
        );

        Assert.Equal(SwimError.InvalidConfig, exception.Error);
        Assert.Contains(nameof(SwimConfig.DownIsFinal), exception.Message);
    }

    [Fact]
    public void Fan_out_and_transmissions_hold_from_now_on()
    {
        var driver = new Driver().Knowing(Crowd(first: 2, count: 9));
        var config = SwimConfig.Simple() with { IndirectProbes = 2, MaxTransmissions = 1 };
        driver.Instance.SetConfig(config);
        Assert.Equal(config, driver.Instance.Config);

        driver.Instance.ApplyMany([Alive(At(50))], disseminate: true, driver.Runtime);
        driver.Instance.Gossip(driver.Runtime);
        Assert.Equal(2, driver.Packets().Count);
        Assert.Equal(0, driver.Instance.UpdatesBacklog);
    }

    [Theory]
    [InlineData(200, 9000)]
    [InlineData(1400, 200)]
    public void The_size_of_packets_holds_from_now_on_for_what_is_sent_and_accepted(int before, int after)
    {
        var driver = new Driver(SwimConfig.Simple() with { MaxPacketSize = before }).Knowing(
            Crowd(first: 2, count: 1000)
        );
        driver.Instance.SetConfig(SwimConfig.Simple() with { MaxPacketSize = after });
        var (most, gossip) = ((after - 42) / 18, Header(MessageKind.Gossip, Peer, Self));
        Assert.Equal(SwimError.DataTooBig, driver.Receive(Wire.Of(gossip, Crowd(first: 2, most + 1))));
        Assert.Equal(SwimError.None, driver.Receive(Wire.Of(gossip, Crowd(first: 2, most))));
        driver.Receive(MessageKind.Announce, Peer);
        Assert.Equal(most, driver.Packets()[^1].Updates.Count);
    }
}
