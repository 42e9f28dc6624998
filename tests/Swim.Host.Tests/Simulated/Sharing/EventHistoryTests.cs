namespace Swim.Host.Tests.Simulated.Sharing;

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
        Fault[] faults = [new(1, LinkFaults.Blackout, At: 20, cutSeconds, RandomSeed: 1)];
        var run = new FaultRun(Scenario.Of(1) with { Size = 2, Faults = faults });
        var history = new EventHistory(run);
        run.Cluster.After(21, Publish);
        run.Play();
        run.Cluster.Run(45);

        run.Fleet.All[1].Published.Clear();

        Assert.Equal(isFound, Record.Exception(history.CheckAll) is not null);

        void Publish()
        {
            var publisher = run.Fleet.All[0];
            publisher.Machine.Do(() => history.Publish(publisher, "event", [1]));

            if (crashes)
            {
                run.Cluster.After(1, publisher.Kill);
            }
        }
    }
}
