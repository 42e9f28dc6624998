using System.Threading.Channels;
using Swim.Host;

namespace Swim.Web.Presence;

/// <summary>The queues of the application's readers of changes. A reader continues on the thread pool, and never holds the extension's lock.</summary>
internal sealed class PresenceWatchers
{
    public const int MaxUnread = 65_536;

    private readonly Dictionary<string, HashSet<Watcher>> _byGroup = new(StringComparer.Ordinal);
    private readonly HashSet<Watcher> _ofAll = [];
    private bool _hasEnded;

    /// <param name="group">The name of the group in the table; null for all groups.</param>
    public Watcher Add(string? group)
    {
        var watcher = new Watcher(group);

        if (group is not null)
        {
            _byGroup.TryAdd(group, []);
        }

        (group is null ? _ofAll : _byGroup[group]).Add(watcher);

        if (_hasEnded)
        {
            watcher.End();
        }

        return watcher;
    }

    public void Remove(Watcher watcher)
    {
        if (watcher.Group is not { } group)
        {
            _ofAll.Remove(watcher);
        }
        else if (_byGroup[group].Remove(watcher) && _byGroup[group].Count == 0)
        {
            _byGroup.Remove(group);
        }
    }

    public void Tell(SwimPresenceChange change)
    {
        Tell(_ofAll, change);

        if (_byGroup.TryGetValue(change.Group ?? PresenceTable.Online, out var watchers))
        {
            Tell(watchers, change);
        }
    }

    public void End()
    {
        _hasEnded = true;

        foreach (var watcher in _byGroup.Values.SelectMany(watchers => watchers).Concat(_ofAll))
        {
            watcher.End();
        }
    }

    private static void Tell(HashSet<Watcher> watchers, SwimPresenceChange change)
    {
        foreach (var watcher in watchers)
        {
            Pool.Guard(static told => told.watcher.Tell(told.change), (watcher, change));
        }
    }

    internal sealed class Watcher
    {
        private readonly Channel<SwimPresenceChange> _queue = Channel.CreateBounded<SwimPresenceChange>(
            MaxUnread
        );

        public Watcher(string? group)
        {
            Group = group;
            Reset();
        }

        public string? Group { get; }

        public ChannelReader<SwimPresenceChange> Changes => _queue.Reader;

        /// <summary>R28.8: queues a change. If the queue is full, a reset replaces all unread changes.</summary>
        public void Tell(SwimPresenceChange change)
        {
            if (!_queue.Writer.TryWrite(change))
            {
                while (_queue.Reader.TryRead(out _)) { }

                Reset();
            }
        }

        public void End() => _queue.Writer.TryComplete();

        private void Reset() =>
            _queue.Writer.TryWrite(
                new(SwimPresenceChangeKind.Reset, Group is PresenceTable.Online ? null : Group, "", null)
            );
    }
}
