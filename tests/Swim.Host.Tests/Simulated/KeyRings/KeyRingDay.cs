using Swim.Web.DataProtection;

namespace Swim.Host.Tests.Simulated;

/// <summary>
/// The instances of two applications make, revoke and delete keys, while they are stopped, restarted and joined by newcomers. The day begins
/// with a storm of faults, continues calmly once the members have found each other again, and ends without any change.
/// </summary>
internal sealed class KeyRingDay
{
    private const double StormSeconds = 60;

    private static readonly string[] Applications = ["Shop", "Admin"];

    private readonly VirtualCluster _cluster;
    private readonly List<VirtualKeyRing> _all = [];
    private readonly List<VirtualKeyRing> _running = [];
    private readonly SwimNodeOptions? _encrypted;
    private readonly VirtualMachine _seed;
    private readonly SideFaults _sideFaults;

    // Each returns true when it has nothing more to check.
    private readonly List<Func<bool>> _watches = [];
    private double _faultUntil;
    private bool _isCalm;

    public KeyRingDay(int randomSeed)
    {
        _cluster = new VirtualCluster(randomSeed);

        // A firewall that begins to drop an open connection holds messages up for six seconds, so that is a fault of the storm.
        _sideFaults = SideFaults.Add(_cluster, randomSeed, dropsTcp: _ => Now < StormSeconds);
        _encrypted = randomSeed % 4 == 0 ? Defaults with { Keys = [_cluster.DrawKey()] } : null;

        // The seed has no key ring and never ends, so that all instances can meet again.
        _seed = AddMachine().Start();
    }

    private enum Fault
    {
        Crash,
        Pause,
        Split,
        Mute,
        Loss,
        Reset,
        DeadSidecar,
    }

    public KeyRingHistory History { get; } = new();

    /// <summary>What has happened, for a day that fails.</summary>
    public List<string> Story { get; } = [];

    private Random Random => _cluster.Random;

    private double Now => _cluster.Seconds;

    private VirtualKeyRing[] Serving =>
        [.. _running.Where(ring => ring.Process.IsRunning && !ring.IsStopping)];

    public void Play()
    {
        foreach (var application in (string[])["Shop", "Shop", "Shop", "Admin", "Admin"])
        {
            Start(AddMachine(_seed), application);
            Run(Random.NextDouble());
        }

        Work(StormSeconds);
        Run(Math.Max(0, _faultUntil - Now));
        Settle();
        _isCalm = true;
        Work(seconds: 25);
        _sideFaults.End();
        Settle();

        var calls = _all.Sum(ring => ring.Calls);
        Run(15);
        Assert.True(calls == _all.Sum(ring => ring.Calls), "A ring that does not change has sent a call.");
        Assert.Empty(_watches);
    }

    private VirtualMachine AddMachine(params VirtualMachine[] seeds) =>
        _encrypted is null ? VirtualKeyRing.AddLocal(_cluster, seeds) : _cluster.Add(_encrypted, seeds);

    private void Work(double seconds)
    {
        for (var end = Now + seconds; Now < end; Run(Random.NextDouble() * 0.4))
        {
            // A stopping instance still has requests, which can change the ring until its extension has stopped.
            var working = _running
                .Where(ring =>
                    ring.Process
                        is { IsRunning: true, IsPaused: false, Context.View.Phase: not MemberPhase.Stopped }
                )
                .ToList();

            if (working.Count > 0 && Random.Next(8) == 0)
            {
                Change(_cluster.Draw(working));
            }

            if (working.Count > 0 && Random.Next(40) == 0)
            {
                LookForInventedKey(_cluster.Draw(working));
            }

            if (Random.Next(25) == 0)
            {
                Deploy();
            }

            if (!_isCalm && Now > _faultUntil && Random.Next(15) == 0)
            {
                Disturb();
            }
        }
    }

    private void Run(double seconds)
    {
        _cluster.Run(seconds);
        _running.ForEach(History.Observe);
        _running.RemoveAll(ring => !ring.Process.IsRunning);
        _watches.RemoveAll(watch => watch());
    }

    /// <summary>Once the members know each other, the rings of an application become equal without a further change, and come to rest.</summary>
    private void Settle()
    {
        _cluster.Within(
            200,
            () => _cluster.IsWhole && !_all.Exists(ring => ring.IsStopping && ring.Process.IsRunning)
        );
        Run(_isCalm ? 12 : 45);
        Tell("the rings must be equal");

        foreach (var ring in Serving)
        {
            KeyRingHistory.RequireAll(
                ring,
                PeersOf(ring).SelectMany(other => other.Replica.Entries),
                "at rest"
            );
            Assert.True(ring.IsIdle, $"{ring} does not come to rest. {string.Join(' ', ring.Problems)}");
            Assert.True(
                ring.KeyRequests == 1,
                $"{ring} has asked {ring.KeyRequests} times for a usable key."
            );
        }
    }

    private VirtualKeyRing[] PeersOf(VirtualKeyRing ring) =>
        [.. Serving.Where(other => other != ring && other.Application == ring.Application)];

    /// <summary>The other instances that gossip has had the time to introduce.</summary>
    private VirtualKeyRing[] OldPeersOf(VirtualKeyRing ring) =>
        [.. PeersOf(ring).Where(other => Now - other.StartedAt > 5)];

    private VirtualKeyRing Start(VirtualMachine machine, string application)
    {
        var ring = new VirtualKeyRing(_cluster, machine, application);
        _all.Add(ring);
        _running.Add(ring);
        ring.Process.Log.OnLog += entry =>
            Story.AddRange(entry.Id is > 102 and < 107 ? [$"{Now:0.000} {ring}: {entry.Message}"] : []);
        Tell($"{ring} starts");
        var sources = _isCalm
            ? OldPeersOf(ring).Select(other => (other, other.Replica.Entries)).ToList()
            : [];
        ring.MakeKey = MakeKey;
        _watches.Add(EndsFirstExchange);
        return ring;

        void MakeKey()
        {
            RequireRingsOfOthers();

            if (ring.Replica.KeyCount == 0 && ring.Process.Context.View.Phase != MemberPhase.Stopped)
            {
                Add(ring, VirtualKeyRing.Key(DrawId()));
            }
        }

        void RequireRingsOfOthers()
        {
            foreach (
                var (_, entries) in sources.Where(source => !source.other.IsStopping && !ring.IsStopping)
            )
            {
                KeyRingHistory.RequireAll(ring, entries, "after its first exchange");
            }
        }

        bool EndsFirstExchange()
        {
            if (ring.Extension.Started.IsCompleted && ring.Process.IsRunning)
            {
                RequireRingsOfOthers();
            }

            var isOver = ring.Extension.Started.IsCompletedSuccessfully || !ring.Process.IsRunning;
            var limit =
                Math.Max(ring.StartedAt, TimeSpan.FromTicks(ring.Process.PausedUntil).TotalSeconds) + 5.1;
            Assert.True(isOver || ring.IsStopping || Now < limit, $"{ring} holds up the start of its host.");
            return isOver;
        }
    }

    private Guid DrawId() => new(Random.Next(), 0, 0, new byte[8]);

    private void Change(VirtualKeyRing ring)
    {
        var keys = ring.Replica.Entries.Where(entry => entry.Kind == EntryKind.Key).ToList();
        var entry = (keys.Count == 0 ? 0 : Random.Next(5)) switch
        {
            // A few keys are so long that a ring can need several messages.
            0 or 1 or 2 => VirtualKeyRing.Key(DrawId(), Random.Next(30) == 0 ? 60_000 : 20),
            3 => KeyRingEntry.Parse(
                $"<revocation><key id='{_cluster.Draw(keys).KeyId}' /><reason>{Now}</reason></revocation>"
            )!,
            _ => KeyRingEntry.DeletionOf(_cluster.Draw(keys).KeyId!.Value),
        };
        Add(ring, entry);
    }

    /// <summary>In calm times, a change returns within its two seconds, and then counts at the other instances.</summary>
    private void Add(VirtualKeyRing ring, KeyRingEntry entry)
    {
        Tell($"{ring} adds {entry.Name}");
        History.Made(ring, entry);
        var peers = _isCalm && ring.KeyRequests > 0 && !ring.IsStopping ? OldPeersOf(ring) : [];
        var sharing = ring.Add(entry);
        _ = sharing.ContinueWith(
            _ => _cluster.After(0, RequireEntry),
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default
        );
        _cluster.After(2, RequireEntry);

        void RequireEntry()
        {
            foreach (var peer in peers.Where(other => !other.IsStopping && !ring.IsStopping))
            {
                KeyRingHistory.RequireAll(peer, [entry], $"when the change at {ring} returns");
            }
        }
    }

    private void LookForInventedKey(VirtualKeyRing ring)
    {
        var lookup = ring.LookFor(DrawId());
        var began = Now;
        _watches.Add(() =>
        {
            var isOver = lookup.IsCompletedSuccessfully || !ring.Process.IsRunning;
            var limit =
                Math.Max(began, TimeSpan.FromTicks(ring.Process.Scheduler.HeldUpUntil).TotalSeconds) + 2.1;
            Assert.True(isOver || Now < limit, $"A request at {ring} waits for more than two seconds.");
            return isOver;
        });
    }

    private void Deploy()
    {
        var free = _cluster.Machines.Where(machine => !machine.IsRunning).ToList();
        var choice = Random.Next(3);

        if (Serving.Length > 6 || (choice == 0 && Serving.Length > 3))
        {
            Stop(_cluster.Draw(Serving), _cluster.Draw([0, 0.5, 8]));
            return;
        }

        var machine = free.Count > 0 && Random.Next(2) == 0 ? _cluster.Draw(free) : AddMachine(_seed);
        var ring = Start(machine, _cluster.Draw(Applications));

        // A tool changes the ring and stops at once.
        if (choice == 1)
        {
            Change(ring);
            Stop(ring, finishSeconds: 0);
        }
    }

    private void Stop(VirtualKeyRing ring, double finishSeconds)
    {
        Tell($"{ring} stops, and finishes its requests for {finishSeconds} s");
        var heirs = _isCalm ? OldPeersOf(ring) : [];
        ring.Stop(finishSeconds);
        ring.Process.Killed += Check;

        void Check()
        {
            ring.Process.Killed -= Check;

            // The process ends inside of a task, which would swallow the failure of a check.
            _cluster.After(
                0,
                () =>
                {
                    KeyRingHistory.RequireHandOver(ring, _all.Where(other => other != ring));

                    foreach (var heir in heirs.Where(other => !other.IsStopping))
                    {
                        KeyRingHistory.RequireAll(heir, ring.Replica.Entries, $"after the stop of {ring}");
                    }
                }
            );
        }
    }

    private void Tell(string what) => Story.Add($"{Now:0.000} {what}");

    private void Disturb()
    {
        var victim = _cluster.Draw(Serving);
        var seconds = _cluster.Draw([1.5, 4, 8, 15, 40]);
        var fault = _cluster.Draw(Enum.GetValues<Fault>());
        var side = _cluster.Running.Where(_ => Random.Next(2) == 0).ToArray();
        var whom = fault == Fault.Split ? string.Join(", ", side.Select(one => one.Number)) : $"{victim}";
        Tell($"{fault} for {seconds} s: {whom}");

        switch (fault)
        {
            case Fault.Crash:
                victim.Machine.Crash();

                if (Serving.Length < 3 || Random.Next(2) == 0)
                {
                    Start(victim.Machine, victim.Application);
                }

                break;
            case Fault.Pause:
                victim.Process.Pause(seconds);
                break;
            case Fault.Split:
                _cluster.Split(side);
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

        _faultUntil = Now + seconds;
        _cluster.After(seconds, _cluster.Network.Heal);
        _cluster.After(seconds, () => _cluster.Degrade(0));
    }
}
