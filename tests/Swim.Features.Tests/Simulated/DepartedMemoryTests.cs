using System.Globalization;
using Swim.Caching;

namespace Swim.Features.Tests.Simulated;

/// <summary>
/// One instance with all features runs for two days, while the other two are replaced again and again. A day is the time for which a departed member
/// is remembered. A day lasts an hour here, unless SWIM_DAY_MINUTES says otherwise. The state of the leases differs by over ten kilobytes between two
/// moments, and more restarts make that difference count less.
/// </summary>
[Trait("Tier", "Long")]
public sealed class DepartedMemoryTests
{
    private static readonly TimeSpan Day = TimeSpan.FromMinutes(
        int.Parse(
            Environment.GetEnvironmentVariable("SWIM_DAY_MINUTES") ?? "60",
            CultureInfo.InvariantCulture
        )
    );

    private static readonly int RestartsInDay = Math.Min(96, (int)Day.TotalMinutes);

    private readonly VirtualCluster _cluster = new() { KeepsHistory = false };
    private readonly Queue<VirtualMachine> _replaceable = [];
    private readonly List<VirtualPresence> _presences = [];
    private readonly VirtualJob _job;
    private readonly VirtualWorkers _workers;
    private readonly SwimNodeOptions _options;

    public DepartedMemoryTests()
    {
        _job = new(_cluster, new ClusterJobOptions { Schedule = "1m" }) { RunSeconds = 1 };
        _workers = new(_cluster, keys: 6);
        _cluster.Database = new(_cluster);
        _options = VirtualCluster.Defaults with
        {
            Keys = [_cluster.DrawKey()],
            Config = SwimConfig.Lan() with { RemoveDownAfter = Day },
        };
    }

    [Fact]
    public void A_departed_instance_costs_under_a_kilobyte_once_it_is_forgotten()
    {
        var survivor = Start().Process;
        _replaceable.Enqueue(Start());
        _replaceable.Enqueue(Start());
        RunDay();
        var before = LiveHeap.Of(survivor.Parts, survivor.Context);

        // For each instance that departs on the second day, one of the first day is forgotten.
        RunDay();

        var after = LiveHeap.Of(survivor.Parts, survivor.Context);
        var growth = (CountDue(after) - CountDue(before)) / RestartsInDay;
        var report =
            $"The heap has grown from {before.Bytes} to {after.Bytes} bytes. Each restart has added {growth}:\n{Describe(before, after)}";
        TestContext.Current.TestOutputHelper?.WriteLine(report);
        Assert.True(growth < 1000, report);
    }

    /// <summary>
    /// Returns the bytes to compare. Encrypted sessions are forgotten after a fixed time and not with their members, so they are left out if the day
    /// is too short for that time. The pool of buffers is left out too, because all tests of the process share it.
    /// </summary>
    private static long CountDue(LiveHeap heap) =>
        heap
            .BytesByHolder.Where(one =>
                Day >= 2 * KnownSessions.QuietTime
                || !one.Key.StartsWith(nameof(KnownSessions), StringComparison.Ordinal)
            )
            .Where(one => !one.Key.StartsWith("StreamSettings.<Buffers>", StringComparison.Ordinal))
            .Sum(one => one.Value);

    private static string Describe(LiveHeap before, LiveHeap after) =>
        string.Join(
            '\n',
            after
                .BytesByHolder.Select(one =>
                    (
                        one.Key,
                        Growth: (one.Value - before.BytesByHolder.GetValueOrDefault(one.Key)) / RestartsInDay
                    )
                )
                .Where(one => one.Growth >= 10)
                .OrderByDescending(one => one.Growth)
                .Select(one => $"{one.Growth, 6} bytes in {one.Key}")
        );

    /// <summary>Of each three instances, two stop and are replaced on new machines, and one crashes and restarts.</summary>
    private void RunDay()
    {
        for (var restarts = 0; restarts < RestartsInDay; restarts++)
        {
            var old = _replaceable.Dequeue();

            if (restarts % 3 == 0)
            {
                _replaceable.Enqueue(old.Start());
            }
            else
            {
                old.Process.Stop(finishSeconds: 0.5);
                _replaceable.Enqueue(Start());
            }

            _cluster.Run(Day.TotalSeconds / RestartsInDay);
            _presences.ForEach(presence => presence.TakeChanges());
        }
    }

    private VirtualMachine Start()
    {
        var name = $"shop-{_cluster.Machines.Count}";
        var machine = _cluster.Add(_options with { Name = name }, [.. _cluster.Machines.Take(1)]);
        VirtualCache.Prepare(machine);
        machine.Application = _job;
        machine.Attach = Attach;
        return machine.Start();
    }

    private void Attach(VirtualProcess process)
    {
        _workers.Attach(process);
        _ = new VirtualCache(process, new ClusterCacheOptions());
        _ = new VirtualHub(process);
        _ = new VirtualLimits(process);
        _ = new VirtualKeyRing(process, "Shop");
        _ = VirtualDiscovery.Attach(process);
        var presence = new VirtualPresence(process);
        presence.TrackMany(10, $"{process}");
        _presences.Add(presence);
    }
}
