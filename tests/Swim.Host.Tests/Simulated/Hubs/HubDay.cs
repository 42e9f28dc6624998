namespace Swim.Host.Tests.Simulated;

/// <summary>
/// Instances serve <see cref="HubUsers"/> while they are replaced and tools come and go. Stormy days add crashes, restarts, pauses, partitions,
/// resets and lost packets, and then become calm. <see cref="HubHistory"/> judges each message.
/// </summary>
internal sealed class HubDay
{
    // This long after a fault, all instances have found each other again.
    private const double RecoverySeconds = 45;

    private readonly VirtualCluster _cluster;
    private readonly SwimNodeOptions _options;
    private readonly HubUsers _users;
    private readonly SideFaults _sideFaults;
    private readonly List<VirtualHub> _hubs = [];
    private double _faultUntil;
    private double _deployedAt;

    public HubDay(int randomSeed)
    {
        _cluster = new VirtualCluster(randomSeed);
        _sideFaults = SideFaults.Add(_cluster, randomSeed);
        IsStormy = randomSeed % 4 != 0;
        var resumeTime = TimeSpan.FromSeconds(_cluster.Draw([12, 30, 120]));
        _options = Defaults with { Messaging = new() { ResumeTime = resumeTime } };
        History = new HubHistory(_cluster, resumeTime.TotalSeconds);
        _users = new HubUsers(_cluster, History, Tell) { DrawSender = () => Draw(Available) };
        Tell($"ResumeTime is {resumeTime}");
    }

    private enum Fault
    {
        Crash,
        Restart,
        Pause,
        Split,
        Mute,
        Loss,
        Reset,
        DeadSidecar,
    }

    public HubHistory History { get; }

    public bool IsStormy { get; }

    /// <summary>What has happened, for a day that fails.</summary>
    public List<string> Story { get; } = [];

    private Random Random => _cluster.Random;

    private double Now => _cluster.Seconds;

    private List<VirtualHub> Available => _hubs.FindAll(hub => hub.IsAvailable);

    private List<VirtualHub> Serving => Available.FindAll(hub => hub.StoppingSince is null);

    public void Play()
    {
        _cluster.Degrade(0);

        for (var count = 0; count < 3; count++)
        {
            Start();
            _cluster.Run(Random.NextDouble());
        }

        while (History.Fault is null && Now < Math.Max(50, IsStormy ? _faultUntil + RecoverySeconds + 5 : 0))
        {
            Work();

            if (Random.Next(50) == 0)
            {
                Deploy();
            }

            if (IsStormy && Now is > 5 and < 45 && Now > _faultUntil && Random.Next(30) == 0)
            {
                Disturb();
            }

            _cluster.Run(Random.NextDouble() * 0.4);
        }

        _sideFaults.End();
        _cluster.Run(7);
        _users.End();
    }

    private VirtualHub? Draw(List<VirtualHub> hubs) => hubs.Count == 0 ? null : _cluster.Draw(hubs);

    private void Work()
    {
        if (Draw(Available) is { } hub)
        {
            _users.Send(hub);

            if (Random.Next(3) == 0)
            {
                _users.ChangeGroup(hub);
            }
        }

        if (Random.Next(_users.Count < 8 ? 2 : 40) == 0 && Draw(Serving) is { } server)
        {
            _users.Connect(server);
        }

        if (Random.Next(40) == 0)
        {
            _users.DisconnectOne();
        }
    }

    private VirtualHub Start(VirtualMachine? machine = null)
    {
        machine ??= _cluster.Add(_options);
        var others = _hubs.Where(one => one.Process.IsRunning && one.StoppingSince is null);
        machine.Options = _options with { Seeds = [.. others.Select(one => one.Machine.Seed)] };
        var hub = new VirtualHub(_cluster, machine);
        _hubs.Add(hub);
        hub.Process.Killed += () => History.Ended(hub);
        hub.Process.Log.OnLog += entry => Logged(hub, entry);
        Tell($"{hub} starts");
        return hub;
    }

    private void Logged(VirtualHub hub, LogEntry entry)
    {
        History.Logged(hub, entry);

        if (entry.Level >= LogLevel.Information)
        {
            Tell($"{hub}: {entry.Message}");
        }
    }

    private void Deploy()
    {
        if (Now - _deployedAt < 2 || Serving.Count == 0)
        {
            return;
        }

        var choice = Random.Next(3);
        _deployedAt = Now;

        if (choice == 0)
        {
            var tool = Start();
            _users.Send(tool);
            Stop(tool, finishSeconds: 0);
        }
        else if (Serving.Count < 3 || (choice == 1 && Serving.Count < 4))
        {
            _users.Connect(Start());
        }
        else
        {
            Stop(_cluster.Draw(Serving), _cluster.Draw([0, 0.5, 8]));
        }
    }

    private void Stop(VirtualHub hub, double finishSeconds)
    {
        Tell($"{hub} stops, and finishes its requests for {finishSeconds} s");
        hub.StoppingSince = Now;
        _users.DisconnectAll(hub);
        hub.Process.Stop(finishSeconds);
    }

    private void Tell(string what) => Story.Add($"{Now:0.000} {what}");

    private void Disturb()
    {
        var victim = _cluster.Draw(Available);
        var seconds = _cluster.Draw([1.5, 4, 8, 15, 40]);
        var fault = _cluster.Draw(Enum.GetValues<Fault>());
        var side = Available.FindAll(_ => Random.Next(2) == 0);
        Tell($"{fault} for {seconds} s: {(fault == Fault.Split ? string.Join(", ", side) : victim)}");
        _faultUntil = Now + seconds;
        History.Trouble(_faultUntil + RecoverySeconds);

        switch (fault)
        {
            case Fault.Crash or Fault.Restart when Serving.Count > 2:
                victim.Machine.Crash();
                _users.DisconnectAll(victim);
                _cluster.After(seconds / 8, () => _ = fault == Fault.Restart ? Start(victim.Machine) : null);
                break;
            case Fault.Pause:
                victim.Process.Pause(seconds);
                break;
            case Fault.Split:
                _cluster.Split([.. side.Select(one => one.Machine)]);
                break;
            case Fault.Mute:
                _cluster.Network.Mute(victim.Machine.Number, 1_000_000);
                break;
            case Fault.Loss:
                _cluster.Degrade(15);
                break;
            case Fault.DeadSidecar:
                victim.Machine.KillSidecar();
                _cluster.After(seconds, () => victim.Machine.RejectsTcp = false);
                break;
            default:
                victim.Process.Messages.Sockets.ToList().ForEach(socket => socket.Reset(tellsOther: false));
                break;
        }

        _cluster.After(seconds, _cluster.Network.Heal);
        _cluster.After(seconds, () => _cluster.Degrade(0));
    }
}
