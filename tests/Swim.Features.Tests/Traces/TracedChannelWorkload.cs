namespace Swim.Features.Tests;

/// <summary>The first instance publishes or sends to the second. It asserts nothing, because the model judges its trace.</summary>
internal sealed class TracedChannelWorkload : Workload
{
    private const int BufferBytes = 256 << 10;

    // The second at which the trace begins. The cluster has formed by then, and has met no fault.
    private const double BeginAt = 12;

    // The time until the sender is replaced, which is long enough for the receiver to give up a sender that has ended.
    private const double ReplacementSeconds = 20;

    private readonly bool _isTopic;
    private TracedSender _sender = null!;
    private bool _isTracing;

    public TracedChannelWorkload(FaultRun run)
        : base(run)
    {
        _isTopic = run.Scenario.RandomSeed % 4 != 0;
        Trace = new StepTrace(
            "channel",
            new
            {
                IsTopic = _isTopic,
                Room = BufferBytes / TracedSender.Unit,
                Weight = TracedSender.MessageBytes / TracedSender.Unit,
            }
        );

        // The trace is written at the sockets of TCP.
        run.Conditions.Keep(Cluster.NeedTcp);
        Cluster.After(BeginAt, ActivateMessengers);
    }

    public StepTrace Trace { get; }

    public override double Pace => 5;

    private VirtualProcess From => Fleet.All[0];

    private VirtualProcess To => Fleet.All[1];

    /// <summary>Returns a scenario with the faults that the model covers. The model has no new identities, so only the last fault ends a process.</summary>
    public static Scenario ScenarioOf(int randomSeed)
    {
        FaultKind[] kinds = [LinkFaults.Partition, ProcessFaults.Pause, TransportFaults.ResetConnections];
        var scenario = Scenario.Of(randomSeed, kinds, size: 2, maxSeconds: 45);
        var end = scenario.Faults[^1] with
        {
            Kind = randomSeed % 5 < 2 ? ProcessFaults.Crash : ProcessFaults.Stop,
            Seconds = ReplacementSeconds,
        };
        return scenario with { Faults = [.. scenario.Faults.SkipLast(1), end] };
    }

    // The model has no step for the end of the receiver.
    public override bool Spares(VirtualProcess process, FaultKind kind) =>
        process == To && (kind.Harm & (Harm.Crash | Harm.Replacement)) != 0;

    public override void Prepare(VirtualMachine machine)
    {
        // The seed decides whether the sender, the receiver or neither soon forgets a member that is down.
        var forgets = machine.Number == Run.Scenario.RandomSeed % 3;
        machine.Options = machine.Options with
        {
            Config = SwimConfig.Lan() with { RemoveDownAfter = TimeSpan.FromSeconds(forgets ? 8 : 86_400) },
            Messaging = machine.Options.Messaging with
            {
                BufferBytes = BufferBytes,
                SkipSlowSubscribers = [TracedEnd.Name],
            },
        };
    }

    /// <summary>The trace ends when the sender's replacement starts, because the model has only two members.</summary>
    public override void Started(VirtualProcess process)
    {
        if (_isTracing)
        {
            _isTracing = false;
            Cluster.Happened = null;
            To.Messages.Observer = null;
        }
    }

    public override void Work()
    {
        // Only a burst fills the buffer of a channel that works.
        var after = 0.0;

        for (var count = Random.Draw([1, 2, 6]); count > 0; count--)
        {
            Cluster.After(after, Transmit);
            after += Random.Draw([0, 0.002, 0.3]) * Random.NextDouble();
        }
    }

    public override void Finish() { }

    private void ActivateMessengers()
    {
        From.Context.Messenger.Activate();
        To.Context.Messenger.Activate();
        Cluster.After(1, BeginTrace);
    }

    private void BeginTrace()
    {
        var words = new ChannelWords(Cluster);
        _sender = new TracedSender(From.Machine, To.Machine, Trace, words);

        // The model takes the time 0 for no ping, so a message comes first. The receiver may or may not learn of the publisher in time.
        if (_isTopic)
        {
            _sender.Publish();
        }

        Cluster.After(Random.Draw([0, 2]), () => Subscribe(words));
    }

    private void Subscribe(ChannelWords words)
    {
        var receiver = new TracedReceiver(To.Machine, From.Machine, Trace, words);
        Cluster.Happened = (Action)_sender.Look + receiver.Look;
        _isTracing = true;
    }

    private void Transmit()
    {
        if (!_isTracing || !From.IsServing)
        {
            return;
        }

        if (_isTopic)
        {
            _sender.Publish();
        }
        else
        {
            _sender.SendIfRoom();
        }
    }
}
