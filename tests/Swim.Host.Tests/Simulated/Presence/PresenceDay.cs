using Swim.Web;

namespace Swim.Host.Tests.Simulated;

/// <summary>
/// Users come and go while instances are replaced, and reconnect when theirs ends. Stormy days add crashes, pauses, partitions, resets and
/// losses, and then become calm. <see cref="PresenceHistory"/> judges each instance all the time.
/// </summary>
internal sealed class PresenceDay
{
    // This long after a fault, all instances have found each other again.
    private const double RecoverySeconds = 45;

    private readonly VirtualCluster _cluster;
    private readonly SwimNodeOptions _options;
    private readonly bool _isStormy;
    private readonly List<VirtualPresence> _instances = [];
    private readonly List<Client> _clients = [];
    private double _faultUntil;
    private double _deployedAt;

    public PresenceDay(int randomSeed)
    {
        _cluster = new VirtualCluster(randomSeed);
        _isStormy = randomSeed % 4 != 0;
        History = new PresenceHistory(() => Now);
        _options = Defaults with
        {
            Messaging = new() { ResumeTime = TimeSpan.FromSeconds(_cluster.Draw([3, 30])) },
        };

        // Instances that start in the same moment need some seconds to find each other.
        History.Trouble(6);
    }

    private enum Fault
    {
        Crash,
        Pause,
        Split,
        Mute,
        Loss,
        LostBatch,
        Reset,
    }

    public PresenceHistory History { get; }

    /// <summary>What has happened, for a day that fails.</summary>
    public List<string> Story { get; } = [];

    private Random Random => _cluster.Random;

    private double Now => _cluster.Seconds;

    private List<VirtualPresence> Serving => _instances.FindAll(one => one.IsServing);

    public void Play()
    {
        _cluster.Degrade(0);
        _cluster.Happened = TakeChanges;
        Start();
        Start();
        Start();

        while (
            History.Fault is null && Now < Math.Max(60, _isStormy ? _faultUntil + RecoverySeconds + 15 : 0)
        )
        {
            Work();

            if (Random.Next(15) == 0 && Now > _deployedAt + 3 && Now > 6)
            {
                Deploy();
            }

            if (_isStormy && Now is > 10 and < 45 && Now > _faultUntil && Random.Next(20) == 0)
            {
                Disturb(_cluster.Draw(Serving));
            }

            _cluster.Run(Random.NextDouble() * 0.5);
            TakeChanges();
            Serving.FindAll(one => one.IsReady).ForEach(one => History.Check(one, one.Find));
        }
    }

    private void TakeChanges() =>
        _instances.ForEach(one => one.TakeChanges().ForEach(change => History.Told(one, change)));

    private void Work()
    {
        if (Random.Next(_clients.Count < 12 ? 2 : 20) == 0)
        {
            Connect($"user{Random.Next(15)}", Random.Next(2) == 0 ? null : $"room{Random.Next(2)}");
        }

        if (Random.Next(8) == 0 && _clients.FindAll(client => client.Instance.IsServing) is [_, ..] clients)
        {
            Disconnect(_cluster.Draw(clients));
        }
    }

    private void Connect(string user, string? room)
    {
        if (Serving is not [_, ..] serving)
        {
            return;
        }

        var instance = _cluster.Draw(serving);
        var data = Random.Next(2) == 0 ? null : $"since {Now:0.000}";
        List<PresenceHistory.Stay> stays = [History.Begin(instance, "", user, data)];
        var handle = instance.Api.Track(user, data);

        if (room is not null)
        {
            stays.Add(History.Begin(instance, room, user, null));
            handle.Join(room);
        }

        Tell($"{user} connects to {instance} {room}");
        _clients.Add(new(instance, user, room, handle, stays));
    }

    private void Disconnect(Client client)
    {
        Tell($"{client.User} disconnects from {client.Instance}");
        _clients.Remove(client);
        client.Stays.ForEach(stay => stay.EndedAt = Now);

        if (client.Instance.Process.IsRunning)
        {
            client.Handle.Dispose();
        }
    }

    private void MoveClients(VirtualPresence from)
    {
        foreach (var client in _clients.FindAll(client => client.Instance == from))
        {
            Disconnect(client);
            _cluster.After(0.01 + (Random.NextDouble() * 2.5), () => Connect(client.User, client.Room));
        }
    }

    private void Start()
    {
        var others = _instances.Where(one => one.Process is { IsRunning: true, IsStopping: false });
        _instances.Add(new(_cluster, _cluster.Add(_options, [.. others.Select(one => one.Machine)])));
        Tell($"{_instances[^1]} starts");
    }

    private void Deploy()
    {
        _deployedAt = Now;

        if (Serving.Count < 3 + Random.Next(2))
        {
            Start();
            return;
        }

        var instance = _cluster.Draw(Serving);
        Tell($"{instance} stops");
        instance.Process.Stop(_cluster.Draw([0, 0.5, 8]));
        MoveClients(instance);
    }

    private void Disturb(VirtualPresence victim)
    {
        var seconds = _cluster.Draw([1.5, 4, 8, 15, 40]);
        var fault = _cluster.Draw(Enum.GetValues<Fault>());
        Tell($"{fault} of {victim} for {seconds} s");
        _faultUntil = Now + seconds;
        History.Trouble(_faultUntil + RecoverySeconds);

        switch (fault)
        {
            case Fault.Crash when Serving.Count > 2:
                victim.Machine.Crash();
                MoveClients(victim);
                break;
            case Fault.Pause when Serving.Count > 1:
                victim.Process.Pause(seconds);
                break;
            case Fault.Split:
                _cluster.Split([
                    .. Serving.Where(one => one == victim || Random.Next(3) == 0).Select(one => one.Machine),
                ]);
                break;
            case Fault.Mute:
                _cluster.Network.Mute(victim.Machine.Number, 1_000_000);
                break;
            case Fault.Loss:
                _cluster.Degrade(15);
                break;
            case Fault.LostBatch:
                MoveClients(victim);
                victim.LoseBatch();
                break;
            default:
                victim.Process.Messages.Sockets.ToList().ForEach(socket => socket.Reset(tellsOther: false));
                break;
        }

        _cluster.After(seconds, _cluster.Network.Heal);
        _cluster.After(seconds, () => _cluster.Degrade(0));
    }

    private void Tell(string what) => Story.Add($"{Now:0.000} {what}");

    private sealed record Client(
        VirtualPresence Instance,
        string User,
        string? Room,
        ISwimPresenceHandle Handle,
        List<PresenceHistory.Stay> Stays
    );
}
