using Swim.Web.RateLimiting;

namespace Swim.Web.Tests.Simulated;

/// <summary>R27.6: more keys than a table holds.</summary>
public sealed class KeyFloodTests() : LimitedCluster(new() { MaxKeys = 100 })
{
    [Fact]
    public void A_flood_of_keys_is_bounded_and_resets_no_key_at_its_limit()
    {
        var limited = Enumerable.Range(0, 60).Select(number => $"limited {number}").ToList();
        Assert.All(limited, key => Assert.Equal(5, Granted(5, Five, key)));

        Assert.Equal(6_000, Flood(Five, "test"));

        Assert.All(All, one => Assert.Equal(100, one.Report.Limits[0].Keys));
        Assert.All(All, one => Assert.InRange(one.Driver.Shared.LimitOf("test").Keys.Count, 0, 200));
        Assert.All(All, one => Assert.Single(one.Process.Log.Entries(402)));
        Assert.All(limited, key => Assert.Equal(0, Granted(3, Five, key)));
        Assert.All(Enumerable.Range(0, 30), number => Assert.Equal(5, Granted(9, Five, $"new {number}")));
    }

    [Fact]
    public void A_table_that_is_full_of_keys_at_their_limit_grants_new_keys_and_harms_no_other_limit()
    {
        var one = Five with { Limit = 1 };
        var first = Enumerable.Range(0, 150).Select(number => $"first {number}").ToList();
        Assert.All(first, key => Assert.Equal(1, Granted(1, one, key)));

        Assert.Equal(6_000, Flood(one, "test"));

        Assert.All(All, instance => Assert.Equal(100, instance.Report.Limits[0].Keys));
        Assert.All(first, key => Assert.Equal(0, Granted(1, one, key)));
        Assert.Equal(
            5,
            Enumerable.Range(0, 9).Count(i => IsGranted(All[i % 3].Acquire(Five, "key", name: "other")))
        );
    }

    private int Flood(LimitRule rule, string name) =>
        Enumerable
            .Range(0, 6_000)
            .Chunk(150)
            .Sum(part =>
                part.Select(i => All[i % 3].Acquire(rule, $"{i}", name: name)).ToList().Count(IsGranted)
            );
}
