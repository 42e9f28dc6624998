namespace Swim.Host.Tests.Simulated;

/// <summary>An application's loop over a watch, which fills a dictionary. It reads only when it is told to, so it can stall at any value.</summary>
internal sealed class SimulatedWatcher
{
    private readonly Dictionary<string, byte[]> _view = [];
    private readonly Predicate<string> _covers;
    private readonly StateWatch _watch;
    private readonly Feed<SharedItem<NodeIdentity>>.Reader _reader;
    private IEnumerator<SwimSharedValue> _news;

    public SimulatedWatcher(VirtualProcess process, string text, bool isPrefix)
    {
        Process = process;
        _covers = key => isPrefix ? key.StartsWith(text, StringComparison.Ordinal) : key == text;
        var readers = new NodeReaders(capacity: 1, process.Member.Telemetry);
        process.Received += readers.Delivered;
        _watch = new StateWatch(text, isPrefix, () => process.Member.Snapshot);
        _reader = _watch.Subscribe(readers.States);
        _news = _watch.CatchUp(_reader).GetEnumerator();
    }

    public VirtualProcess Process { get; }

    /// <summary>Takes so many steps, each of which reads one value or takes one change from the queue.</summary>
    public void Read(int steps)
    {
        for (var step = 0; step < steps; step++)
        {
            if (!_news.MoveNext())
            {
                _news = _watch.ReadNext(_reader).GetEnumerator();
            }
            else if (_news.Current is { HasValue: true } value)
            {
                _view[value.Key] = value.Value.ToArray();
            }
            else
            {
                _view.Remove(_news.Current.Key);
            }
        }
    }

    /// <summary>Reads all that waits, and compares the dictionary with the member's state.</summary>
    public void Check()
    {
        var snapshot = Process.Member.Snapshot;
        Read(2 * (snapshot.StateCount + _view.Count + StateWatch.Capacity));
        var state = snapshot
            .States.Where(one => _covers(one.Key))
            .ToDictionary(one => one.Key, one => one.Content);
        var wrong = state
            .Keys.Union(_view.Keys)
            .FirstOrDefault(key =>
                !state.TryGetValue(key, out var value)
                || !_view.TryGetValue(key, out var seen)
                || !value.Span.SequenceEqual(seen)
            );
        Assert.True(wrong is null, $"Stale watch: a watcher at {Process} is wrong about '{wrong}'");
    }
}
