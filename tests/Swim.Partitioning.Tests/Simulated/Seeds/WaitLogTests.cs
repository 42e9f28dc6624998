using Microsoft.Extensions.Logging;

namespace Swim.Partitioning.Tests.Simulated;

/// <summary>A wait that ends by itself is only information in the log. A wait that lasts is reported after a minute, with advice that fits the seeds.</summary>
public sealed class WaitLogTests : SeededService
{
    private const int ContinuesAlone = 17;

    [Theory]
    [InlineData("a table")]
    [InlineData("one name")]
    public void The_first_instance_says_once_that_a_cluster_begins_and_advises_nothing(string form)
    {
        var first = Run(1, form)[0];
        Cluster.Run(100);

        Assert.Single(LogOf(first), entry => entry.Message.Contains("begins a "));
        Assert.DoesNotContain(LogOf(first), entry => entry.Message.Contains("Seeds"));
        Assert.DoesNotContain(LogOf(first), entry => entry.Level >= LogLevel.Warning);
        Assert.Empty(first.Hints);
    }

    [Theory]
    [InlineData("one name")]
    [InlineData("a name for each")]
    public void Pods_whose_names_appear_while_they_start_log_no_warning(string form)
    {
        var all = Plan(3, form);
        List();

        foreach (var (index, pod) in all.Index())
        {
            Cluster.After(index, () => pod.Start());
            Cluster.After(index + 3, () => List(all[..(index + 1)]));
        }

        Cluster.Run(200);

        Assert.True(HasHolder);
        Assert.DoesNotContain(all.SelectMany(LogOf), entry => entry.Level >= LogLevel.Warning);
    }

    [Theory]
    [InlineData(1, "one name")]
    [InlineData(2, "a table")]
    [InlineData(3, "a table")]
    public void A_deployment_logs_no_warning(int size, string form)
    {
        List<LogEntry> entries = [];

        foreach (var old in Run(size, form))
        {
            AddListed().Start();
            Cluster.Run(10);
            var log = old.Process.Log;
            old.Process.Stop();
            Cluster.Run(2);
            Unlist(old);
            entries.AddRange(log.Entries());
        }

        Cluster.Run(100);

        Assert.True(HasHolder);
        entries.AddRange(Cluster.Running.SelectMany(LogOf));
        Assert.DoesNotContain(entries, entry => entry.Level >= LogLevel.Warning);
    }

    [Theory]
    [InlineData("a table", true)]
    [InlineData("a table", false)]
    [InlineData("one name", true)]
    public void A_seed_that_is_slow_to_start_is_a_warning_only_after_a_minute(string form, bool hasFounded)
    {
        var first = hasFounded ? Run(1, form)[0] : Plan(1, form)[0].Start();
        Cluster.Run(hasFounded ? 100 : 0);
        AddListed().IsUnplugged = true;
        Cluster.Run(55);
        Assert.NotNull(first.Hint(SwimHintKind.NoAnswer));
        Assert.Empty(first.Process.Log.Entries(TestLog.Hint));

        Cluster.Run(20);
        Assert.StartsWith("No seed answers", Assert.Single(first.Process.Log.Entries(TestLog.Hint)).Message);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_only_instance_is_not_blamed_for_the_wrong_setting_of_a_new_one(bool isKey)
    {
        var first = Run(1, "a table")[0];
        var added = AddListed();
        added.Options = isKey
            ? added.Options with
            {
                Keys = [Cluster.DrawKey()],
            }
            : added.Options with
            {
                ClusterName = "other",
            };
        added.Start();
        Cluster.Run(200);

        Assert.All(first.Process.Log.Entries(TestLog.Hint), entry =>
            Assert.EndsWith("[Stranger]", entry.Message)
        );
        Assert.NotNull(first.Hint(SwimHintKind.Stranger));
        Assert.NotNull(added.Hint(SwimHintKind.Refused));
    }

    [Fact]
    public void A_member_whose_last_peer_falls_silent_warns_that_it_is_alone()
    {
        var all = Run(3, "a table");
        all[2].Process.Stop();
        Cluster.Run(5);
        Lose(all[1]);
        Cluster.Run(30);

        Assert.Single(all[0].Process.Log.Entries(TestLog.Idle));
    }

    [Fact]
    public void An_outage_of_the_database_names_the_database_and_no_setting()
    {
        IsTableDown = true;
        var first = Plan(1, "a table")[0].Start();
        Cluster.Run(100);

        var warning = Assert.Single(first.Process.Log.Entries(NotAdmitted));
        Assert.Contains("the table swim_seeds in the database. Repair the database", warning.Message);
        Assert.Contains(
            "database",
            Assert.Single(first.Process.Log.Entries(TestLog.SeedsUnavailable)).Message
        );
        Assert.DoesNotContain(LogOf(first), entry =>
            entry.Message.Contains("Seeds") || entry.Message.Contains("AloneAfter")
        );
    }

    [Fact]
    public void A_pod_whose_predecessor_is_still_listed_waits_without_an_error_or_drastic_advice()
    {
        var old = Run(1, "one name")[0];
        old.Process.Stop();
        old.IsUnplugged = true;
        var added = AddListed().Start();
        Cluster.Run(10);
        Assert.NotNull(added.Hint(SwimHintKind.NotAdmitted));
        Unlist(old);
        Cluster.Within(45 + StartSeconds, () => HasHolder);

        Assert.Contains(LogOf(added), entry => entry.Message.StartsWith("This member waits"));
        Assert.Empty(added.Process.Log.Entries(NotAdmitted).Concat(Job.Log.Entries(JobIsStuck)));
        Assert.DoesNotContain(LogOf(added), entry => entry.Message.Contains("kubectl"));
    }

    [Fact]
    public void A_wait_that_lasts_is_a_warning_and_an_error_after_a_minute()
    {
        Lose(Run(1, "one name")[0]);
        var added = AddListed().Start();
        Cluster.Run(59);
        Assert.Empty(added.Process.Log.Entries(NotAdmitted).Concat(Job.Log.Entries(JobIsStuck)));

        Cluster.Run(11);
        Assert.Contains("kubectl delete node", Assert.Single(added.Process.Log.Entries(NotAdmitted)).Message);
        Assert.Contains("kubectl delete node", Assert.Single(Job.Log.Entries(JobIsStuck)).Message);
    }

    [Fact]
    public void A_wrong_cluster_name_is_a_warning_at_once()
    {
        Run(2, "one name");
        var added = AddListed();
        added.Options = added.Options with { ClusterName = "other" };
        added.Start();
        Cluster.Run(6);

        AssertWaits(added, "keys or its ClusterName differ");
    }

    [Fact]
    public void A_short_partition_is_no_error()
    {
        var all = Run(3, "addresses");
        Cluster.Split(all[2]);
        Cluster.Within(40, () => all[2].Hint(SwimHintKind.JobWaits) is not null);
        Cluster.Run(20);
        Cluster.Network.Heal();
        Cluster.Run(200);

        Assert.Contains(Job.Log.Entries(5), entry => entry.Message.Contains("cannot reach"));
        Assert.DoesNotContain(Job.Log.Entries(), entry => entry.Level >= LogLevel.Error);
    }

    [Fact]
    public void A_member_that_waits_says_that_its_job_continues_only_when_the_job_does()
    {
        Options.MaxPartitionTime = TimeSpan.FromSeconds(30);
        var all = Plan(5, "addresses");
        Array.ForEach(all[1..], one => one.IsUnplugged = true);
        all[0].Start();
        Cluster.Run(200);
        Assert.False(all[0].Parts.Permit.MayServe);
        Assert.Empty(Job.Log.Entries(ContinuesAlone));

        // Two of the seeds serve, although they are too few to found a cluster.
        (all[1].IsUnplugged, all[1].Job) = (false, null);
        all[1].Start();
        Cluster.Within(60, () => HasHolder);
        Assert.Single(Job.Log.Entries(ContinuesAlone));
    }

    private List<LogEntry> LogOf(VirtualMachine machine) =>
        [.. machine.Process.Log.Entries(), .. Job.Log.Entries()];
}
