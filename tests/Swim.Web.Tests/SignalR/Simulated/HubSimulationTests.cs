namespace Swim.Web.Tests.Simulated;

/// <summary>The SignalR backplane in the fault simulation.</summary>
public sealed class HubSimulationTests() : SimulationTests(Simulator, FixedSeeds.Hubs)
{
    private static readonly Simulator Simulator = new(run => new HubWorkload(run));

    [Fact]
    [Trait("Tier", "Slow")]
    public void Clients_get_their_messages_once_and_in_order_under_faults() => Simulator.Play(1, 4);

    [Fact]
    [Trait("Tier", "Slow")]
    public void Two_newcomers_reach_each_other_although_their_only_common_peer_stops() =>
        Assert.Null(Simulator.Try(Scenario.OfOrdinaryDay(833569471).With([1, 2, 3])).Failure);

    [Theory]
    [InlineData("0 1", null)]
    [InlineData("0 0 1", "got message 0")]
    [InlineData("1 0", "after message 1")]
    [InlineData("1", "never got message 0")]
    [InlineData("0 1 2", "not for it")]
    public void The_checker_finds_a_wrong_delivery(string read, string? fault)
    {
        var run = new FaultRun(Scenario.Of(1));
        var history = new HubHistory(run);
        var hub = new VirtualHub(run.Cluster.Add());
        var client = new VirtualClient(hub, "client");
        history.Send(hub, null, _ => true, [client]);
        history.Send(hub, null, _ => true, [client]);
        history.Send(hub, null, _ => false, []);

        Array.ForEach(read.Split(' '), text => history.Read(client, text));
        history.Settle(client);

        Assert.True(
            fault is null ? history.Fault is null : history.Fault?.Contains(fault) == true,
            history.Fault
        );
    }
}
