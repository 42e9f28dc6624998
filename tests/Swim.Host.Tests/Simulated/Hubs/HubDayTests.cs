namespace Swim.Host.Tests.Simulated;

/// <summary>The SignalR backplane under all faults at once.</summary>
public sealed class HubDayTests
{
    [Fact]
    public void The_clients_of_a_random_day_get_their_messages_once_and_in_order() =>
        RandomRuns.Play(1, 4, Check);

    [Fact, Trait("Tier", "Long")]
    public void The_clients_of_many_random_days_get_their_messages_once_and_in_order() =>
        RandomRuns.Play(5, 100, Check);

    [Fact]
    public void The_random_seed_determines_a_day() => Assert.Equal(Play(1).Story, Play(1).Story);

    [Theory]
    [InlineData("0 1", null)]
    [InlineData("0 0 1", "got message 0")]
    [InlineData("1 0", "after message 1")]
    [InlineData("1", "never got message 0")]
    [InlineData("0 1 2", "not for it")]
    public void The_checker_finds_a_wrong_delivery(string read, string? fault)
    {
        var cluster = new VirtualCluster();
        var history = new HubHistory(cluster, resumeSeconds: 30);
        var hub = new VirtualHub(cluster, cluster.Add());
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

    private static HubDay Play(int randomSeed)
    {
        var day = new HubDay(randomSeed);
        day.Play();
        return day;
    }

    private static void Check(int randomSeed)
    {
        var day = Play(randomSeed);

        if (Environment.GetEnvironmentVariable("SWIM_SEED") is not null)
        {
            day.Story.ForEach(Console.WriteLine);
        }

        Assert.True(day.History.Fault is null, day.History.Fault);
        Assert.True(day.History.Kept > 100, $"Only {day.History.Kept} messages were promised and arrived.");
    }
}
