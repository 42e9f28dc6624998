namespace Swim.Web.Presence;

/// <summary>The connections of one user in one group at one instance.</summary>
internal class PresenceEntry
{
    public Attendee Attendee { get; set; } = null!;
    public uint Connections { get; set; }
    public string? Data { get; set; }

    /// <summary>R28.5: orders the data of a user's entries. It is 0 without data.</summary>
    public ulong Timestamp { get; set; }

    /// <summary>The next entry in the linked list of the same user's entries in this group.</summary>
    public PresenceEntry? Next { get; set; }
}

/// <summary>
/// One user in one group, with the entries of all instances. An attendee without entries is a leaver, who stays listed until the leave delay ends.
/// </summary>
internal sealed class Attendee(PresenceGroup group, string user)
{
    public PresenceGroup Group => group;
    public string User => user;
    public PresenceEntry? First { get; set; }
    public string? Data { get; set; }

    /// <summary>The attendee's position among the leavers. It is valid only while the attendee is a leaver.</summary>
    public LeaverPlace Place { get; set; }

    public IEnumerable<PresenceEntry> Entries
    {
        get
        {
            for (var entry = First; entry is not null; entry = entry.Next)
            {
                yield return entry;
            }
        }
    }

    public SwimPresentUser ToUser() =>
        new(user, (int)Math.Min(Entries.Sum(entry => entry.Connections), int.MaxValue), Data);
}

internal sealed class PresenceGroup(string name)
{
    private static readonly Comparer<Attendee> ByUser = Comparer<Attendee>.Create(
        (left, right) => string.CompareOrdinal(left.User, right.User)
    );

    public string Name => name;
    public SortedSet<Attendee> Attendees { get; } = new(ByUser);

    public Attendee? Find(string user) =>
        Attendees.TryGetValue(new(this, user), out var found) ? found : null;
}

/// <summary>Holds which user is in which group, from the entries of all instances. The cost of a change is logarithmic in the table's size.</summary>
/// <param name="options">Has the delay of a leave, and the limit of leavers.</param>
/// <param name="clock">The time in ticks.</param>
/// <param name="changed">Is told each join, update and leave.</param>
internal sealed class PresenceTable(
    SwimPresenceOptions options,
    Func<long> clock,
    Action<SwimPresenceChange> changed
)
{
    /// <summary>The name of the group of all online users, which every connection is in.</summary>
    public const string Online = "";

    private static readonly Comparer<Attendee> ByPlace = Comparer<Attendee>.Create(
        (left, right) =>
            (left.Place.EndsAt, left.Place.Number).CompareTo((right.Place.EndsAt, right.Place.Number))
    );

    private readonly Dictionary<string, PresenceGroup> _groups = new(StringComparer.Ordinal);
    private readonly SortedSet<Attendee> _leavers = new(ByPlace);
    private long _leaverNumber;

    /// <summary>The number of users who are online. Any thread may read it.</summary>
    public int OnlineUsers { get; private set; }

    public int Groups => _groups.Count - (OnlineUsers > 0 ? 1 : 0);

    /// <summary>When <see cref="Expire"/> has work; null without leavers.</summary>
    public long? NextEnd => _leavers.Count > options.MaxEntries ? clock() : _leavers.Min?.Place.EndsAt;

    public Attendee? Find(string group, string user) => _groups.GetValueOrDefault(group)?.Find(user);

    public int Count(string group) => _groups.GetValueOrDefault(group)?.Attendees.Count ?? 0;

    public SwimPresentUser[] List(string group, string after, int limit) =>
        _groups.TryGetValue(group, out var found)
            ? [.. After(found.Attendees, new(found, after)).Take(limit).Select(one => one.ToUser())]
            : [];

    public void Add(PresenceEntry entry, string group, string user)
    {
        if (Find(group, user) is not { } attendee)
        {
            attendee = Create(group, user, entry.Data);
        }
        else if (attendee.First is null)
        {
            _leavers.Remove(attendee);
        }

        entry.Attendee = attendee;
        entry.Next = attendee.First;
        attendee.First = entry;
        ChooseData(attendee);
    }

    /// <summary>R28.4: removes an entry. A user whose last entry is removed stays as a leaver, with the same data.</summary>
    public void Remove(PresenceEntry entry)
    {
        var attendee = entry.Attendee;

        if (attendee.First == entry)
        {
            attendee.First = entry.Next;
        }
        else
        {
            attendee.Entries.First(other => other.Next == entry).Next = entry.Next;
        }

        if (attendee.First is null)
        {
            AddLeaver(attendee, options.LeaveDelay);
        }
        else
        {
            ChooseData(attendee);
        }
    }

    /// <summary>
    /// R28.5: gives a user the data of the newest entry. All instances choose the same data, because the choice does not depend on the order in which
    /// the entries arrived.
    /// </summary>
    public void ChooseData(Attendee attendee)
    {
        var newest = attendee.First!;

        for (var entry = newest.Next; entry is not null; entry = entry.Next)
        {
            if (
                entry.Timestamp > newest.Timestamp
                || (entry.Timestamp == newest.Timestamp && string.CompareOrdinal(entry.Data, newest.Data) > 0)
            )
            {
                newest = entry;
            }
        }

        if (attendee.Data != newest.Data)
        {
            attendee.Data = newest.Data;
            Tell(SwimPresenceChangeKind.Updated, attendee);
        }
    }

    public void Expire()
    {
        for (var count = 0; count < PresenceLimits.TickItems && NextEnd <= clock(); count++)
        {
            var attendee = _leavers.Min!;
            var group = attendee.Group;
            _leavers.Remove(attendee);
            group.Attendees.Remove(attendee);

            if (group.Attendees.Count == 0)
            {
                _groups.Remove(group.Name);
            }

            OnlineUsers = Count(Online);
            Tell(SwimPresenceChangeKind.Left, attendee);
        }
    }

    public LeaverPage LeaversAfter(LeaverPlace place)
    {
        var page = After(_leavers, new(null!, "") { Place = place }).Take(PresenceLimits.FrameItems).ToList();
        return new(page.Count > 0 ? page[^1].Place : place, [.. page.Select(ContentOf)]);

        LeaverContent ContentOf(Attendee one) =>
            new(
                one.Group.Name,
                one.User,
                one.Data,
                TimeSpan.FromTicks(Math.Max(0, one.Place.EndsAt - clock()))
            );
    }

    /// <summary>R28.6: keeps another instance's leaver for the rest of the leave delay, unless the user stays in that group for longer anyway.</summary>
    public void Inherit(LeaverContent leaver)
    {
        // A stopping instance may send leavers whose delay is over, because such an instance no longer expires leavers.
        if (leaver.Remaining <= TimeSpan.Zero)
        {
            return;
        }

        var remaining = leaver.Remaining < options.LeaveDelay ? leaver.Remaining : options.LeaveDelay;

        if (Find(leaver.Group, leaver.User) is not { } attendee)
        {
            AddLeaver(Create(leaver.Group, leaver.User, leaver.Data), remaining);
        }
        else if (attendee.First is null && attendee.Place.EndsAt < clock() + remaining.Ticks)
        {
            _leavers.Remove(attendee);
            AddLeaver(attendee, remaining);
        }
    }

    private static IEnumerable<Attendee> After(SortedSet<Attendee> set, Attendee bound) =>
        set.Max is { } last && set.Comparer.Compare(bound, last) < 0
            ? set.GetViewBetween(bound, last).SkipWhile(one => set.Comparer.Compare(one, bound) == 0)
            : [];

    private Attendee Create(string name, string user, string? data)
    {
        if (!_groups.TryGetValue(name, out var group))
        {
            group = new PresenceGroup(name);
            _groups.Add(name, group);
        }

        var attendee = new Attendee(group, user) { Data = data };
        group.Attendees.Add(attendee);
        OnlineUsers = Count(Online);
        Tell(SwimPresenceChangeKind.Joined, attendee);
        return attendee;
    }

    private void AddLeaver(Attendee attendee, TimeSpan time)
    {
        attendee.Place = new(clock() + time.Ticks, ++_leaverNumber);
        _leavers.Add(attendee);
    }

    private void Tell(SwimPresenceChangeKind kind, Attendee attendee) =>
        changed(
            new(
                kind,
                attendee.Group.Name is Online ? null : attendee.Group.Name,
                attendee.User,
                attendee.Data
            )
        );
}
