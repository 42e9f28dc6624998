using System.Diagnostics.CodeAnalysis;

namespace Swim.CSharp.Tests.Recording;

/// <summary>What an instance tells of itself, when, and what happens if it cannot be kept.</summary>
public sealed class StepRecorderTests
{
    private readonly MemoryStream _sink = new();
    private readonly List<Exception> _failures = [];
    private readonly ScriptedHandler _handler = new();
    private readonly Driver _driver;
    private readonly StepRecorder<NodeIdentity> _recorder;

    public StepRecorderTests()
    {
        var writer = new RecordingWriter<NodeIdentity>(_sink, NodeIdentityCodec.Instance, new());
        _driver = new Driver(_handler);
        _recorder = new StepRecorder<NodeIdentity>(writer, 0, () => 0, _failures.Add);
        _recorder.Start(_driver.Instance.Identity, 1, SwimConfig.Simple());
        _driver.Instance.Observe(_recorder);
    }

    /// <summary>A process may be killed as soon as it has sent a packet.</summary>
    [Fact]
    public void A_step_is_recorded_before_its_effects_are_carried_out()
    {
        var seen = new List<int>();
        var runtime = new ScriptedRuntime { OnSend = () => seen.Add(Entries().Count) };
        _driver.Instance.Announce(Peer, runtime);
        Assert.Equal([2], seen);
        Assert.True(Assert.IsType<StepTaken<NodeIdentity>>(Entries()[1]).Event.IsAnnounceTo);
    }

    [Fact]
    public void Every_operation_is_told()
    {
        var instance = _driver.Instance;
        var runtime = _driver.Runtime;
        instance.ApplyMany([Alive(Peer)], disseminate: true, runtime);
        instance.Announce(Peer, runtime);
        instance.Gossip(runtime);
        instance.AddBroadcast([1, 1]);
        instance.Broadcast(runtime);
        instance.HandleTimer(ProbeTimer(), runtime);
        _driver.Receive(MessageKind.Ping, Peer, [2, 1], [2, 1]);
        instance.SetConfig(SwimConfig.Simple() with { MaxTransmissions = 3 });
        instance.ChangeIdentity(At(1, generation: 2), runtime);
        instance.LeaveCluster(runtime);
        instance.ReuseDownIdentity(runtime);
        _recorder.Stop();
        instance.Gossip(runtime);

        Assert.Equal(
            [
                "MemberStarted",
                "ApplyMany",
                "AnnounceTo",
                "GossipNow",
                "BroadcastAccepted",
                "BroadcastNow",
                "TimerFired",
                "PacketReceived",
                "BroadcastAccepted",
                "BroadcastsHandled",
                "ConfigChanged",
                "ChangeIdentity",
                "LeaveCluster",
                "ReuseDownIdentity",
                "MemberStopped",
            ],
            Entries().Select(NameOf)
        );
        Assert.Empty(_failures);
    }

    /// <summary>Junk, and operations that are refused before they get to the core, were never told to it.</summary>
    [Fact]
    public void What_is_no_step_is_not_told()
    {
        _driver.Instance.HandleData([1, 2, 3], _driver.Runtime);
        Assert.Throws<SwimException>(() => _driver.Instance.AddBroadcast([]));
        Assert.ThrowsAny<ArgumentException>(() => _driver.Instance.Announce(default, _driver.Runtime));
        Assert.Throws<SwimException>(() =>
            _driver.Instance.SetConfig(SwimConfig.Simple() with { ProbePeriod = TimeSpan.FromDays(1) })
        );
        Assert.Equal(["MemberStarted"], Entries().Select(NameOf));
    }

    [Fact]
    public void A_disk_that_fails_ends_the_recording_and_nothing_else()
    {
        _driver.Instance.ApplyMany([Alive(Peer)], disseminate: true, _driver.Runtime);
        var good = Entries().Count;
        _sink.Close();

        Assert.Equal(SwimError.None, _driver.Receive(MessageKind.Ping, Peer));
        Assert.Equal(MessageKind.Ack, Assert.Single(_driver.Packets()).Header.Kind);
        _driver.Instance.Gossip(_driver.Runtime);
        _driver.Instance.SetConfig(SwimConfig.Simple());
        _recorder.Stop();
        Assert.IsType<ObjectDisposedException>(Assert.Single(_failures));
        Assert.Equal(good, Entries().Count);
    }

    /// <summary>Answers of a step that came to nothing must not be taken for those of the next.</summary>
    [Fact]
    public void A_step_that_throws_leaves_no_answers_behind()
    {
        _driver.Instance.ApplyMany([Alive(Peer)], disseminate: true, _driver.Runtime);
        _driver.Instance.AddBroadcast([1, 1]);
        var rules = _recorder.Observe(Tape.RulesOf(SwimConfig.Simple()));

        // As far as such a step gets.
        _recorder.Stepping();
        Assert.True(rules.AcceptsBroadcasts.Invoke(Peer));

        _driver.Instance.Gossip(_driver.Runtime);
        var gossip = Assert.IsType<StepTaken<NodeIdentity>>(Entries()[^1]);
        Assert.Equal([true], gossip.Answers);
    }

    /// <summary>An identity that throws when the packet is to be answered undoes a step that was recorded.</summary>
    [Fact]
    public void Steps_that_are_undone_end_the_recording()
    {
        var sink = new MemoryStream();
        var failures = new List<Exception>();
        var codec = NamedCodec.Instance;
        using var writer = new RecordingWriter<NamedIdentity>(sink, codec, new());
        var recorder = new StepRecorder<NamedIdentity>(writer, 0, () => 0, failures.Add);
        var instance = SwimInstance<NamedIdentity>.WithCustomBroadcast(
            new NamedIdentity("1", 1),
            SwimConfig.Simple(),
            codec,
            1,
            new BreakingHandler()
        );
        recorder.Start(instance.Identity, 1, SwimConfig.Simple());
        instance.Observe(recorder);
        var runtime = new AccumulatingRuntime<NamedIdentity>();
        NamedIdentity asker = new("2", 1),
            target = new("3", 1);
        var packet = Wire.Encode(
            codec,
            Wire.Of(Header(MessageKind.PingReq, asker, instance.Identity, 1, target), [Alive(target)], [7])
        );
        Assert.Throws<NotSupportedException>(() => instance.HandleData(packet, runtime));
        NamedIdentity.OnCompare.Value = null;
        Assert.Equal(0, instance.MemberCount);
        Assert.IsType<RecordingException>(Assert.Single(failures));
        instance.Gossip(runtime);
        Assert.Equal(2, Tape.Read(codec, sink.ToArray()).Entries.Count);
    }

    private List<RecordingEntry<NodeIdentity>> Entries() => Tape.ReadWhole(_sink.ToArray());

    private static string NameOf(RecordingEntry<NodeIdentity> entry) =>
        entry is StepTaken<NodeIdentity> step
            ? EventKinds.Of(step.Event).ToString()
            : entry.GetType().Name.Split('`')[0];

    private sealed class BreakingHandler : IBroadcastHandler<NamedIdentity, TopicKey>
    {
        public BroadcastVerdict Receive(
            ReadOnlySpan<byte> data,
            bool isLocal,
            NamedIdentity? sender,
            out TopicKey? key
        )
        {
            (key, NamedIdentity.OnCompare.Value) = (null, () => throw new NotSupportedException("broken"));
            return BroadcastVerdict.Stale;
        }
    }
}
