using System.Diagnostics.Metrics;
using System.Text.RegularExpressions;

namespace Swim.Host.Tests;

/// <summary>What happens to a node shows in its metrics, as <c>docs/telemetry.md</c> says.</summary>
[Collection(nameof(Alone))] // Simulated members have no names, so their figures add up.
public sealed partial class MetricsTests : IDisposable
{
    private readonly Collected _collected = new(null);
    private readonly VirtualCluster _cluster = new();

    public void Dispose() => _collected.Dispose();

    [Fact]
    public void What_happens_is_counted_as_the_table_says()
    {
        var all = _cluster.Form(3);
        using var telemetry = all[0].Member.Telemetry;
        telemetry.Observe(() => all[0].Member.Snapshot, () => 0, () => 0, () => [], () => true);
        all[2].Crash();
        _cluster.Within(60, () => all[0].Sees(all[1]));

        // A member that is gone does not silence the others on its meter.
        all[2].Member.Telemetry.Dispose();
        all[0].Receive([1, 2, 3], all[1]);
        all[0].Leave();

        Assert.Equal([1, 0, 1], Counts("swim.members", "swim.member.status", "alive suspect down"));
        Assert.Equal([1], Counts("swim.packets.refused", "error.type", "decode"));
        Assert.Equal([3, 1], Counts("swim.lifecycle.events", "swim.lifecycle.event", "join leave"));
        Assert.NotEqual([0], Counts("swim.packets", "swim.message.kind", "ping"));
        var sent = Sum(all, total => total.Messages.Sum(kind => kind.PacketsSent));
        var received = ("network.io.direction", "receive");
        Assert.Equal([sent], Counts("swim.packets", "network.io.direction", "transmit"));
        Assert.True(_collected.Of("swim.packet.io", received) > _collected.Of("swim.packets", received) * 20);

        // Identities would make a time series of every member.
        Assert.DoesNotContain(_collected.Values(), value => value.Contains(':') || value.Contains('#'));

        // Simulated jobs and caches of earlier tests are never stopped, so they still report their gauges.
        foreach (
            var (name, (unit, attributes)) in _collected
                .Instruments()
                .Where(one => one.Key is not ("swim.job.holders" or "swim.cache.trusted"))
        )
        {
            var row = Assert.Single(Documented(), row => row.Name == name);
            Assert.Equal(row.Unit, unit);
            Assert.Equal(row.Attributes.Order(), attributes.Order());
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void A_suspicion_is_counted_as_refuted_or_as_expired(int refuted)
    {
        var all = _cluster.Form(2);
        _cluster.Split(all[1]);
        _cluster.Within(5, () => all.All(one => one.Logged(TestLog.Suspected) == 1));
        _cluster.After(refuted > 0 ? 0 : 100, _cluster.Network.Heal);
        _cluster.Run(60);
        var counts = Counts("swim.suspicions", "swim.suspicion.event", "raised learned refuted expired");
        Assert.Equal([2, 0, refuted, 2 - refuted], counts);
    }

    /// <summary>That is what members that run foca ask of one that refuted in time (R12.1).</summary>
    [Fact]
    public void A_renewal_in_spite_of_a_refutation_is_counted_apart()
    {
        var one = _cluster.Form(2)[0];
        one.Hears(_cluster.Add(), [new(one.Identity, 0, MemberStatus.Suspect, null)]);
        one.Hears(_cluster.Add(), [new(one.Identity, ushort.MaxValue, MemberStatus.Down, null)]);
        Assert.Equal(1, _collected.Of("swim.refutations"));
        Assert.Equal(
            [0, 1],
            Counts("swim.lifecycle.events", "swim.lifecycle.event", "rejoin rejoin_after_refutation")
        );
    }

    /// <summary>R14.1: also a probe that ends before its period, as all helpers say that it failed.</summary>
    [Fact]
    public void Probes_are_counted_and_kept_by_how_they_ended()
    {
        var all = _cluster.Form(3);
        _cluster.Network.Cut([1], [2]);
        _cluster.Run(10);
        all[1].Crash();
        _cluster.Run(10);

        var (total, probes) = (all[0].Member.Telemetry.Statistics, all[0].Member.Telemetry.RecentProbes());
        double[] counts =
        [
            Sum(all, of => of.ProbesAnswered),
            Sum(all, of => of.ProbesAnsweredIndirectly),
            Sum(all, of => of.ProbesFailed),
        ];
        Assert.DoesNotContain(0, counts);
        Assert.Equal(counts, Counts("swim.probes", "swim.probe.result", "direct indirect failed"));
        Assert.Equal(counts[..2], Counts("swim.probe.duration", "swim.probe.result", "direct indirect"));
        Assert.Equal(total.ProbesFailed, probes.Count(probe => probe.RoundTrip is null));
        var helped = probes.First(probe => probe.WasIndirect);
        Assert.True(helped.Target == all[1].Identity && helped.RoundTrip >= SwimConfig.Lan().ProbeRtt);
        Assert.InRange(helped.PingBytes, 40, 1200);
    }

    [Fact]
    public async Task A_node_has_exactly_the_instruments_of_the_table_and_reports_until_it_is_gone()
    {
        var reported = 0;
        var published = new Dictionary<string, string?>();
        using var factory = new OneMeter();
        using var listener = new MeterListener();

        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter == factory.Meter)
            {
                Assert.False(string.IsNullOrEmpty(instrument.Description));
                published.Add(instrument.Name, instrument.Unit);
                listener.EnableMeasurementEvents(instrument);
            }
        };

        listener.SetMeasurementEventCallback<int>((_, _, _, _) => reported++);
        listener.Start();
        var node = SwimNode.Start(TestCluster.Options with { MeterFactory = factory });
        listener.RecordObservableInstruments();
        Assert.True(reported >= 7);
        await node.DisposeAsync().Within("it stops");
        reported = 0;
        listener.RecordObservableInstruments();
        Assert.Equal(0, reported);

        Assert.Equal(
            Documented().Select(row => (row.Name, (string?)row.Unit)).Order(),
            published.Select(entry => (entry.Key, entry.Value)).Order()
        );
    }

    [Fact]
    public async Task Gauges_count_the_hints_by_kind_and_tell_whether_a_member_is_admitted()
    {
        using var collected = new Collected("waiting");
        await using var seed = SwimNode.Start(TestCluster.Options);
        await using var node = SwimNode.Start(
            TestCluster.Options with
            {
                MeterFactory = collected,
                NodeName = "waiting",
                Seeds = [SeedAddress.Parse(seed.LocalEndPoint.ToString())],
                ClusterName = "another",
            }
        );
        using var ofFounder = new Collected("founder");
        await using var founder = SwimNode.Start(
            TestCluster.Options with
            {
                MeterFactory = ofFounder,
                NodeName = "founder",
            }
        );
        await founder.WaitWhileJoiningAsync(Deadline.Token);
        Assert.Equal((0, 1), (collected.Of("swim.admitted"), ofFounder.Of("swim.admitted")));

        var kind = ("swim.hint.kind", "job_waits");
        node.SetHint(SwimHintKind.JobWaits, "report", "The report waits.");
        node.SetHint(SwimHintKind.JobWaits, "invoices", "The invoices wait.");
        Assert.Equal((2, 0), (collected.Of("swim.hints", kind), ofFounder.Of("swim.hints", kind)));

        node.SetHint(SwimHintKind.JobWaits, "report", null);
        node.SetHint(SwimHintKind.JobWaits, "invoices", null);
        Assert.Equal(0, collected.Of("swim.hints", kind));
        Assert.Contains("job_waits", collected.Values());
    }

    private static long Sum(VirtualMachine[] all, Func<SwimNodeStatistics, long> figure) =>
        all.Sum(one => figure(one.Member.Telemetry.Statistics));

    private double[] Counts(string metric, string attribute, string values) =>
        [.. values.Split(' ').Select(value => _collected.Of(metric, (attribute, value)))];

    private static IEnumerable<(string Name, string Unit, string[] Attributes)> Documented() =>
        ((string[])["Membership", "Messages"])
            .SelectMany(section => RepositoryFiles.Section("docs/telemetry.md", section).Split('\n'))
            .Select(line => Row().Match(line))
            .Where(match => match.Success)
            .Select(match =>
                (
                    match.Groups["name"].Value,
                    match.Groups["unit"].Value,
                    Attribute()
                        .Matches(match.Groups["attributes"].Value)
                        .Select(attribute => attribute.Value)
                        .ToArray()
                )
            );

    [GeneratedRegex(
        @"^\| `(?<name>(swim|messaging)\.[a-z_.]+)` \| [a-z -]+ \| `(?<unit>[^`]+)` \|(?<attributes>[^|]*)\|"
    )]
    private static partial Regex Row();

    [GeneratedRegex(@"[a-z_]+(\.[a-z_]+)+")]
    private static partial Regex Attribute();

    private sealed class OneMeter : IMeterFactory
    {
        public Meter? Meter { get; private set; }

        public Meter Create(MeterOptions options) =>
            Meter ??= new Meter(new MeterOptions(options.Name) { Scope = this });

        public void Dispose() => Meter?.Dispose();
    }
}
