namespace Swim.CSharp.Tests;

/// <summary>An instance must not be called while it calls: such a call throws, and breaks nothing.</summary>
public sealed class ReentrancyTests
{
    private static readonly Dictionary<string, Action<Driver>> Operations = new()
    {
        ["Announce"] = driver => driver.Instance.Announce(Peer, driver.Runtime),
        ["Gossip"] = driver => driver.Instance.Gossip(driver.Runtime),
        ["Broadcast"] = driver => driver.Instance.Broadcast(driver.Runtime),
        ["LeaveCluster"] = driver => driver.Instance.LeaveCluster(driver.Runtime),
        ["ChangeIdentity"] = driver => driver.Instance.ChangeIdentity(At(9), driver.Runtime),
        ["ReuseDownIdentity"] = driver => driver.Instance.ReuseDownIdentity(driver.Runtime),
        ["ApplyMany"] = driver => driver.Instance.ApplyMany([], disseminate: true, driver.Runtime),
        ["AddBroadcast"] = driver => driver.Instance.AddBroadcast([9, 9]),
        ["HandleData"] = driver => driver.Instance.HandleData([1, 2, 3], driver.Runtime),
        ["HandleTimer"] = driver => driver.Instance.HandleTimer(ProbeTimer(), driver.Runtime),
        ["SetConfig"] = driver => driver.Instance.SetConfig(SwimConfig.Simple()),
    };

    public static TheoryData<string> Names => [.. Operations.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_runtime_that_calls_back_is_refused(string operation)
    {
        var driver = new Driver(new ScriptedHandler()).Knowing(Alive(Peer));
        var calling = new ScriptedRuntime { OnSend = () => Operations[operation](driver) };

        var exception = Assert.Throws<InvalidOperationException>(() => driver.Instance.Gossip(calling));

        Assert.Contains("must not call the instance", exception.Message);
        driver.AssertGoesOn();
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void A_handler_that_calls_back_while_data_is_added_is_refused(string operation)
    {
        var handler = new ScriptedHandler();
        var driver = new Driver(handler).Knowing(Alive(Peer));
        handler.OnReceive = _ => Operations[operation](driver);
        Assert.Throws<InvalidOperationException>(() => driver.Instance.AddBroadcast([1, 1]));
        handler.OnReceive = _ => { };
        driver.AssertGoesOn();
        Assert.Equal(0, driver.Instance.CustomBroadcastBacklog);
    }

    [Fact]
    public void A_handler_that_calls_back_on_data_from_the_network_has_failed()
    {
        var handler = new ScriptedHandler();
        var driver = new Driver(handler).Knowing(Alive(Peer));
        handler.OnReceive = _ => driver.Instance.Gossip(driver.Runtime);
        Assert.Equal(SwimError.CustomBroadcast, driver.Receive(MessageKind.Gossip, Peer, [1, 1]));
        Assert.IsType<InvalidOperationException>(driver.Instance.LastBroadcastException);
        driver.AssertGoesOn();
    }

    [Theory]
    [InlineData(SwimEventKind.MemberUp)]
    [InlineData(SwimEventKind.Active)]
    public void A_runtime_that_calls_back_when_an_event_is_notified_is_refused(SwimEventKind kind)
    {
        var driver = new Driver();
        var calling = new ScriptedRuntime
        {
            OnNotify = told => (told == kind ? Operations["Gossip"] : null)?.Invoke(driver),
        };
        MemberRecord<NodeIdentity>[] members = [Alive(Peer)];

        Assert.Throws<InvalidOperationException>(() =>
            driver.Instance.ApplyMany(members, disseminate: true, calling)
        );

        driver.AssertGoesOn();
    }

    [Fact]
    public void To_read_is_allowed_at_any_time()
    {
        var driver = new Driver().Knowing(Alive(Peer));
        List<(NodeIdentity, int, int)> seen = [];
        var instance = driver.Instance;
        instance.Gossip(
            new ScriptedRuntime
            {
                OnSend = () =>
                    seen.Add((instance.Identity, instance.MemberCount, instance.Snapshot.Members.Count)),
            }
        );
        Assert.Equal([(Self, 1, 1)], seen);
    }
}
