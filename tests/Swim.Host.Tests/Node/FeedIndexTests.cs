using System.Runtime.CompilerServices;

namespace Swim.Host.Tests;

/// <summary>
/// An item visits only the readers whose key or prefix matches. A reader has no filter of its own, and its queue is full here, so each visit shows as a
/// lost item.
/// </summary>
public sealed class FeedIndexTests
{
    private readonly Feed<int> _feed = new(capacity: 1);
    private readonly List<string> _visited = [];

    [Theory]
    [InlineData("client/1234", "* client/* client/1234 client/1234*")]
    [InlineData("client/1234/name", "* client/* client/1234* client/1234/*")]
    [InlineData("client", "*")]
    [InlineData("Client/1234", "*")]
    public void An_item_visits_only_the_readers_of_its_key_and_of_its_prefixes(string key, string expected)
    {
        Array.ForEach(["*", "client/*", "client/1234*"], pattern => Add(pattern));

        for (var client = 0; client < 5000; client++)
        {
            Add($"client/{client}");
            Add($"client/{client}/*");
        }

        _feed.Publish(key, 1);

        Assert.Equal(expected, string.Join(' ', _visited.Order(StringComparer.Ordinal)));
    }

    [Theory]
    [InlineData("key")]
    [InlineData("k*")]
    public void A_reader_that_was_disposed_is_offered_nothing_and_the_others_of_its_key_stay(string pattern)
    {
        var first = Add(pattern);
        first.Dispose();
        var second = Add(pattern);
        Add(pattern);
        second.Dispose();
        first.Dispose();

        _feed.Publish("key", 1);

        Assert.Single(_visited);
    }

    [Fact]
    public void A_key_without_readers_is_forgotten()
    {
        var key = AddAndDispose();

        GC.Collect();

        Assert.False(key.IsAlive);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private WeakReference AddAndDispose()
    {
        var key = new string('k', 10);
        _feed.Add(key, isPrefix: false).Dispose();
        return new WeakReference(key);
    }

    /// <param name="pattern">A key, or a prefix and a star.</param>
    private Feed<int>.Reader Add(string pattern)
    {
        var reader = _feed.Add(pattern.TrimEnd('*'), pattern.EndsWith('*'), _ => _visited.Add(pattern));
        reader.Offer(0);
        return reader;
    }
}
