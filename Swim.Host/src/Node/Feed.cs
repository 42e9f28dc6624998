using System.Threading.Channels;

namespace Swim.Host;

/// <summary>
/// Gives items to any number of readers, each at its own pace. One that falls behind by more than the capacity loses the oldest, and
/// learns how many; the writer never waits for it.
/// <para>
/// The writer is the member's loop, and an application may have a reader for each of its clients. So readers are filed under their key
/// or prefix, and the cost of an item does not depend on the readers of other keys.
/// </para>
/// </summary>
/// <param name="capacity">How many items wait for one reader.</param>
/// <param name="fellBehind">Called when a reader that had missed nothing loses an item.</param>
internal sealed class Feed<T>(int capacity, Action? fellBehind = null)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, LinkedList<Reader>> _byKey = new(StringComparer.Ordinal);
    private readonly Dictionary<string, LinkedList<Reader>> _byPrefix = new(StringComparer.Ordinal);
    private bool _isComplete;

    private IEnumerable<LinkedList<Reader>> All => _byKey.Values.Concat(_byPrefix.Values);

    /// <summary>Gives an item to the readers of its key, and to those of each prefix of that key.</summary>
    public void Publish(string key, T item)
    {
        using var scope = _lock.EnterScope();

        if (_byKey.TryGetValue(key, out var readers))
        {
            Offer(readers, item);
        }

        var byPrefix = _byPrefix.GetAlternateLookup<ReadOnlySpan<char>>();

        for (var length = 0; length <= key.Length; length++)
        {
            if (byPrefix.TryGetValue(key.AsSpan(0, length), out readers))
            {
                Offer(readers, item);
            }
        }
    }

    public void PublishToAll(T item)
    {
        using var scope = _lock.EnterScope();

        foreach (var readers in All)
        {
            Offer(readers, item);
        }
    }

    /// <summary>Ends every reader after it has taken what is queued for it.</summary>
    public void Complete()
    {
        using var scope = _lock.EnterScope();
        _isComplete = true;
        All.SelectMany(readers => readers).ToList().ForEach(reader => reader.Dispose());
    }

    /// <summary>Adds a reader of one key, or of all keys that begin with a prefix.</summary>
    /// <param name="lost">Gets each item that the reader loses or skips, while the writer waits.</param>
    public Reader Add(string text, bool isPrefix, Action<T>? lost = null)
    {
        using var scope = _lock.EnterScope();
        var reader = new Reader(_lock, isPrefix ? _byPrefix : _byKey, text, capacity, fellBehind, lost);

        if (_isComplete)
        {
            reader.Dispose();
        }

        return reader;
    }

    private static void Offer(LinkedList<Reader> readers, T item)
    {
        foreach (var reader in readers)
        {
            Pool.Guard(static offer => offer.reader.Offer(offer.item), (reader, item));
        }
    }

    internal sealed class Reader : IDisposable
    {
        private readonly Lock _lock;
        private readonly Dictionary<string, LinkedList<Reader>> _index;
        private readonly string _text;
        private readonly LinkedListNode<Reader> _place;
        private readonly Action<T>? _lost;
        private readonly Channel<T> _queue;
        private int _missed;

        /// <summary>Files the reader in the index. The caller holds the lock.</summary>
        public Reader(
            Lock feedLock,
            Dictionary<string, LinkedList<Reader>> index,
            string text,
            int capacity,
            Action? fellBehind,
            Action<T>? lost
        )
        {
            var options = new BoundedChannelOptions(capacity)
            {
                FullMode = BoundedChannelFullMode.DropOldest,
            };
            _queue = Channel.CreateBounded<T>(options, dropped =>
            {
                (_missed++ == 0 ? fellBehind : null)?.Invoke();
                lost?.Invoke(dropped);
            });
            (_lock, _index, _text, _lost) = (feedLock, index, text, lost);
            _place = (index[text] = index.GetValueOrDefault(text) ?? []).AddLast(this);
        }

        public void Offer(T item) => _queue.Writer.TryWrite(item);

        /// <summary>False at the end.</summary>
        public ValueTask<bool> WaitAsync(CancellationToken stop) => _queue.Reader.WaitToReadAsync(stop);

        /// <summary>Takes the next item, if there is one, with the number of those that were lost before it.</summary>
        /// <param name="skipsAllAfterLoss">Whether a loss empties the queue, so that no item is taken.</param>
        public (T Item, int Missed) Take(bool skipsAllAfterLoss)
        {
            using var scope = _lock.EnterScope();
            (var missed, _missed) = (_missed, 0);

            if (skipsAllAfterLoss && missed > 0)
            {
                Empty();
            }

            _queue.Reader.TryRead(out var item);
            return (item!, missed);
        }

        /// <summary>Skips all queued items, and reads something while the writer waits.</summary>
        public TResult SkipAll<TResult>(Func<TResult> read)
        {
            using var scope = _lock.EnterScope();
            _missed = 0;
            Empty();
            return read();
        }

        public void Dispose()
        {
            using var scope = _lock.EnterScope();
            var readers = _place.List;
            readers?.Remove(_place);

            if (readers?.Count == 0)
            {
                _index.Remove(_text);
            }

            _queue.Writer.TryComplete();
        }

        private void Empty()
        {
            while (_queue.Reader.TryRead(out var skipped))
            {
                _lost?.Invoke(skipped);
            }
        }
    }
}
