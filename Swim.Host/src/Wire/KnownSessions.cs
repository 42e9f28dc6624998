namespace Swim.Host;

/// <summary>
/// The sessions of other members that proved to be there. There are at most twice <paramref name="capacity"/>. Those that were quiet the longest
/// are forgotten, and so are those of members that have long ended. A forgotten session has to prove itself again.
/// </summary>
internal sealed class KnownSessions(int capacity, TimeProvider clock)
{
    /// <summary>Among 10,000 members, each probes this one twice in that time.</summary>
    public static readonly TimeSpan QuietTime = TimeSpan.FromHours(6);

    private Dictionary<ulong, ReplayWindow> _recent = [];
    private Dictionary<ulong, ReplayWindow> _earlier = [];
    private long _recentSince = clock.GetTimestamp();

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
        if (_recent.Count >= capacity || clock.GetElapsedTime(_recentSince) >= QuietTime)
        {
            _earlier = _recent;
            _recent = [];
            _recentSince = clock.GetTimestamp();
        }

        _recent[session] = window;
    }
}
