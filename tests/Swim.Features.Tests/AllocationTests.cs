using Swim.Benchmarks;

namespace Swim.Features.Tests;

/// <summary>What the works of the benchmarks may allocate. Unlike their time, that is the same on a busy machine.</summary>
[Trait("Tier", "Slow")]
public sealed class AllocationTests
{
    // The bytes of an operation among 10 members, and among 10,000.
    private static readonly Dictionary<string, (int Few, int Many)> Budgets = new()
    {
        ["ping-ack"] = (184, 184),
        ["gossip-stale"] = (0, 0),
        ["gossip-fresh"] = (8_800, 35_200),
        ["announce-feed"] = (840, 4_750),
        ["probe-cycle"] = (3_470, 6_450),
        ["apply-many"] = (17_500, 5_000_000),
        ["snapshot-read"] = (32, 32),
        ["add-broadcast"] = (1_030, 1_030),
        ["encryption"] = (16, 16),
        ["signing"] = (2_600, 2_600),
        ["wire-swim"] = (200, 200),
        ["wire-foca-postcard"] = (200, 200),
        ["wire-foca-bincode"] = (200, 200),
        ["wire-foca-bincode-legacy"] = (200, 200),
    };

    public static TheoryData<string> Works => [.. Catalog.Works.Keys];

    [Theory]
    [MemberData(nameof(Works))]
    public void A_work_keeps_to_its_budget(string work)
    {
        var operations = work is "apply-many" or "signing" ? 2 : 2000;
        var (few, many) = (Allocated(10), Allocated(10_000));
        Assert.True(few <= Budgets[work].Few && many <= Budgets[work].Many, $"{few} and {many} bytes");

        long Allocated(int members)
        {
            var workload = Catalog.Works[work](members);
            long before = 0;
            workload.Prepare(2 * operations);

            // The first half fills buffers and backlogs.
            for (var done = 0; done < 2 * operations; done++)
            {
                before = done == operations ? GC.GetAllocatedBytesForCurrentThread() : before;
                workload.Run();
            }

            return (GC.GetAllocatedBytesForCurrentThread() - before) / operations;
        }
    }
}
