namespace Swim.Host;

/// <summary>
/// The sessions of other members that proved to be there. There are at most twice <paramref name="capacity"/>: the ones that
/// were quiet the longest are forgotten, and have to prove it again.
/// </summary>
internal sealed class KnownSessions(int capacity)
{
    private Dictionary<ulong, ReplayWindow> _recent = [];
    private Dictionary<ulong, ReplayWindow> _earlier = [];

    /// <summary>The numbers that arrived of a session; null if it is not known.</summary>
    public ReplayWindow? Find(ulong session)
    {
        if (_recent.TryGetValue(session, out var window))
        {
            return window;
        }

        if (_earlier.Remove(session, out window))
        {
            Add(session, window);
        }

        return window;
    }

    public void Add(ulong session, ReplayWindow window)
    {
        if (_recent.Count >= capacity)
        {
            _earlier = _recent;
            _recent = [];
        }

        _recent[session] = window;
    }
}
