using System.Buffers.Binary;

namespace Swim.Host.Tests.Simulated;

/// <summary>Members publish, send and call, and some readers are slow. In the end, <see cref="MessageHistory"/> judges what each subscription has read.</summary>
internal sealed class MessageWorkload(FaultRun run) : Workload(run)
{
    private const string Topic = "topic";
    private const string Direct = "direct";
    private const string Question = "question";

    private readonly MessageHistory _history = new();
    private readonly Dictionary<VirtualProcess, Service> _services = [];
    private readonly List<(VirtualProcess Caller, Transmission Call, double Since)> _calls = [];
    private readonly HashSet<int> _handledCalls = [];

    public override double Pace => 0.4;

    public override Guarantee[] Guarantees => [Guarantee.LossIsMarked];

    public override IEnumerable<Floor> Floors =>
        [
            new("messages read", Seen(SwimMessageKind.Message), LeastMean: 600),
            new(
                "gaps",
                Seen(SwimMessageKind.Gap),
                IsTight && Run.Scenario is { IsOrdinaryDay: false, HasTimes: false } ? 0.5 : 0
            ),
        ];

    private List<Service> Serving =>
        [.. Fleet.Running.Where(one => one.IsServing).Select(one => _services[one])];

    /// <summary>
    /// Whether the run uses small buffers and a short memory, which make gaps frequent. It does only without other features, because these settings would
    /// change their guarantees.
    /// </summary>
    private bool IsTight => Run.Workloads.Count == 1;

    public override void Prepare(VirtualMachine machine)
    {
        if (!IsTight)
        {
            return;
        }

        // If the run has long partitions anyway (which breaks premise 1), its members forget each other within a partition.
        var isForgetful = !Run.Promises(Guarantee.LossIsMarked);
        _history.ForgettableName = isForgetful ? Direct : null;
        machine.Options = machine.Options with
        {
            Config = SwimConfig.Lan() with
            {
                RemoveDownAfter = TimeSpan.FromSeconds(isForgetful ? 20 : 86_400),
            },
            Messaging = machine.Options.Messaging with { BufferBytes = 256 << 10, QueueBytes = 256 << 10 },
        };
    }

    public override void Started(VirtualProcess process)
    {
        _services[process] = new Service(process);
        process.Messages.Subscribe(Question).Handler = call =>
        {
            if (!call.IsMark)
            {
                var isNew = _handledCalls.Add(MessageHistory.NumberOf(call));
                Cluster.After(0, () => Assert.True(isNew, "A call was handled twice."));
                Cluster.After(Random.NextDouble(), () => call.Reply(call.Payload));
            }
        };

        // Some members are known as publishers only from their first message on.
        if (Random.Next(2) == 0)
        {
            process.Messages.AddPublication(Topic);
        }
    }

    public override void RunTool(VirtualProcess tool) => Publish(_services[tool], size: 4);

    public override void Work()
    {
        if (Serving is not [_, ..] serving)
        {
            return;
        }

        // A service that shuts down can still send.
        var from = _services[Random.Draw(Fleet.Running.FindAll(one => one.IsAvailable))];
        var to = Random.Draw(serving).Identity;

        // The sizes lie above and below the limits of a datagram and of a frame.
        var size =
            Random.Next(40) == 0 && IsTight
                ? 140_000
                : Random.Draw([4, 4, 4, 200, 1000, 1200, IsTight ? 20_000 : 2000]);

        for (var count = size > 20_000 ? 1 : Random.Draw([1, 1, 1, 3, 3, 20]); count > 0; count--)
        {
            Use(from, to, size);
        }

        if (Random.Next(60) == 0)
        {
            var subscription = Random.Draw([from.Topic, from.Direct]);
            subscription.IsReading = false;
            Cluster.After(Random.Draw([2, 20]), () => subscription.IsReading = true);
        }
    }

    public override void Finish()
    {
        // A sender that is gone leaves its mark within the time for which its messages are kept.
        Cluster.Run(25 + Run.Scenario.ResumeSeconds);
        RequireDelivery();

        foreach (var service in _services.Values)
        {
            var isRunning = service.Process.IsRunning;
            _history.Check(service.Identity, Topic, service.Topic.Read, service.ReadyAt, isRunning);
            _history.Check(service.Identity, Direct, service.Direct.Read, 0, isRunning);
        }

        RequireFarewells();

        foreach (var (number, (caller, call, since)) in _calls.Index())
        {
            Assert.True(
                call.HasEnded || !caller.IsRunning,
                $"A call has not ended, which {caller} began at {since:0.000} s."
            );

            if (call is { HasEnded: true, Failure: null })
            {
                Assert.Equal(number, BinaryPrimitives.ReadInt32LittleEndian(call.Reply.Span));
            }
        }
    }

    /// <summary>A member that has left is not dialled, so only a member that stays is sure to get a farewell.</summary>
    private void RequireFarewells()
    {
        foreach (var service in Serving)
        {
            foreach (var mark in service.Topic.Read.Where(one => one.Kind == SwimMessageKind.Vanished))
            {
                var sender = Fleet.All.Single(one => one.Identity == mark.Sender);
                var isLast = ReferenceEquals(mark, service.Topic.Read.Last(one => one.Sender == mark.Sender));
                var from = isLast ? (sender.StoppingSince ?? 0) - Run.Recovery(10) : 0;

                // A fault that begins long after the end of the sender cannot have kept its farewell away.
                var to = sender.EndedAt + Run.Recovery(10) ?? Now;
                Assert.True(
                    Fleet.MayHaveEndedUntold(sender, service.Process)
                        || (sender.EndedAt < service.Process.StartedAt && WasRediscovered(sender))
                        || Timeline
                            .Between(sender, service.Process, from, to, Harm.Hindrance & ~Harm.NoDatagrams)
                            .Any(),
                    $"A graceful stop has left the mark of a crash: that of {sender} at {service.Process}."
                );
            }
        }
    }

    /// <summary>Whether an outage hid the leave of a process, and a later member then took it over as alive from a member that had missed the leave.</summary>
    private bool WasRediscovered(VirtualProcess process) =>
        Timeline.Faults.Exists(fault =>
            fault.Kind == ProcessFaults.Rediscovered && fault.Victims.Contains(process)
        );

    private int Seen(SwimMessageKind kind) => _history.Seen.GetValueOrDefault(kind);

    /// <summary>Requires that each channel delivers again, and without a delay.</summary>
    private void RequireDelivery()
    {
        Assert.All(Serving, service =>
            Assert.True(service.Topic.IsReady, $"A subscription is not ready at {service.Process}.")
        );
        var last = Serving.ConvertAll(service =>
            (Sender: service.Identity, Number: Publish(service, size: 4))
        );
        Cluster.Run(0.1);

        foreach (var service in Serving)
        {
            var read = service
                .Topic.Read.Where(one => !one.IsMark)
                .Select(one => (one.Sender, MessageHistory.NumberOf(one)));
            Assert.True(!last.Except(read).Any(), $"A message takes too long to reach {service.Process}.");
        }
    }

    private void Use(Service from, NodeIdentity to, int size)
    {
        switch (Random.Next(4))
        {
            case 0:
                _history.Add(
                    () => from.Identity,
                    Direct,
                    to,
                    Cluster.Ticks,
                    size,
                    payload => from.Messages.Send(to, Direct, payload)
                );
                break;
            case 1:
                var call = from.Messages.Ask(
                    to,
                    Question,
                    MessageHistory.Payload(_calls.Count, 4),
                    seconds: 5
                );
                _calls.Add((from.Process, call, Now));
                break;
            default:
                Publish(from, size);
                break;
        }
    }

    private int Publish(Service from, int size) =>
        _history.Add(
            () => from.Identity,
            Topic,
            null,
            Cluster.Ticks,
            size,
            payload => from.Messages.Publish(Topic, payload)
        );

    /// <summary>One process, with its subscriptions.</summary>
    private sealed class Service(VirtualProcess process)
    {
        private readonly long _startedAt = process.Cluster.Ticks;

        public VirtualProcess Process => process;
        public NodeIdentity Identity => process.Identity;
        public VirtualSubscription Topic { get; } = process.Messages.Subscribe(MessageWorkload.Topic);
        public VirtualSubscription Direct { get; } = process.Messages.Subscribe(MessageWorkload.Direct);
        public VirtualMessenger Messages => process.Messages;
        public long ReadyAt => _startedAt + Topic.Subscriber.ReadyAt ?? long.MaxValue;
    }
}
