namespace Swim.Host;

/// <summary>
/// Gets the room of removed keys back (R17.5). The oldest member asks all to confirm a list of removals, and then tells them to forget
/// those. If each forgot by itself, syncs would bring the removals back without end. Two that sweep at once do no harm.
/// </summary>
internal sealed class StateSweeper(HostedMember member, RemovedStates removed, QueryAsking asking) : Feature
{
    /// <summary>How many of the latest removals stay while the table has room, for a member that is cut off and still has their values.</summary>
    public const int Lasting = SharedItem.MaxItems / 16;

    private const int QuickTries = 3;

    // For the envelope, and the heads of packet, item and query.
    private const int Overhead = 300;

    private static readonly TimeSpan KeptWithRoom = TimeSpan.FromHours(1);
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan SlowPeriod = TimeSpan.FromMinutes(1);

    // Of all tries, as in a large cluster some answer is lost each time.
    private readonly HashSet<NodeIdentity> _confirmed = [];
    private List<SharedItem<NodeIdentity>> _list = [];
    private bool _hasAsked;
    private bool _isBehind;
    private int _tries;

    private bool HasRoom => member.Snapshot.StateCount <= SharedItem.MaxItems / 4;

    /// <summary>Removals that came up to this time may be forgotten.</summary>
    private long Horizon =>
        HasRoom ? member.Clock.Now - KeptWithRoom.Ticks
        : member.Clock.Now < removed.WaitsUntil ? member.Clock.Now - RemovedStates.Absence.Ticks
        : member.Clock.Now;

    public override void Delivered(SharedItem<NodeIdentity> item)
    {
        if (!_hasAsked && DueAt == MemberClock.Never && StateMark.IsRemoval(item))
        {
            DueAt = member.Clock.After(Period);
        }
    }

    public override void Tick()
    {
        try
        {
            DueAt = member.Clock.After(_hasAsked ? Conclude() : Ask());
        }
        catch (SwimException)
        {
            // This member has left, or events have no room.
            DueAt = member.Clock.After(Period);
        }
    }

    /// <summary>Returns when to look again; null if the end of the query, or the next removal, will tell.</summary>
    private TimeSpan? Ask()
    {
        if (removed.Kept.Earliest > Horizon || member.IsDefunct || !IsOldest())
        {
            _list = [];
            return removed.Kept.Earliest == MemberClock.Never ? null : Period;
        }

        if (_list.Count == 0)
        {
            (_list, _tries) = (ListForgettable(), 0);
            _isBehind = _list.Count == StateAgenda.Batch;
            _confirmed.Clear();
        }

        if (_list.Count == 0)
        {
            return Period;
        }

        var listed = _list.Count;
        _list = RemovalsFormat.Fitting(_list, SharedItem.MaxLength - Overhead);
        _isBehind |= _list.Count < listed;
        asking.Ask(RemovalsFormat.Encode(RemovalsFormat.Confirm, _list), Answered);
        _hasAsked = true;
        return null;
    }

    private List<SharedItem<NodeIdentity>> ListForgettable()
    {
        var horizon = Horizon;

        // The versions give the order, because a member that has joined got all removals at once.
        return HasRoom
            ?
            [
                .. removed
                    .Kept.All.OrderBy(one => one.State.Version)
                    .Take(removed.Kept.Count - Lasting)
                    .Where(one => one.At <= horizon)
                    .Take(StateAgenda.Batch)
                    .Select(one => one.State),
            ]
            : removed.Kept.Until(horizon);
    }

    private void Answered(QueryAnswer? answer)
    {
        if (answer is null)
        {
            DueAt = 0;
            return;
        }

        _confirmed.Add(answer.Member);
        removed.TakeWait(answer);
    }

    private TimeSpan Conclude()
    {
        _hasAsked = false;
        _confirmed.IntersectWith(member.Snapshot.Members.Select(other => other.Identity));

        // A member may have gone Down since the list was made.
        _list.RemoveAll(removal => !removed.Kept.Has(removal, Horizon));

        if (_confirmed.Count < member.Snapshot.Members.Count)
        {
            return ++_tries <= QuickTries ? TimeSpan.Zero : SlowPeriod;
        }

        if (_list.Count > 0)
        {
            var forget = RemovalsFormat.Encode(RemovalsFormat.Forget, _list);
            member.Instance.PublishEvent(QueryFormat.EventName, forget, member.Runtime);
            _list = [];
        }

        // Soon if it is behind; otherwise a list has time to grow.
        return _isBehind ? Period / 50 : Period;
    }

    private bool IsOldest() =>
        member.Snapshot.Members.All(other => member.Identity.IsOlderThan(other.Identity));
}
