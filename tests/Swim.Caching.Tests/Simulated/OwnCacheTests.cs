using static Swim.Caching.Tests.Simulated.VirtualOwnCache;

namespace Swim.Caching.Tests.Simulated;

/// <summary>R21.8: what the handler of an application's own cache is told, and when.</summary>
public sealed class OwnCacheTests : CacheTest
{
    private readonly List<(string Text, double At, CancellationToken Token)> _calls = [];
    private readonly TaskCompletionSource _slowCall = new();

    private protected override bool HasOwnCaches => true;

    private IEnumerable<string> Calls => _calls.Select(call => call.Text);

    [Fact]
    public void R21_8_The_handler_clears_once_at_the_start_and_then_gets_only_the_texts_of_others()
    {
        var reader = Watch(Start());
        var writer = Form(1)[1];
        reader.Memory.Remove("own");
        writer.Memory.Remove("a");
        writer.Memory.Remove("");
        Cluster.Run(0.001);
        Assert.Equal([Everything, "a", ""], Calls);

        writer.Stop();
        Cluster.Run(60);
        Assert.Equal(3, _calls.Count);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(10)]
    public void R21_8_An_instance_that_is_cut_off_is_told_to_clear_in_each_MaxStaleTime_without_any_read(
        int seconds
    )
    {
        Options.MaxStaleTime = TimeSpan.FromSeconds(seconds);
        var (_, reader) = Pair();
        var cutAt = Cluster.Seconds;
        Cluster.Split(reader.Machine);
        Cluster.Run(60);

        double[] times = [cutAt, .. _calls.Select(call => call.At), Cluster.Seconds];
        Assert.InRange(times.Zip(times[1..], (one, next) => next - one).Max(), 0, 0.95 * seconds);
        Assert.InRange(_calls.Count, 1, 3 + (80 / seconds));
    }

    [Fact]
    public void R21_8_A_call_that_throws_is_followed_by_clearings_until_one_succeeds()
    {
        var (writer, reader) = Pair(_ => _calls.Count <= 3 ? throw new HandlerFaultException() : null);
        writer.Memory.Remove(Price);
        Cluster.Run(30);

        Assert.Equal([Price, Everything, Everything, Everything], Calls);
        Assert.InRange(_calls[^1].At - _calls[0].At, 0.9, 1.6);
        Assert.Single(reader.Log.Entries(12));
    }

    [Fact]
    public void R21_8_A_late_call_is_cancelled_and_a_clearing_replaces_the_texts_behind_it()
    {
        var (writer, reader) = Pair(text => text == Price ? _slowCall.Task : null);
        writer.Memory.Remove(Price);
        writer.Memory.Remove("behind");
        Cluster.Run(5);
        Assert.Equal([Price], Calls);

        Cluster.Run(4.6);
        Assert.False(reader.Has(Price));
        Assert.True(_calls[0].Token.IsCancellationRequested);
        Assert.Single(reader.Log.Entries(13));

        writer.Memory.Remove("later");
        Cluster.After(1, _slowCall.SetCanceled);
        Cluster.Run(30);
        Assert.Equal([Price, Everything, "later"], Calls);
        Assert.Empty(reader.Log.Entries(12));
    }

    [Fact]
    public void R21_8_A_handler_that_never_returns_gets_a_limited_number_of_calls()
    {
        var hung = Enumerable.Range(0, 9).Select(_ => new TaskCompletionSource()).ToList();
        var (writer, reader) = Pair(_ => hung.ElementAtOrDefault(_calls.Count - 1)?.Task);
        writer.Memory.Remove(Price);
        Cluster.Run(100);
        var warnings = reader.Log.Entries(13).Count();
        Cluster.Run(100);

        Assert.Equal(9, _calls.Count);
        Assert.Equal(warnings, reader.Log.Entries(13).Count());
        Assert.InRange(reader.Log.Entries(19).Count(), 2, 3);

        Cluster.After(0, () => hung.ForEach(call => call.SetResult()));
        Cluster.Run(1);
        writer.Memory.Remove("later");
        Cluster.Run(1);
        Assert.Equal("later", Calls.Last());
    }

    [Fact]
    public void R21_8_After_eight_texts_at_which_the_handler_hangs_each_text_is_a_clearing()
    {
        var (writer, reader) = Pair(text => text == "bad" ? _slowCall.Task : null);

        for (var count = 0; count < 8; count++)
        {
            writer.Memory.Remove("bad");
            Cluster.Run(11);
        }

        Assert.Empty(reader.Log.Entries(18));
        Fill(reader);
        writer.Memory.Remove("bad");
        writer.Memory.Remove(Price);
        Cluster.Run(0.1);

        Assert.False(reader.Has(Price));
        Assert.Equal(8, Calls.Count(call => call == "bad"));
        Assert.Single(reader.Log.Entries(18));
        Assert.Empty(reader.Log.Entries(19));
    }

    [Fact]
    public void R21_8_A_handler_that_publishes_is_named_once_and_its_text_is_still_sent()
    {
        var (writer, reader) = Pair();
        writer.Memory.Remove(Price);
        Cluster.Run(1);
        reader.Memory.Remove(Price);
        Assert.Empty(reader.Log.Entries(17));

        Fill(writer);
        Watch(reader, _ =>
        {
            reader.Memory.Remove(Stays);
            return null;
        });
        writer.Memory.Remove("a");
        writer.Memory.Remove("b");
        Cluster.Run(1);

        Assert.False(writer.Has(Stays));
        Assert.Single(reader.Log.Entries(17));
        Assert.Empty(writer.Log.Entries(17));
    }

    [Fact]
    public void R21_8_Too_much_text_for_a_slow_handler_becomes_one_clearing()
    {
        var (writer, reader) = Pair(text => text == Price ? _slowCall.Task : null);
        writer.Memory.Remove(Price);
        Cluster.Run(0.1);
        var removals = Enumerable.Repeat(Removal.OfKey(new string('x', 1 << 19)), 40).ToList();
        reader.Inject(keeper => keeper.Memory.Apply(removals, writer.Process.Identity));
        Cluster.After(0, _slowCall.SetResult);
        Cluster.Run(1);

        Assert.Equal([Price, Everything], Calls);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R21_8_A_publish_that_waits_ends_when_the_text_or_its_clearing_is_handled(bool throws)
    {
        var (writer, _) = Pair(text =>
            throws && text == Price ? throw new HandlerFaultException() : _slowCall.Task
        );
        var waiting = writer.RemoveAndWait(Price);
        Cluster.Run(2);
        Assert.False(waiting.IsCompleted);

        Cluster.After(0, _slowCall.SetResult);
        Cluster.Run(0.1);
        Assert.True(waiting.IsCompleted);
    }

    [Fact]
    public void R21_8_A_text_reaches_an_instance_with_Streams_off()
    {
        var writer = Start();
        Watch(Form(1, VirtualCluster.Defaults with { Streams = false })[1]);
        writer.Memory.Remove(Price);
        Cluster.Run(2);

        Assert.Equal([Price], Calls);
    }

    private (VirtualCache Writer, VirtualCache Reader) Pair(Func<string, Task?>? instead = null)
    {
        var caches = Form(2);
        return (caches[0], Watch(caches[1], instead));
    }

    private VirtualCache Watch(VirtualCache cache, Func<string, Task?>? instead = null)
    {
        cache.Own!.Intercept = (text, token) =>
        {
            _calls.Add((text, Cluster.Seconds, token));
            return instead?.Invoke(text);
        };
        return cache;
    }
}
