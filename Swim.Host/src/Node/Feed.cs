using System.Threading.Channels;

namespace Swim.Host;

/// <summary>
/// Gives items to any number of readers, each at its own pace. One that falls behind by more than the capacity loses the oldest, and
/// learns how many; the writer never waits for it.
/// </summary>
/// <param name="capacity">How many items wait for one reader.</param>
/// <param name="fellBehind">Called when a reader that had missed nothing loses an item.</param>
internal sealed class Feed<T>(int capacity, Action? fellBehind = null)
{
    private readonly Lock _lock = new();
    private readonly List<Reader> _readers = [];
    private bool _isComplete;

    public void Publish(T item)
    {
        using var scope = _lock.EnterScope();

        foreach (var reader in _readers)
        {
            Pool.Guard(static offer => offer.reader.Offer(offer.item), (reader, item));
        }
    }

    /// <summary>Ends every reader after it has taken what is queued for it.</summary>
    public void Complete()
    {
        using var scope = _lock.EnterScope();
        _isComplete = true;
        _readers.ToList().ForEach(reader => reader.Dispose());
    }

    public Reader Add(Func<T, bool> wants)
    {
        using var scope = _lock.EnterScope();
        var reader = new Reader(this, capacity, wants, fellBehind);
        _readers.Add(reader);

        if (_isComplete)
        {
            reader.Dispose();
        }

        return reader;
    }

    internal sealed class Reader : IDisposable
    {
        private readonly Feed<T> _feed;
        private readonly Func<T, bool> _wants;
        private readonly Channel<T> _queue;
        private int _missed;

        public Reader(Feed<T> feed, int capacity, Func<T, bool> wants, Action? fellBehind)
        {
            var options = new BoundedChannelOptions(capacity)
            {
                FullMode = BoundedChannelFullMode.DropOldest,
            };
            _queue = Channel.CreateBounded<T>(options, _ => (_missed++ == 0 ? fellBehind : null)?.Invoke());
            (_feed, _wants) = (feed, wants);
        }

        public bool Offer(T item) => _wants(item) && _queue.Writer.TryWrite(item);

        /// <summary>False at the end.</summary>
        public ValueTask<bool> WaitAsync(CancellationToken stop) => _queue.Reader.WaitToReadAsync(stop);

        /// <summary>Takes the next item, if there is one, with the number of those that were lost before it.</summary>
        public (T Item, int Missed) Take(bool skipsAllAfterLoss)
        {
            using var scope = _feed._lock.EnterScope();
            (var missed, _missed) = (_missed, 0);
            _queue.Reader.TryRead(out var item);

            while (skipsAllAfterLoss && missed > 0 && _queue.Reader.TryRead(out _)) { }

            return (item!, missed);
        }

        public void Dispose()
        {
            using var scope = _feed._lock.EnterScope();
            _feed._readers.Remove(this);
            _queue.Writer.TryComplete();
        }
    }
}
