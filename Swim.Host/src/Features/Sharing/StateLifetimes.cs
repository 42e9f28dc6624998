namespace Swim.Host;

/// <summary>
/// Removes keys: when asked to, and when their lifetime is over (R17.4). Each member counts a lifetime from when it got the value,
/// less the age that a handover tells it, and never by the time of day. So none is early, and the first that is done removes the key at all.
/// </summary>
internal sealed class StateLifetimes(HostedMember member) : Feature, ILifetimes
{
    /// <summary>
    /// The longest lifetime of a value. A lifetime is counted in 255 stages, so at 30 days a stage is almost three
    /// hours. Expiry advances only if some member stays up that long.
    /// </summary>
    public static readonly TimeSpan Longest = TimeSpan.FromDays(30);

    // How often members tell each other how much of a lifetime is over. A member that gets a value by gossip or by a sync learns its age in no other way.
    private static readonly TimeSpan Restating = TimeSpan.FromHours(1);

    private readonly StateAgenda _stages = new();
    private NodeIdentity? _removed;
    private (StateMark Mark, NodeIdentity Owner)? _last;

    private NodeIdentity Removed => _removed ??= OwnerOf(StateMark.Removed);

    public void Set(string key, ReadOnlyMemory<byte> value, TimeSpan lifetime)
    {
        var writer = member.Snapshot.FingerprintOf(member.Identity) >> 16;
        var mark = new StateMark((uint)Math.Ceiling(lifetime.TotalMilliseconds), 0, writer);
        member.Writes.SetState(key, value, OwnerOf(mark));
    }

    public void Remove(string key)
    {
        try
        {
            // Also if the key is unknown: its value may be on its way.
            member.Writes.RemoveState(key, Removed);
        }
        catch (SwimException refusal) when (refusal.Error == SwimError.NoRoom)
        {
            // Only an unknown key is refused, and only while removals alone take twice the room (R17.10).
        }
    }

    /// <summary>How long each key with a lifetime has left by this member's count: until its next stage, and the stages after that.</summary>
    public Dictionary<string, TimeSpan> Remaining() =>
        _stages.All.ToDictionary(one => one.State.Key, RemainingOf);

    public TimeSpan? RemainingOf(string key, ulong version) =>
        _stages.Find(key, version) is { } stage ? RemainingOf(stage) : null;

    public void Shorten(string key, ulong version, TimeSpan remaining)
    {
        if (_stages.Find(key, version) is { } stage && remaining < RemainingOf(stage))
        {
            _stages.Add(stage.State, stage.At - (RemainingOf(stage) - remaining).Ticks);
            DueAt = _stages.Earliest;
        }
    }

    public SharedItem<NodeIdentity> RemovalOf(string key, ulong version) =>
        new(SharedItemKind.State, key, Removed, version, 0, default);

    public override void Delivered(SharedItem<NodeIdentity> item)
    {
        if (item.Kind != SharedItemKind.State)
        {
            return;
        }

        var earlier = _stages.Find(item.Key, item.Version);
        _stages.Remove(item.Key);

        if (StateMark.Of(item) is { Stage: < StateMark.LastStage, Milliseconds: > 0 } mark)
        {
            var lifetime = mark.Milliseconds * TimeSpan.TicksPerMillisecond;
            _stages.Add(
                item,
                member.Clock.Now + (lifetime * (Next(mark).Stage - mark.Stage) / StateMark.LastStage)
            );

            // A stage can arrive late, so this member keeps its own count if that is further along.
            if (earlier is { } own && StateMark.Of(own.State)!.Value with { Stage = mark.Stage } == mark)
            {
                Shorten(item.Key, item.Version, RemainingOf(own));
            }
        }

        DueAt = _stages.Earliest;
    }

    public override void Tick()
    {
        foreach (var state in _stages.Until(member.Clock.Now))
        {
            var remaining = RemainingOf(state.Key, state.Version)!.Value;
            _stages.Remove(state.Key);
            var next = Reached(StateMark.Of(state)!.Value, remaining);
            var later =
                next.Stage == StateMark.LastStage
                    ? RemovalOf(state.Key, state.Version)
                    : new(state.Kind, state.Key, OwnerOf(next), state.Version, state.Length, state.Content);
            member.Instance.Restate(later, member.Runtime);
            Shorten(state.Key, state.Version, remaining);
        }

        DueAt = _stages.Earliest;
    }

    private static StateMark Next(StateMark mark)
    {
        var stages = Math.Ceiling(StateMark.LastStage * Restating.TotalMilliseconds / mark.Milliseconds);
        return mark with { Stage = (byte)Math.Min(StateMark.LastStage, mark.Stage + stages) };
    }

    /// <summary>The stage that follows a mark: the next stage, or a later stage if the process has stood still for longer.</summary>
    private static StateMark Reached(StateMark mark, TimeSpan remaining)
    {
        var passed = StateMark.LastStage * (1 - (remaining.TotalMilliseconds / mark.Milliseconds));
        return mark with { Stage = (byte)Math.Clamp(passed, Next(mark).Stage, StateMark.LastStage) };
    }

    private TimeSpan RemainingOf((SharedItem<NodeIdentity> State, long At) stage)
    {
        var next = Next(StateMark.Of(stage.State)!.Value);
        var share = (double)(StateMark.LastStage - next.Stage) / StateMark.LastStage;
        return TimeSpan.FromTicks(stage.At - member.Clock.Now)
            + TimeSpan.FromMilliseconds(next.Milliseconds * share);
    }

    // The search takes some hundred fingerprints, and most keys have the lifetime of the one before.
    private NodeIdentity OwnerOf(StateMark mark)
    {
        _last = _last?.Mark == mark ? _last : (mark, mark.ToOwner(member.Snapshot.FingerprintOf));
        return _last.Value.Owner;
    }
}
