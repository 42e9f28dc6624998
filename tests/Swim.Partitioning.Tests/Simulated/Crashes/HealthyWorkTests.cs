namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.16: healthy work whose instances are killed from outside, or cut off.</summary>
[Trait("Tier", "Slow")]
public sealed class HealthyWorkTests
{
    public enum Rollout
    {
        /// <summary>Each instance restarts at its address at once.</summary>
        InPlace,

        /// <summary>Each replacement needs longer to start than a takeover does.</summary>
        KillFirst,
        StartFirst,
        StartAllFirst,
    }

    public static MatrixTheoryData<WorkKind, Rollout> Deployments =>
        new(Enum.GetValues<WorkKind>(), Enum.GetValues<Rollout>());

    public static TheoryData<WorkKind> Kinds => new(Enum.GetValues<WorkKind>());

    [Theory]
    [MemberData(nameof(Deployments))]
    public void A_deployment_by_SIGKILL_pauses_no_longer_than_without_the_wait(WorkKind kind, Rollout rollout)
    {
        var pauses = Deploy(new GuardedWork(kind, 4), rollout);
        var control = Deploy(new GuardedWork(kind, 4, waitsAfterCrashes: false), rollout);
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"{string.Join(' ', pauses)} s, and without the wait {string.Join(' ', control)} s"
        );

        Assert.InRange(pauses.Count(pause => pause > 0), 3, 4);
        Assert.InRange(pauses.Max(), 0, control.Max() + 2);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Work_waits_after_two_losses_that_are_not_replaced(WorkKind kind)
    {
        var work = new GuardedWork(kind, 5);

        Assert.InRange(KillAndRun(work), 0, 8);
        Assert.InRange(KillAndRun(work), 20, 38);
        Assert.All(work.Warnings, warning => Assert.Contains("WaitAfterCrashes = false", warning.Message));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_replacement_ends_the_wait(WorkKind kind)
    {
        var work = new GuardedWork(kind, 4);
        KillAndRun(work);
        work.Cluster.After(12, work.Add);

        Assert.InRange(KillAndRun(work), 12, 16);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void The_option_turns_the_wait_off_and_keeps_the_warning(WorkKind kind)
    {
        var work = new GuardedWork(kind, 5, waitsAfterCrashes: false);

        Assert.All([KillAndRun(work), KillAndRun(work)], pause => Assert.InRange(pause, 0, 8));
        Assert.NotEmpty(work.Warnings);
    }

    [Theory]
    [InlineData(WorkKind.Scheduled, false)]
    [InlineData(WorkKind.Leader, false)]
    [InlineData(WorkKind.Leader, true)]
    [InlineData(WorkKind.Workers, false)]
    public void Partitions_are_not_reported_as_crashes(WorkKind kind, bool rejoinsWithNewIdentity)
    {
        var config = Defaults.Config with { DownIsFinal = rejoinsWithNewIdentity };
        var work = new GuardedWork(kind, 3, node: Defaults with { Config = config });

        for (var partition = 0; partition < 4; partition++)
        {
            var holder = work.Runner;
            holder.IsUnplugged = true;
            work.Cluster.Within(200, () => work.Runner != holder && work.IsRunning);
            holder.IsUnplugged = false;
            work.Cluster.Within(60, () => work.Cluster.IsWhole);
            work.Cluster.Run(10);
        }

        Assert.Empty(work.Warnings);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Instances_that_are_killed_every_quarter_of_an_hour_and_replaced_pause_no_work(WorkKind kind)
    {
        var work = new GuardedWork(kind, 3);
        var all = work.Cluster.Running;
        List<int> pauses = [];

        for (var kill = 0; kill < 30; kill++)
        {
            work.Cluster.After(2, () => all[kill % 3].Start());
            var pause = work.Kill(all[kill % 3]);
            pauses.Add((int)pause);
            work.Cluster.Run(Math.Max(300 - pause, 3));
        }

        Assert.True(pauses.Max() <= 60, string.Join(' ', pauses));
    }

    private static double KillAndRun(GuardedWork work)
    {
        var pause = work.Kill(work.Runner);
        work.Cluster.Run(15);
        return pause;
    }

    /// <summary>Replaces all instances, the oldest first, because the oldest usually holds a job. Returns the pause after each kill.</summary>
    private static List<double> Deploy(GuardedWork work, Rollout rollout)
    {
        List<double> pauses = [];

        foreach (var (step, old) in work.Cluster.Running.Index())
        {
            var surge = rollout switch
            {
                Rollout.StartFirst => 1,
                Rollout.StartAllFirst when step == 0 => 4,
                _ => 0,
            };

            for (var count = 0; count < surge; count++)
            {
                work.Add();
            }

            work.Cluster.Run(20);

            if (rollout is Rollout.InPlace or Rollout.KillFirst)
            {
                var isInPlace = rollout == Rollout.InPlace;
                work.Cluster.After(isInPlace ? 0.5 : 15, () => work.Replace(old, isInPlace));
            }

            pauses.Add(work.Kill(old));
        }

        return pauses;
    }
}
