namespace Swim.Host;

/// <summary>The changes and callbacks that wait for an extension. Any thread may add to it, and never waits for the extension's lock.</summary>
internal sealed class ExtensionInbox
{
    private const int MaxEvents = 1024;

    private readonly Lock _lock = new();
    private readonly Queue<Action> _callbacks = [];
    private readonly Queue<ClusterEvent> _events = [];
    private HashSet<NodeIdentity>? _changed;
    private int _missedEvents;

    public void Add(Action callback)
    {
        using var scope = _lock.EnterScope();
        _callbacks.Enqueue(callback);
    }

    /// <summary>Adds changed members. All changes that are waiting reach the extension in one call.</summary>
    public void Add(IEnumerable<NodeIdentity> changed)
    {
        using var scope = _lock.EnterScope();
        _changed ??= [];
        _changed.UnionWith(changed);
    }

    /// <summary>Queues an event. If too many events wait, the oldest is dropped, and the next delivered event carries the number of missed events.</summary>
    public void Add(ClusterEvent published)
    {
        using var scope = _lock.EnterScope();
        _events.Enqueue(published);

        if (_events.Count > MaxEvents)
        {
            _events.Dequeue();
            _missedEvents++;
        }
    }

    /// <summary>
    /// Returns the next callback, or null. Changes of members come first, so that the extension knows the members when it handles anything else.
    /// </summary>
    public Action? Dequeue(Extension extension, Action<IReadOnlyCollection<NodeIdentity>> tell)
    {
        using var scope = _lock.EnterScope();

        if (_changed is { } changed)
        {
            _changed = null;
            return Bind(tell, changed);
        }

        if (_callbacks.TryDequeue(out var callback))
        {
            return callback;
        }

        if (!_events.TryDequeue(out var published))
        {
            return null;
        }

        var missed = _missedEvents + (published.IsGap ? 1 : 0);
        _missedEvents = 0;
        return Bind<ClusterEvent>(extension.Received, published with { Missed = missed });
    }

    // A lambda in the caller would allocate for each message of the topic, even if nothing waits here.
    private static Action Bind<T>(Action<T> action, T argument) => () => action(argument);
}
