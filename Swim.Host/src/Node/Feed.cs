using System.Threading.Channels;

namespace Swim.Host;

/// <summary>
/// Gives items to any number of readers, each at its own pace. One that falls behind by more than the capacity loses the oldest, and
/// learns how many; the writer never waits for it.
/// </summary>
internal sealed class Feed<T>(int capacity)
{
    private readonly Lock _lock = new();
    private readonly List<Reader> _readers = [];
    private bool _isComplete;

    /// <summary>Called when a reader that had missed nothing loses an item.</summary>
    public Action? FellBehind { get; init; }

    public void Publish(T item)
    {
        using var scope = _lock.EnterScope();

        foreach (var reader in _readers)
        {
            if (reader.Wants(item))
            {
                reader.Queue.Writer.TryWrite(item);
            }
        }
    }

    /// <summary>Ends every reader after it has taken what is queued for it.</summary>
    public void Complete()
    {
        using var scope = _lock.EnterScope();
        _isComplete = true;
        _readers.ToList().ForEach(Remove);
    }

    public Reader Add(Func<T, bool> wants)
    {
        using var scope = _lock.EnterScope();
        var reader = new Reader(capacity, wants, FellBehind);
        _readers.Add(reader);

        if (_isComplete)
        {
            Remove(reader);
        }

        return reader;
    }

    public void Remove(Reader reader)
    {
        using var scope = _lock.EnterScope();
        _readers.Remove(reader);
        reader.Queue.Writer.TryComplete();
    }

    /// <summary>Takes the next item, if there is one, with the number of those that were lost before it.</summary>
    public (T Item, int Missed) Take(Reader reader, bool skipsAllAfterLoss)
    {
        using var scope = _lock.EnterScope();
        (var missed, reader.Missed) = (reader.Missed, 0);
        reader.Queue.Reader.TryRead(out var item);

        while (skipsAllAfterLoss && missed > 0 && reader.Queue.Reader.TryRead(out _)) { }

        return (item!, missed);
    }

    internal sealed class Reader
    {
        public Reader(int capacity, Func<T, bool> wants, Action? fellBehind)
        {
            var options = new BoundedChannelOptions(capacity)
            {
                FullMode = BoundedChannelFullMode.DropOldest,
            };
            Queue = Channel.CreateBounded<T>(options, _ => (Missed++ == 0 ? fellBehind : null)?.Invoke());
            Wants = wants;
        }

        public Channel<T> Queue { get; }
        public Func<T, bool> Wants { get; }
        public int Missed { get; set; }
    }
}
