using System.Runtime.CompilerServices;
using System.Threading.Channels;

namespace Swim.Host;

/// <summary>
/// Gives the events of the cluster to any number of readers, each at its own pace. A reader that falls behind loses the
/// oldest, and learns how many; the node never waits for it.
/// </summary>
internal sealed class EventSubscriptions(int capacity)
{
    private readonly Lock _lock = new();
    private Reader[] _readers = [];
    private bool _completed;

    public void Publish(SharedItem<NodeIdentity> item)
    {
        var readers = Volatile.Read(ref _readers);

        if (readers.Length == 0)
        {
            return;
        }

        var published = new ClusterEvent(item.Key, item.Content, item.Owner, item.Version);

        foreach (var reader in readers)
        {
            reader.Add(published);
        }
    }

    /// <summary>Tells all readers that events may be missing here.</summary>
    public void MarkGap(NodeIdentity self)
    {
        foreach (var reader in Volatile.Read(ref _readers))
        {
            reader.Add(new ClusterEvent("", default, self, 0));
        }
    }

    /// <summary>All events from now on. The reader is registered by this call, not by its first read.</summary>
    public IAsyncEnumerable<ClusterEvent> ReadAsync(
        string? name,
        bool withGaps,
        CancellationToken cancellationToken
    )
    {
        var reader = new Reader(name, withGaps, capacity);

        lock (_lock)
        {
            _readers = [.. _readers, reader];

            if (_completed)
            {
                reader.Complete();
            }
        }

        return EnumerateAsync(reader, cancellationToken);
    }

    /// <summary>Ends every reader after it has taken what is queued for it.</summary>
    public void Complete()
    {
        lock (_lock)
        {
            _completed = true;

            foreach (var reader in _readers)
            {
                reader.Complete();
            }
        }
    }

    private async IAsyncEnumerable<ClusterEvent> EnumerateAsync(
        Reader reader,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        try
        {
            await foreach (var next in reader.ReadAllAsync(cancellationToken).ConfigureAwait(false))
            {
                yield return next;
            }
        }
        finally
        {
            // A second enumeration of the same sequence ends at once.
            reader.Complete();

            lock (_lock)
            {
                _readers = [.. _readers.Where(other => other != reader)];
            }
        }
    }

    private sealed class Reader
    {
        private readonly string? _name;
        private readonly bool _withGaps;
        private readonly Channel<ClusterEvent> _queue;
        private int _missed;

        public Reader(string? name, bool withGaps, int capacity)
        {
            _name = name;
            _withGaps = withGaps;
            _queue = Channel.CreateBounded<ClusterEvent>(
                new BoundedChannelOptions(capacity) { FullMode = BoundedChannelFullMode.DropOldest },
                _ => Interlocked.Increment(ref _missed)
            );
        }

        public void Add(ClusterEvent published)
        {
            if (_name is null || _name == published.Name || published.IsGap)
            {
                _queue.Writer.TryWrite(published);
            }
        }

        public void Complete() => _queue.Writer.TryComplete();

        public async IAsyncEnumerable<ClusterEvent> ReadAllAsync(
            [EnumeratorCancellation] CancellationToken cancellationToken
        )
        {
            await foreach (var next in _queue.Reader.ReadAllAsync(cancellationToken).ConfigureAwait(false))
            {
                if (next.IsGap)
                {
                    Interlocked.Increment(ref _missed);

                    if (!_withGaps)
                    {
                        continue;
                    }
                }

                var missed = Interlocked.Exchange(ref _missed, 0);
                yield return missed == 0 ? next : next with { Missed = missed };
            }
        }
    }
}
