namespace Swim.Host.Tests.Simulated;

/// <summary>The checker of events excuses a loss only where the manual does.</summary>
public sealed class EventHistoryTests
{
    [Theory]
    [InlineData(4, false, true)]
    [InlineData(25, false, true)]
    [InlineData(45, false, false)]
    [InlineData(4, true, false)]
    public void The_checker_finds_a_loss_in_a_short_cut_unless_the_event_has_ended_with_its_publisher(
        double cutSeconds,
        bool crashes,
        bool isFound
    )
    {
        Fault cut = new(1, LinkFaults.Blackout, At: 20, cutSeconds, RandomSeed: 1);
        Assert.Equal(isFound, FindsLoss(cut, length: 1, crashesAfter: crashes ? 1 : null));
    }

    /// <summary>TCP is dropped until 39 seconds after the publication. No event needs TCP.</summary>
    [Theory]
    [InlineData(9000, null)]
    [InlineData(9000, 30)]
    [InlineData(1, 30)]
    public void The_checker_finds_the_loss_of_an_event_while_TCP_is_dropped(int length, int? crashesAfter)
    {
        Fault outage = new(1, TransportFaults.DroppedTcp, At: 15, Seconds: 45, RandomSeed: 1);
        Assert.True(FindsLoss(outage, length, crashesAfter));
    }

    /// <summary>One of two members publishes an event at the second 21, and the test hides that event from the other member.</summary>
    private static bool FindsLoss(Fault fault, int length, int? crashesAfter)
    {
        var run = new FaultRun(Scenario.Of(1) with { Size = 2, Faults = [fault] });
        var history = new EventHistory(run);
        run.Cluster.After(21, Publish);
        run.Play();
        run.Cluster.Run(45);

        run.Fleet.All[1].Published.Clear();

        return Record.Exception(history.CheckAll) is not null;

        void Publish()
        {
            var publisher = run.Fleet.All[0];
            publisher.Machine.Do(() => history.Publish(publisher, "event", new byte[length]));

            if (crashesAfter is { } seconds)
            {
                run.Cluster.After(seconds, publisher.Kill);
            }
        }
    }
}
