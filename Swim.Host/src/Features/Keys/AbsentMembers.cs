using System.Collections.Concurrent;

namespace Swim.Host;

/// <summary>
/// The members that went Down lately and may still run, so that a rotation waits for them (R18.3). The loop of the node
/// changes them, and any thread may read them.
/// </summary>
internal sealed class AbsentMembers(TimeSpan retention, TimeProvider clock)
{
    private readonly ConcurrentDictionary<(UInt128, int), Absence> _members = new();
    private readonly Queue<KeyValuePair<(UInt128, int), Absence>> _oldestFirst = [];

    /// <summary>Those that would be cut off by the next stage of a member with these keys.</summary>
    public IEnumerable<NodeIdentity> Behind(KeyState own) =>
        _members
            .Values.Where(absent => IsRecent(absent) && !absent.CanFollow(own))
            .Select(absent => absent.Identity);

    /// <summary>The keys that the absent member at this address accepted; none if there is no such member.</summary>
    public IReadOnlyList<uint> KeysAt(NodeIdentity address) =>
        _members.GetValueOrDefault((address.AddressBits, address.Port))?.Keys.Accepted ?? [];

    public void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        var address = (occurred.Identity.AddressBits, occurred.Identity.Port);

        // A member that was displaced by a new one in a full table is none of ours (R18.4).
        if (occurred.Kind == SwimEventKind.MemberDown && occurred.HasAfter && !occurred.After.HasLeft)
        {
            _members[address] = new Absence(
                occurred.Identity,
                clock.GetTimestamp(),
                snapshot.SummaryOf(occurred.Identity).Keys
            );
            _oldestFirst.Enqueue(new(address, _members[address]));
        }
        else if (
            occurred.Kind == SwimEventKind.MemberRemoved
            || (occurred.HasAfter && (occurred.After.IsActive || occurred.After.HasLeft))
        )
        {
            // It was removed (R23.2), it is back, or a later process at the address takes its place.
            _members.TryRemove(address, out _);
        }

        while (_oldestFirst.TryPeek(out var oldest) && !IsRecent(oldest.Value))
        {
            _members.TryRemove(_oldestFirst.Dequeue());
        }
    }

    private bool IsRecent(Absence absent) => clock.GetElapsedTime(absent.Since) < retention;

    private sealed record Absence(NodeIdentity Identity, long Since, KeyClaim Keys)
    {
        public bool CanFollow(KeyState own) => Keys.IsAsFarAs(own.Claim) || Keys.Ring == own.Ring.Id;
    }
}
