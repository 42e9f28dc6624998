using System.Buffers.Binary;

namespace Swim.Host.Tests.Simulated;

/// <summary>
/// Members publish, send and call while packets are lost, connections are reset, processes pause, stop and crash, the network splits, and
/// the keys rotate. After a quiet end, <see cref="MessageHistory"/> judges what each subscription has read.
/// </summary>
internal sealed class MessageDay(int randomSeed)
{
    private const string Topic = "topic";
    private const string Direct = "direct";
    private const string Question = "question";

    private readonly VirtualCluster _cluster = new(randomSeed);
    private readonly Dictionary<VirtualProcess, Service> _services = [];
    private readonly List<(Transmission Call, int Number)> _calls = [];
    private readonly HashSet<int> _handledCalls = [];
    private bool _isRotationDue = randomSeed % 2 == 0;

    // Whether the processes of all machines have met since the last of them started or left.
    private bool _haveAllMet;

    public MessageHistory History { get; } = new();

    private Random Random => _cluster.Random;

    private Service[] Available =>
        [
            .. _cluster
                .Running.Select(machine => _services[machine.Process])
                .Where(one => one is { IsStopping: false, Process.IsPaused: false }),
        ];

    public void Play()
    {
        var sideFaults = SideFaults.Add(_cluster, randomSeed);
        var isForgetful = randomSeed % 3 == 1;
        History.ForgettableName = isForgetful ? Direct : null;
        var options = Defaults with
        {
            Config = SwimConfig.Lan() with
            {
                RemoveDownAfter = TimeSpan.FromSeconds(isForgetful ? 20 : 86_400),
            },
            Messaging = new()
            {
                BufferBytes = 256 << 10,
                QueueBytes = 256 << 10,
                ResumeTime = TimeSpan.FromSeconds(_cluster.Draw([5, 30])),
            },
        };
        var key = _cluster.DrawKey();
        var machines = Enumerable.Range(0, 5).Select(_ => _cluster.Add(options)).ToList();

        foreach (var machine in machines)
        {
            machine.KeyFile = randomSeed % 2 == 0 ? [key] : null;
            machine.Options = options with { Seeds = [.. machines.Select(one => one.Seed)] };
            Start(machine);
        }

        for (var step = 0; step < 1500; step++)
        {
            Work();

            if (Random.Next(20) == 0)
            {
                Disturb();
            }

            _haveAllMet |= Available.Length == machines.Count && _cluster.IsWhole;

            if (step >= 500)
            {
                RotateIfDue();
            }

            _cluster.Run(Random.NextDouble() * 0.4);
        }

        sideFaults.End();
        End();
    }

    /// <summary>R18.3: a rotation waits only for members that its processes have met. The network may have split since they did.</summary>
    private void RotateIfDue()
    {
        if (
            _isRotationDue
            && _haveAllMet
            && Available.FirstOrDefault(one => one.Machine.Member.Snapshot.Members.Count > 0) is { } rotating
        )
        {
            rotating.Machine.Rotate();
            _isRotationDue = false;
        }
    }

    private void End()
    {
        _cluster.Network.Heal();
        _cluster.Degrade(0);
        _cluster.Run(60);
        Array.ForEach(Available, service => service.Topic.IsReading = service.Direct.IsReading = true);
        _cluster.Within(600, () => _cluster.IsWhole);
        _cluster.Run(90);

        // Each channel must work again.
        Assert.All(Available, service => Assert.True(service.Topic.IsReady));
        var last = Available
            .Select(service => (Sender: service.Identity, Number: Publish(service, size: 4)))
            .ToList();
        _cluster.Run(2);
        Assert.All(
            Available,
            service =>
                Assert.All(
                    last,
                    one =>
                        Assert.Contains(
                            service.Topic.Read,
                            read =>
                                read.Sender == one.Sender
                                && !read.IsMark
                                && MessageHistory.NumberOf(read) == one.Number
                        )
                )
        );

        foreach (var service in _services.Values)
        {
            var isRunning = service.Process.IsRunning;
            History.Check(service.Identity, Topic, service.Topic.Read, service.ReadyAt, isRunning);
            History.Check(service.Identity, Direct, service.Direct.Read, 0, isRunning);
        }

        foreach (var (call, number) in _calls.Where(one => one.Call is { HasEnded: true, Failure: null }))
        {
            Assert.Equal(number, BinaryPrimitives.ReadInt32LittleEndian(call.Reply.Span));
        }

        Assert.All(Available, service => Assert.All(service.Calls, call => Assert.True(call.HasEnded)));
    }

    private void Start(VirtualMachine machine)
    {
        machine.Start();
        _haveAllMet = false;
        var service = _services[machine.Process] = new Service(machine, _cluster);
        machine.Messages.Subscribe(Question).Handler = call =>
        {
            if (!call.IsMark)
            {
                Assert.True(_handledCalls.Add(MessageHistory.NumberOf(call)), "A call was handled twice.");
                _cluster.After(Random.NextDouble(), () => call.Reply(call.Payload));
            }
        };

        // Some are known as publishers only from their first message on.
        if (Random.Next(2) == 0)
        {
            service.Messages.AddPublication(Topic);
        }
    }

    private void Work()
    {
        if (Available is not { Length: > 0 } available)
        {
            return;
        }

        var from = _cluster.Draw(available);
        var to = _cluster.Draw(available).Identity;
        var size = _cluster.Draw([4, 4, 200, 20_000]);

        for (var count = _cluster.Draw([1, 1, 3, 30]); count > 0; count--)
        {
            switch (Random.Next(4))
            {
                case 0:
                    History.Add(
                        from.Identity,
                        Direct,
                        to,
                        _cluster.Ticks,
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
                    _calls.Add((call, _calls.Count));
                    from.Calls.Add(call);
                    break;
                default:
                    Publish(from, size);
                    break;
            }
        }
    }

    private int Publish(Service from, int size) =>
        History.Add(
            from.Identity,
            Topic,
            null,
            _cluster.Ticks,
            size,
            payload => from.Messages.Publish(Topic, payload)
        );

    private void Disturb()
    {
        if (Available is not { Length: > 0 } available)
        {
            return;
        }

        var service = _cluster.Draw(available);
        var machine = service.Machine;

        switch (Random.Next(10))
        {
            case 0 or 1 when service.Messages.Sockets.Count > 0:
                _cluster.Draw(service.Messages.Sockets).Reset(tellsOther: Random.Next(2) == 0);
                break;
            case 2:
                service.Process.Pause(_cluster.Draw([0.5, 3, 12]));
                break;
            case 3:
                _cluster.Split(machine, _cluster.Draw(available).Machine);
                _cluster.After(_cluster.Draw([1, 8, 25, 90]), _cluster.Network.Heal);
                break;
            case 4:
                _cluster.Degrade(_cluster.Draw([0, 2, 10]));
                break;
            case 5 when available.Length > 3:
                machine.Crash();
                _cluster.After(_cluster.Draw([0.1, 15]), () => Start(machine));
                break;
            case 6 when available.Length > 3:
                service.IsStopping = true;
                _haveAllMet = false;
                service.Process.Stop();
                _cluster.After(5, () => Start(machine));
                break;
            case 7 or 8:
                var subscription = _cluster.Draw([service.Topic, service.Direct]);
                subscription.IsReading = false;
                _cluster.After(_cluster.Draw([2, 20]), () => subscription.IsReading = true);
                break;
        }
    }

    /// <summary>One process, with its subscriptions.</summary>
    private sealed class Service(VirtualMachine machine, VirtualCluster cluster)
    {
        private readonly long _startedAt = cluster.Ticks;

        public VirtualMachine Machine { get; } = machine;
        public VirtualProcess Process { get; } = machine.Process;
        public NodeIdentity Identity { get; } = machine.Identity;
        public VirtualSubscription Topic { get; } = machine.Messages.Subscribe(MessageDay.Topic);
        public VirtualSubscription Direct { get; } = machine.Messages.Subscribe(MessageDay.Direct);
        public List<Transmission> Calls { get; } = [];
        public bool IsStopping { get; set; }
        public VirtualMessenger Messages => Process.Messages;
        public long ReadyAt => _startedAt + Topic.Subscriber.ReadyAt ?? long.MaxValue;
    }
}
