using System.Collections.Concurrent;
using System.Globalization;

namespace Swim.Host;

/// <summary>
/// What one member does in a rotation of keys (R18.3): which rings it takes up, when it continues, and which steps of
/// operators it refuses. Any thread may read it.
/// </summary>
/// <param name="start">What the member begins with.</param>
/// <param name="probePeriod">That of the members.</param>
/// <param name="retention">How long it waits for members that went Down and may still run.</param>
/// <param name="clock">Its clock.</param>
internal sealed class KeyRotation(
    KeyState start,
    TimeSpan probePeriod,
    TimeSpan retention,
    TimeProvider clock
)
{
    private readonly AbsentMembers _absent = new(retention, clock);

    // When the members came that were not active as the rotation began.
    private readonly ConcurrentDictionary<NodeIdentity, long> _cameAt = [];
    private long _beganAt;
    private long? _readySince;

    // Since when it has the keys of a rotation that others had begun before it joined; null once that is over.
    private long? _joinedAt;
    private volatile KeyState _state = start;

    public KeyState State => _state;

    /// <summary>How long the news of a member that joined takes at the most.</summary>
    public TimeSpan NewsTime { get; } = 10 * probePeriod;

    /// <summary>Who accepts and sends with which key, as far as this member knows.</summary>
    public IReadOnlyList<SwimKeyUse> Uses(KeyClaim own, SwimSnapshot<NodeIdentity> snapshot)
    {
        var state = _state;
        var all = Claims(snapshot).Select(other => other.Claim).Append(own).ToArray();
        var installed = state.Ring.Keys.Select(key => key.Number).ToArray();
        var ids = installed.Concat(own.Accepted).Distinct();

        return
        [
            .. ids.Select(id => new SwimKeyUse(
                id.ToString("x8", CultureInfo.InvariantCulture),
                installed.Contains(id),
                all.Count(claim => claim.Accepted.Contains(id)),
                all.Count(claim => claim.Accepted.Count > 0 && claim.Accepted[0] == id),
                all.Length
            )),
        ];
    }

    /// <inheritdoc cref="AbsentMembers.KeysAt"/>
    public IReadOnlyList<uint> KeysOfAbsent(NodeIdentity address) => _absent.KeysAt(address);

    /// <summary>The members that this one waits for.</summary>
    public IEnumerable<NodeIdentity> Awaited(SwimSnapshot<NodeIdentity> snapshot)
    {
        var state = _state;
        var claim = state.Claim;
        var behind = Claims(snapshot)
            .Where(other => !other.Claim.IsAsFarAs(claim))
            .Select(other => other.Member);

        // After the retention, members that come and go put it off no further.
        return state.IsDone ? []
            : clock.GetElapsedTime(_beganAt) < retention ? behind.Concat(_absent.Behind(state))
            : behind.Where(other =>
                !_cameAt.TryGetValue(other, out var at) || clock.GetElapsedTime(at) >= 3 * NewsTime
            );
    }

    /// <summary>The core has another ring. Whether this member is to take it up.</summary>
    public bool IsLater(KeyRingId ring) => _state.Accepted.Count > 0 && ring.CompareTo(_state.Ring.Id) > 0;

    /// <summary>Whether this member has neither that ring nor all keys of some member that has it.</summary>
    public bool LacksKeysOf(KeyRingId ring, SwimSnapshot<NodeIdentity> snapshot)
    {
        var own = _state.Claim.Accepted;
        return IsLater(ring)
            && !Claims(snapshot)
                .Any(other => other.Claim.Ring == ring && other.Claim.Accepted.All(own.Contains));
    }

    /// <summary>Takes up a later ring. Not if that makes too many keys, which no operator can bring about.</summary>
    /// <param name="isJoining">Whether the ring is news from before this member's join, because gossip can overtake the keys that follow a Hello.</param>
    public bool TryTakeUp(KeyRing ring, bool isJoining = false)
    {
        var next = _state.TakeUp(ring);
        _joinedAt = isJoining && next.IsPossible ? clock.GetTimestamp() : _joinedAt;
        return next.IsPossible && Become(next);
    }

    /// <summary>A member that lets this one in has these keys. Whether they are later than ours.</summary>
    public bool TryTakeOver(KeyState told)
    {
        if (told.Ring.Id.CompareTo(_state.Ring.Id) <= 0)
        {
            return false;
        }

        _joinedAt = clock.GetTimestamp();
        return Become(told);
    }

    /// <summary>Comes to the next stage, if all others have been as far as this member for long enough.</summary>
    public bool TryAdvance(SwimSnapshot<NodeIdentity> snapshot)
    {
        // That member has done the waiting, and may drop the old key without this one if this one came late.
        if (
            !_state.IsUsed
            && Claims(snapshot).Any(other => other.Claim.IsUsed && other.Claim.Ring == _state.Ring.Id)
        )
        {
            return Become(_state.Advance());
        }

        if (_state.IsDone || Awaited(snapshot).Any())
        {
            _readySince = null;
            return false;
        }

        _readySince ??= clock.GetTimestamp();
        return clock.GetElapsedTime(_readySince.Value) >= NewsTime
            && (KnowsTheAbsent || Claims(snapshot).Any(other => IsAhead(other.Claim)))
            && Become(_state.Advance());
    }

    /// <summary>Remembers who may run although it is Down, and who came lately.</summary>
    public void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (
            !(occurred.IsAboutMember || occurred.Kind == SwimEventKind.MemberRemoved)
            || _state.Accepted.Count == 0
        )
        {
            return;
        }

        _absent.Occurred(occurred, snapshot);

        if (occurred.Kind is SwimEventKind.MemberDown or SwimEventKind.MemberRenamed)
        {
            _cameAt.TryRemove(occurred.Before.Identity, out _);
        }

        if (occurred.Kind is SwimEventKind.MemberUp or SwimEventKind.MemberRenamed && !_state.IsDone)
        {
            _cameAt[occurred.Identity] = clock.GetTimestamp();
        }
    }

    /// <summary>The keys of the ring and another one.</summary>
    /// <exception cref="InvalidOperationException">They are too many, or it is there.</exception>
    public IReadOnlyList<SwimKey> Install(SwimKey added)
    {
        var keys = _state.Ring.Keys;
        RequireStep(!keys.Contains(added), $"Key {added} is installed already.");
        RequireStep(
            keys.Count < KeyRing.MaxKeys,
            $"A cluster can have at most {KeyRing.MaxKeys} keys. Remove one first."
        );
        return [.. keys, added];
    }

    /// <summary>The keys of the ring, with one of them to send with.</summary>
    /// <exception cref="ArgumentException">It is not installed.</exception>
    /// <exception cref="InvalidOperationException">An active member does not accept it.</exception>
    public IReadOnlyList<SwimKey> Use(string keyId, SwimSnapshot<NodeIdentity> snapshot)
    {
        var used = Find(keyId);
        RequireNone(
            snapshot,
            claim => !claim.Accepted.Contains(used.Number),
            $"Key {used} cannot be used yet, as these members do not have it"
        );
        return [used, .. _state.Ring.Keys.Where(key => key != used)];
    }

    /// <summary>The keys of the ring without one.</summary>
    /// <exception cref="ArgumentException">It is not installed.</exception>
    /// <exception cref="InvalidOperationException">The ring uses it, or an active member sends with it.</exception>
    public IReadOnlyList<SwimKey> Remove(string keyId, SwimSnapshot<NodeIdentity> snapshot)
    {
        var removed = Find(keyId);
        RequireStep(
            removed != _state.Ring.Keys[0],
            $"Key {removed} is in use. Let the members use another one first."
        );
        RequireNone(
            snapshot,
            claim => claim.Accepted.Count == 0 || claim.Accepted[0] == removed.Number,
            $"Key {removed} cannot be removed yet, as these members still send with it"
        );
        return [.. _state.Ring.Keys.Where(key => key != removed)];
    }

    /// <summary>The value of <see cref="KeyRing.StateKey"/> with which the cluster gets a ring of these keys.</summary>
    /// <exception cref="InvalidOperationException">This is not the time for another ring; the message says why.</exception>
    public byte[] Propose(IReadOnlyList<SwimKey> keys)
    {
        RequireKeys();
        var accepted = _state.Accepted;
        RequireStep(
            accepted.Union(keys).Count() <= KeyRing.MaxAccepted,
            $"The members accept {accepted.Count} keys by now, and can accept {KeyRing.MaxAccepted}. "
                + "Wait until the changes before this one are done."
        );
        return KeyRing.Encode([.. keys.Distinct()], accepted);
    }

    /// <summary>Whether it saw all go Down that may still run. If not, it lets another member continue first.</summary>
    private bool KnowsTheAbsent => _joinedAt is not { } since || clock.GetElapsedTime(since) >= retention;

    /// <summary>Whether a member has dropped the other keys already.</summary>
    private bool IsAhead(KeyClaim other) =>
        other.Ring == _state.Ring.Id && other.IsUsed && other.Accepted.Count == _state.Ring.Keys.Count;

    private bool Become(KeyState state)
    {
        if (state.Ring.Id != _state.Ring.Id)
        {
            _beganAt = clock.GetTimestamp();
            _cameAt.Clear();
        }

        _state = state;
        _readySince = null;
        _joinedAt = state.IsDone ? null : _joinedAt;
        return true;
    }

    private SwimKey Find(string keyId)
    {
        RequireKeys();
        return _state.Ring.Keys.FirstOrDefault(key => key.Id == keyId)
            ?? throw new ArgumentException(
                $"No key {keyId} is installed. The installed keys are {string.Join(", ", _state.Ring.Keys)}.",
                nameof(keyId)
            );
    }

    private void RequireKeys() =>
        RequireStep(
            _state.Accepted.Count > 0,
            "The cluster has no keys to rotate. Start its members with keys first."
        );

    private static void RequireNone(
        SwimSnapshot<NodeIdentity> snapshot,
        Func<KeyClaim, bool> isWrong,
        string problem
    )
    {
        var wrong = Claims(snapshot).Where(other => isWrong(other.Claim)).Take(4).ToArray();
        var names = string.Join(
            ", ",
            wrong.Take(3).Select(other => new KnownNames(snapshot).Describe(other.Member))
        );
        RequireStep(wrong.Length == 0, $"{problem}: {names}{(wrong.Length > 3 ? " and others" : "")}.");
    }

    private static IEnumerable<(NodeIdentity Member, KeyClaim Claim)> Claims(
        SwimSnapshot<NodeIdentity> snapshot
    ) => snapshot.Members.Select(member => (member.Identity, snapshot.SummaryOf(member.Identity).Keys));

    private static void RequireStep(bool isPossible, string reason)
    {
        if (!isPossible)
        {
            throw new InvalidOperationException(reason);
        }
    }
}
