using Swim.Web.DataProtection;

namespace Swim.Web.Tests.Simulated;

/// <summary>The instances of two applications make, revoke and delete keys. <see cref="KeyRingHistory"/> judges their rings.</summary>
internal sealed class KeyRingWorkload(FaultRun run) : Workload(run)
{
    // The time that the rings get to recover from a fault. It is long because a failed exchange is repeated with a growing backoff.
    private const double RecoverySeconds = 35;

    private readonly KeyRingHistory _history = new();
    private readonly Dictionary<VirtualProcess, VirtualKeyRing> _rings = [];

    // Each returns true when it has nothing more to check.
    private readonly List<Func<bool>> _watches = [];

    public override double Pace => 0.4;

    public override bool NeedsKey => true;

    public override bool HasRecovered => Now > Run.CalmSince + 5;

    public override IEnumerable<Floor> Floors =>
        [new("entries of key rings", _history.Entries, LeastMean: 10)];

    private IEnumerable<VirtualKeyRing> Serving =>
        Fleet.Running.Where(one => !one.IsStopping).Select(one => _rings[one]);

    public override void Attach(VirtualProcess process) =>
        _rings[process] = new VirtualKeyRing(process, process.Machine.Number % 4 == 3 ? "Admin" : "Shop");

    public override void Started(VirtualProcess process)
    {
        var ring = _rings[process];
        var sources = OldPeersOf(ring).Select(other => (Ring: other, other.Replica.Entries)).ToList();
        ring.MakeKey = MakeKey;
        _watches.Add(EndsFirstExchange);

        void MakeKey()
        {
            RequireRingsOfOthers();

            if (ring.Replica.KeyCount == 0 && process.Context.View.Phase != MemberPhase.Stopped)
            {
                Add(ring, VirtualKeyRing.Key(DrawId()));
            }
        }

        void RequireRingsOfOthers()
        {
            foreach (var source in sources.Where(one => !one.Ring.IsStopping && !ring.IsStopping))
            {
                RequireAll(ring, source.Ring, source.Entries, ring.StartedAt, "after its first exchange");
            }
        }

        bool EndsFirstExchange()
        {
            if (ring.Extension.Started.IsCompleted && process.IsRunning)
            {
                RequireRingsOfOthers();
            }

            var isOver = ring.Extension.Started.IsCompletedSuccessfully || !process.IsRunning;

            // The start of a host runs on the thread pool.
            var resumedAt = TimeSpan.FromTicks(process.PausedUntil).TotalSeconds;
            var limit =
                Math.Max(Math.Max(ring.StartedAt, resumedAt) + 5, process.Scheduler.HeldUpUntil) + 0.1;
            Assert.True(
                isOver || ring.IsStopping || Now < limit,
                $"The key ring holds up the start of {ring}."
            );
            return isOver;
        }
    }

    public override void Ended(VirtualProcess process)
    {
        if (process is not { StoppingSince: { } since, HasEndedInOrder: true })
        {
            return;
        }

        var ring = _rings[process];
        KeyRingHistory.RequireHandOver(ring, _rings.Values.Where(other => other != ring));

        foreach (var heir in OldPeersOf(ring).Where(other => other.StartedAt < since - 5))
        {
            RequireAll(heir, ring, ring.Replica.Entries, since, $"after the stop of {ring}");
        }
    }

    public override void RunTool(VirtualProcess tool) => Change(_rings[tool]);

    public override void Work()
    {
        Fleet.Running.ForEach(process => _history.Observe(_rings[process]));
        _watches.RemoveAll(watch => watch());

        // A stopping instance still has requests, which can change the ring until its extension has stopped.
        if (Fleet.Running.FindAll(one => one.IsAvailable) is not [_, ..] available)
        {
            return;
        }

        if (Random.Next(8) == 0)
        {
            Change(_rings[Random.Draw(available)]);
        }

        if (Random.Next(30) == 0)
        {
            LookForInventedKey(_rings[Random.Draw(available)]);
        }
    }

    /// <summary>The rings of an application become equal without a further change, and come to rest.</summary>
    public override void Finish()
    {
        Cluster.Run(3);
        Cluster.Within(
            RecoverySeconds + 10,
            () => Serving.All(ring => ring.IsIdle),
            "A key ring does not come to rest"
        );

        foreach (var ring in Serving)
        {
            _history.Observe(ring);
            Assert.Null(
                KeyRingHistory.FindMissing(ring, PeersOf(ring).SelectMany(other => other.Replica.Entries))
            );
            Assert.True(
                ring.KeyRequests == 1,
                $"A usable key was asked for {ring.KeyRequests} times at {ring}."
            );
        }

        var calls = Serving.Sum(ring => ring.Calls);
        Cluster.Run(15);
        Assert.True(calls == Serving.Sum(ring => ring.Calls), "A ring that does not change has sent a call.");
        Assert.True(_watches.TrueForAll(watch => watch()), "A wait for the key ring has not ended.");
    }

    private IEnumerable<VirtualKeyRing> PeersOf(VirtualKeyRing ring) =>
        Serving.Where(other => other != ring && other.Application == ring.Application);

    /// <summary>The other instances that gossip has had the time to introduce.</summary>
    private List<VirtualKeyRing> OldPeersOf(VirtualKeyRing ring) =>
        [.. PeersOf(ring).Where(other => Now - other.StartedAt > 5)];

    private Guid DrawId() => new(Random.Next(), 0, 0, new byte[8]);

    private void RequireAll(
        VirtualKeyRing ring,
        VirtualKeyRing source,
        IEnumerable<KeyRingEntry> entries,
        double since,
        string when
    )
    {
        var missing = KeyRingHistory.FindMissing(ring, entries);
        Assert.True(
            missing is null || Run.IsDisturbed(ring.Process, source.Process, since, Now, RecoverySeconds),
            $"An entry is missing {when}: {ring} lacks {missing}."
        );
    }

    private void Change(VirtualKeyRing ring)
    {
        var keys = ring.Replica.Entries.Where(entry => entry.Kind == EntryKind.Key).ToList();
        var entry = (keys.Count == 0 ? 0 : Random.Next(5)) switch
        {
            // A few keys are so long that a ring can need several messages.
            0 or 1 or 2 => VirtualKeyRing.Key(DrawId(), Random.Next(30) == 0 ? 60_000 : 20),
            3 => KeyRingEntry.Parse(
                $"<revocation><key id='{Random.Draw(keys).KeyId}' /><reason>{Now}</reason></revocation>"
            )!,
            _ => KeyRingEntry.DeletionOf(Random.Draw(keys).KeyId!.Value),
        };
        Add(ring, entry);
    }

    /// <summary>A change returns within its two seconds, and then counts at the other instances.</summary>
    private void Add(VirtualKeyRing ring, KeyRingEntry entry)
    {
        var began = Now;
        Timeline.TellDetail($"{ring} adds {entry.Name}");
        _history.Made(ring, entry);
        var peers = ring.KeyRequests > 0 && !ring.IsStopping ? OldPeersOf(ring) : [];
        _ = ring.Add(entry)
            .ContinueWith(
                _ => Cluster.After(0, RequireEntry),
                CancellationToken.None,
                TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default
            );
        Cluster.After(2, RequireEntry);

        void RequireEntry()
        {
            foreach (var peer in peers.Where(other => !other.IsStopping && !ring.IsStopping))
            {
                RequireAll(peer, ring, [entry], began, $"when the change at {ring} returns");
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

            // The timeout runs on the thread pool.
            var isInTime = isOver || Now < Math.Max(began + 2, ring.Process.Scheduler.HeldUpUntil) + 0.1;
            Assert.True(isInTime, $"A request waits for more than two seconds at {ring}.");
            return isOver;
        });
    }
}
