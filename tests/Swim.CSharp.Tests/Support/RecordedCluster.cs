namespace Swim.CSharp.Tests.Support;

/// <summary>A step as it was when it was taken.</summary>
internal sealed record LivedStep<T>(int Member, Event<T> Event, State<T> After, Effects<T> Effects);

/// <summary>
/// Instances on one network of which everything is recorded, and beside that kept as it was, so that the two can
/// be compared.
/// </summary>
internal sealed class RecordedCluster<T>(ICodec<T> codec, bool keepsPayloads = false)
    where T : IIdentity<T>
{
    private readonly MemoryStream _sink = new();
    private readonly List<StepRecorder<T>> _recorders = [];
    private readonly List<LivedStep<T>> _steps = [];
    private RecordingWriter<T>? _writer;

    public VirtualCluster<T> Cluster { get; } = new();

    public VirtualCluster<T>.Node Add(SwimInstance<T> instance, ulong randomSeed)
    {
        _writer ??= new(_sink, codec, new RecordingOptions { KeepsPayloads = keepsPayloads });
        var member = _recorders.Count;
        _recorders.Add(
            new(_writer, member, () => (long)Cluster.Now.TotalMicroseconds, fault => Assert.Fail($"{fault}"))
        );
        _recorders[member].Start(instance.Identity, randomSeed, instance.Config);
        instance.Observe(_recorders[member]);
        instance.Observe(new Witness(member, _steps));
        return Cluster.Add(instance);
    }

    public byte[] Stop()
    {
        _recorders.ForEach(recorder => recorder.Stop());
        return _sink.ToArray();
    }

    /// <summary>Stops the recording, and holds its replay against the steps that were taken.</summary>
    public List<ReplayedStep<T>> AssertReplays()
    {
        var replayed = Tape.Replayed(codec, Stop());
        Same.Steps(_steps, replayed, keepsPayloads);
        return replayed;
    }

    private sealed class Witness(int member, List<LivedStep<T>> steps) : IStepObserver<T>
    {
        public Rules<T> Observe(Rules<T> rules) => rules;

        public void Stepping() { }

        public void Stepped(State<T> before, in Event<T> happened, State<T> after, Effects<T> effects) =>
            steps.Add(new(member, Owned(happened), after, effects));

        public void RolledBack() { }

        public void ConfigChanged(SwimConfig config) { }

        // The list of updates of a packet is only lent.
        private static Event<T> Owned(in Event<T> happened) =>
            happened is { IsPacketReceived: true, packet: var lent }
                ? Event<T>.NewPacketReceived(
                    new(
                        lent.Header,
                        lent.Updates.ToArray(),
                        lent.Broadcasts,
                        lent.Digest,
                        lent.Extras,
                        lent.Channel
                    )
                )
                : happened;
    }
}
