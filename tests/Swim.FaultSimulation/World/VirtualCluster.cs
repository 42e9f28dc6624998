using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Swim.Simulation;

namespace Swim.FaultSimulation;

/// <summary>
/// Hosted members as they ship, on the network of the simulator and in virtual time. The random seed determines a run, but for the
/// bytes of what is encrypted. Durations are seconds.
/// </summary>
internal sealed class VirtualCluster(int randomSeed = 1)
{
    public static readonly DateTimeOffset Midnight = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    public static readonly SwimNodeOptions Defaults = new() { BindEndPoint = new(IPAddress.Any, 0) };

    private readonly PriorityQueue<Action, (long At, long Order)> _agenda = new();
    private volatile Thread? _runningThread;
    private volatile string? _foreignCall;
    private long _order;
    private ILookup<IPEndPoint, VirtualMachine>? _byAddress;

    public Random Random { get; } = new(randomSeed);
    public Network Network { get; } = Network.Create(QualityModule.perfect, (ulong)randomSeed);
    public List<VirtualMachine> Machines { get; } = [];
    public VirtualBalancer Balancer => field ??= new(this);

    /// <summary>What the name server knows.</summary>
    public Dictionary<string, IPEndPoint[]> Names { get; } = [];
    public VirtualResolver Resolver => field ??= new(this);
    public bool IsNameServerDown { get; set; }
    public double LookupSeconds { get; set; } = 0.002;
    public bool BlocksDatagrams { get; set; }

    /// <summary>
    /// A tunnel between all machines silently drops IP packets above this length; null for none. A TCP connection hangs from its first long
    /// segment on, until the tunnel is gone.
    /// </summary>
    public int? MaxPacketBytes { get; set; }

    /// <summary>The witness of the processes that start from now on; null for none.</summary>
    public VirtualDatabase? Database { get; set; }

    /// <summary>Sees each segment that a machine sends, and says whether it leaves.</summary>
    public Func<VirtualMachine, ChannelSegment, bool> CarriesSegment { get; set; } = (_, _) => true;

    /// <summary>Whether each step of the core runs under its checks.</summary>
    public bool ChecksSteps { get; set; }

    /// <summary>For how many keys, and as many events, the members have room that start from now on; null for the product's limit.</summary>
    public int? Room { get; set; }

    /// <summary>Whether processes keep what they log and are told. Among thousands of members that would fill the memory.</summary>
    public bool KeepsHistory { get; init; } = true;

    /// <summary>Sees each datagram that arrives, with its sender and its receiver.</summary>
    public Action<VirtualMachine, VirtualMachine, byte[]>? Tap { get; set; }

    /// <summary>Is called after each thing that happens while the cluster runs.</summary>
    public Action? Happened { get; set; }

    public long Ticks { get; private set; }

    public double Seconds => TimeSpan.FromTicks(Ticks).TotalSeconds;

    public VirtualMachine[] Running => [.. Machines.Where(machine => machine.IsRunning)];

    /// <summary>Whether each running member holds exactly the other running ones to be active.</summary>
    public bool IsWhole => Running.All(one => one.Sees(Running.Where(other => other != one)));

    public static long TicksOf(double seconds) => (long)(seconds * TimeSpan.TicksPerSecond);

    /// <summary>A machine whose member has not started.</summary>
    public VirtualMachine Add(SwimNodeOptions? options = null, params VirtualMachine[] seeds)
    {
        options ??= Defaults;
        options = options with { Seeds = [.. options.Seeds, .. seeds.Select(seed => seed.Seed)] };
        Machines.Add(new VirtualMachine(this, Machines.Count + 1) { Options = options });
        return Machines[^1];
    }

    /// <summary>The machines that have this address.</summary>
    public IEnumerable<VirtualMachine> MachinesAt(IPEndPoint address)
    {
        _byAddress ??= Machines
            .SelectMany(machine => machine.EndPoints, (machine, endPoint) => (machine, endPoint))
            .ToLookup(one => one.endPoint, one => one.machine);
        return _byAddress[address];
    }

    /// <summary>Must be called when the addresses of a machine may have changed.</summary>
    public void ForgetAddresses() => _byAddress = null;

    public VirtualMachine Start(SwimNodeOptions? options = null, params VirtualMachine[] seeds) =>
        Add(options, seeds).Start();

    /// <summary>Starts members that join through the first, and lets them learn all of each other.</summary>
    public VirtualMachine[] Form(
        int size,
        SwimNodeOptions? options = null,
        Action<VirtualMachine>? prepare = null
    )
    {
        for (var count = 0; count < size; count++)
        {
            var machine = Add(options, [.. Machines.Take(1)]);
            prepare?.Invoke(machine);
            machine.Start();
            Run(0.01);
        }

        Within(30, () => IsWhole);
        Run(2);
        return Running;
    }

    /// <summary>No segment leaves, so channels and streams need TCP.</summary>
    public void NeedTcp() => CarriesSegment = (_, _) => false;

    public void Split(params VirtualMachine[] side) =>
        Network.Split([
            [.. side.Select(one => one.Number)],
        ]);

    /// <summary>Packets take up to 5 ms; so many of a hundred are lost, as many arrive twice, and as many late.</summary>
    public void Degrade(int percent)
    {
        var (latency, parts) = (
            Latency.NewUniform(TimeSpan.Zero, TimeSpan.FromMilliseconds(5)),
            percent * 10_000
        );
        Network.Quality = new Quality(latency, parts, null, parts, parts, TimeSpan.FromMilliseconds(50), 0);
    }

    public SwimKey DrawKey() =>
        SwimKey.FromSecret([.. Enumerable.Range(0, SwimKey.Size).Select(_ => (byte)Random.Next(256))]);

    public T Draw<T>(IReadOnlyList<T> choices) => choices[Random.Next(choices.Count)];

    /// <summary>
    /// No other thread may call this while the cluster runs. Code that continues on the real thread pool would damage the agenda, and
    /// no random seed would replay it. An exception on that thread would go unnoticed, so <see cref="Run"/> reports the call.
    /// </summary>
    public void At(long ticks, Action action)
    {
        if (_runningThread is not { } running || running == Thread.CurrentThread)
        {
            _agenda.Enqueue(action, (Math.Max(ticks, Ticks), _order++));
        }
        else
        {
            _foreignCall = $"Another thread has used the virtual cluster:\n{Environment.StackTrace}";
        }
    }

    public void After(double seconds, Action action) => At(Ticks + TicksOf(seconds), action);

    public void Run(double seconds)
    {
        var end = Ticks + TicksOf(seconds);

        // Without a context, the code after an await runs where its task completes, and so in virtual time.
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        _runningThread = Thread.CurrentThread;

        for (var atOnce = 0; _agenda.TryPeek(out _, out var next) && next.At <= end; )
        {
            (atOnce, Ticks) = (next.At == Ticks ? atOnce + 1 : 0, next.At);
            Assert.True(atOnce < 100_000, "A member is due again and again, and no time passes.");
            _agenda.Dequeue()();
            Happened?.Invoke();
        }

        _runningThread = null;
        SynchronizationContext.SetSynchronizationContext(context);
        Ticks = end;
        Assert.True(_foreignCall is null, _foreignCall);
    }

    /// <summary>Ends the run with the exception of a feature that has failed, because a driver catches what its logic throws.</summary>
    public void FailIfCritical(LogEntry entry)
    {
        if (entry is { Level: LogLevel.Critical, Exception: { } exception })
        {
            After(0, () => ExceptionDispatchInfo.Throw(exception));
        }
    }

    /// <summary>Runs until something holds, and returns how long that took.</summary>
    public double Within(
        double seconds,
        Func<bool> holds,
        [CallerArgumentExpression(nameof(holds))] string what = ""
    )
    {
        var began = Seconds;

        for (; !holds(); Run(Math.Min(seconds / 10, 0.25)))
        {
            if (Seconds - began >= seconds)
            {
                Assert.Fail($"{what}: not within {seconds} s, at {Seconds} s\n{string.Join('\n', Machines)}");
            }
        }

        return Seconds - began;
    }
}
