using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Time.Testing;

namespace Swim.Caching.Tests;

/// <summary>The memory is trusted for as long as other members are heard.</summary>
public sealed class StaleTimeTests
{
    /// <summary>Each letter is a second with a read: heard, silent, in doubt, or another leaves. During a dot the process is paused.</summary>
    [Theory]
    [InlineData("hhhhhhhhhhhh", "")]
    [InlineData("hhsshhh..hhh", "")]
    [InlineData("hhssssssssss", "6 10")]
    [InlineData("hh.....shhhhhhhhhh", "8 12")]
    [InlineData("hh.....hhhhhhhhhhh", "8 12")]
    [InlineData("hhhhhdhhhhhhhhhh", "6 10")]
    [InlineData("dhhhhhhhhhhh", "4")]
    [InlineData("ldhhhhhhhhhhhhhhhhhhhh", "4 8 12 16")]
    public void The_memory_is_cleared_at_these_seconds(string story, string expected)
    {
        var clock = new FakeTimeProvider();
        var backplane = new Backplane(TimeSpan.FromSeconds(4), clock);
        using var cache = new ClusterMemoryCache(backplane, new MemoryCache(new MemoryCacheOptions()), "k");
        cache.Set("other", "kept");
        var loaded = new SortedSet<int> { cache.Set("key", 0) };

        foreach (var (index, letter) in story.Index())
        {
            clock.Advance(TimeSpan.FromSeconds(1));

            if (letter == 'h')
            {
                backplane.Heard(clock.GetUtcNow());
            }
            else if (letter is 'd' or 'l')
            {
                backplane.Doubt(TimeSpan.FromSeconds(letter == 'l' ? 10 : 0));
            }

            loaded.Add(letter == '.' ? 0 : cache.GetOrCreate("key", _ => index + 1));
        }

        Assert.Equal("kept", cache.Get("other"));
        Assert.Equal(expected, string.Join(' ', loaded.Skip(1)));
    }
}
