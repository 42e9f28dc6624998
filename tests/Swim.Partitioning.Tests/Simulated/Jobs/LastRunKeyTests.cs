using System.Text;

namespace Swim.Partitioning.Tests.Simulated;

/// <summary>The application uses the key under which a job shares its last run.</summary>
public sealed class LastRunKeyTests : LeasedCluster
{
    private const string Plain = "job/report";

    private static readonly string Reserved = RunMark.ReservedKeyOf("report");

    public LastRunKeyTests() => (Options.Schedule, Job.RunSeconds) = ("1s", 0.1);

    [Theory]
    [InlineData("paused", 0)]
    [InlineData("paused", 3)]
    [InlineData("", 0)]
    public void The_last_run_yields_to_a_state_of_the_application(string value, int unheardSeconds)
    {
        var all = Form(3);

        // Until the holder hears of the application's value, the holder keeps writing its last run under the same key.
        Cluster.Split(all[2]);
        Set(all[2], value);
        Cluster.Run(unheardSeconds);
        Cluster.Network.Heal();
        Cluster.Run(30);

        Assert.All(all, one => Assert.Equal(value, TextAt(one, Plain)));
        Assert.All(all, one => Assert.InRange(AgeOfLastRun(one, Reserved), 0, 3));
    }

    [Theory]
    [InlineData(Plain)]
    [InlineData("run/report")]
    public void A_value_is_written_again_after_a_member_that_did_not_know_it_has_replaced_it(string key)
    {
        var all = Form(3);
        Cluster.Split(all[2]);
        all[2].SetState(key, "paused"u8.ToArray());
        Cluster.Run(3);

        // The job's own writes have low versions, so this one stands for a write that wins.
        all[0].SetState(key, Encoding.UTF8.GetBytes(TextAt(all[0], key)!));
        Cluster.Network.Heal();
        Cluster.Run(30);

        Assert.All(all, one => Assert.Equal("paused", TextAt(one, key)));
    }

    [Fact]
    public void A_member_that_sees_the_value_moves_the_last_run_without_the_holder()
    {
        var all = Form(3);
        Cluster.Split(all[2]);

        Set(all[2], "paused");

        Cluster.Within(2, () => TextAt(all[2], Reserved) is not null);
    }

    [Fact]
    public void A_value_that_the_application_removes_stays_removed()
    {
        var all = Form(2);
        Set(all[1], "paused");
        Cluster.Run(5);

        all[1].Do(() => all[1].Parts.Lifetimes.Remove(Plain));
        Cluster.Run(30);

        Assert.All(all, one => Assert.Null(TextAt(one, Plain)));
    }

    [Fact]
    public void A_new_member_without_a_lease_repeats_no_run_of_the_reserved_key()
    {
        var first = StartWithoutLease();
        Cluster.Run(70);
        var second = Cluster.Add(null, first);
        second.Job = Job;
        second.Start();
        Cluster.Run(5);

        first.Stop();
        Cluster.Run(55);

        Assert.Equal([(1, 60), (2, 120)], Job.Runs);
        Assert.Equal("paused", TextAt(second, Plain));
    }

    [Fact]
    public void A_run_that_an_earlier_release_reports_under_the_plain_key_is_not_repeated()
    {
        var one = StartWithoutLease();
        Cluster.Run(115);

        Set(one, $"{new RunMark(Midnight.AddSeconds(120), HasRun: true)}");
        Cluster.Run(70);

        Assert.Equal([(1, 60), (1, 180)], Job.Runs);
    }

    /// <summary>A member without the job stands in for the earlier release, which replaces any value that is not the time of a last run.</summary>
    [Fact]
    public void A_member_of_an_earlier_release_keeps_the_plain_key_and_learns_of_later_runs()
    {
        var all = Form(2);
        var earlier = Cluster.Start(null, all[0]);
        Cluster.Run(3);
        var known = TextAt(earlier, Plain)!;
        Set(all[1], "paused");
        var replacements = 0;

        for (var step = 0; step < 30; step++)
        {
            Cluster.Run(2);

            if (TextAt(earlier, Plain) == "paused")
            {
                replacements++;
                Set(earlier, known);
            }
        }

        Assert.InRange(replacements, 1, 11);
        Assert.InRange(AgeOfLastRun(earlier, Plain), 0, 3);
    }

    private static void Set(VirtualMachine machine, string value) =>
        machine.SetState(Plain, Encoding.UTF8.GetBytes(value));

    private static string? TextAt(VirtualMachine machine, string key) =>
        machine.Member.Snapshot.TryGetState(key, out var value) ? Encoding.UTF8.GetString(value.Span) : null;

    private double AgeOfLastRun(VirtualMachine machine, string key) =>
        Cluster.Seconds - (RunMark.Parse(TextAt(machine, key))!.Time - Midnight).TotalSeconds;

    private VirtualMachine StartWithoutLease()
    {
        (Options.Schedule, Options.RunOnEachSide) = ("* * * * *", true);
        var one = Cluster.Add();
        one.Job = Job;
        Set(one.Start(), "paused");
        return one;
    }
}
