using Swim.Core.Leases;

namespace Swim.Partitioning;

/// <summary>
/// R22.15: moves the groups of keys whose workers keep failing at this member, and stands back from them, which means that this member does not compete for
/// their leases during a backoff. The member then counts as stopping for those leases, so the others neither hand the groups back nor move them here for
/// balance, whatever their release or their options.
/// </summary>
internal sealed class GroupHandOvers(WorkerWorld world, KeyGroup[] groups, GroupBalancer balancer)
{
    private const long FirstBackoff = 5 * TimeSpan.TicksPerMinute;
    private const long MaxBackoff = 4 * TimeSpan.TicksPerHour;
    private const long BackoffMemory = TimeSpan.TicksPerDay;
    private const long LogInterval = TimeSpan.TicksPerMinute;

    // How long a group may be without a holder before this member competes again. Each move leaves a lease without a holder briefly.
    private const long MaxVacancy = 5 * TimeSpan.TicksPerSecond;

    private readonly Dictionary<KeyGroup, History> _histories = groups.ToDictionary(
        group => group,
        _ => new History()
    );

    // The groups from which this member stands back until the backoff ends.
    private readonly HashSet<KeyGroup> _avoided = [];
    private long _backoff;
    private AwakeTime _backoffEndsAt = AwakeTime.LongAgo;
    private AwakeTime _logAt;

    private AwakeTime Now => world.Effects.AwakeNow;

    private NodeIdentity Self => world.Effects.View.Snapshot!.Identity;

    /// <summary>
    /// Whether this member leaves a group to the others. It does so only while another member holds the group, because a failing worker is better than none.
    /// </summary>
    public bool StandsBackFrom(KeyGroup group)
    {
        var history = _histories[group];
        history.VacantSince = group.Lease.IsHeld ? null : history.VacantSince ?? Now;
        var until = AwakeTime.Min(_backoffEndsAt, history.VacantSince + MaxVacancy ?? AwakeTime.Never);

        if (Now >= until || !_avoided.Contains(group) || group.Lease.Status.Number is not null)
        {
            return false;
        }

        world.Effects.WakeAt(until);
        return true;
    }

    /// <summary>Hands a group over if one of its workers keeps failing. Is called after each step of the group.</summary>
    public void AfterStep(KeyGroup group)
    {
        var history = _histories[group];
        Remember(group, history);

        if (!group.IsHere || group.Workers.Exhausted is not { } worker)
        {
            return;
        }

        var takers = Array.FindAll(group.Lease.Staying, member =>
            !history.GaveUp.Contains(member) && group.Lease.MayMoveTo(member)
        );

        if (takers.Length > 0 && group.TryLeaveFor(balancer.Lightest(group, takers)))
        {
            StandBackFrom(group);
            Log(worker);
        }
    }

    /// <summary>
    /// Updates a group's history. A former holder counts as having given up if it stands back, but not if it has only moved the group for balance.
    /// </summary>
    private void Remember(KeyGroup group, History history)
    {
        if (Now - history.WellSince >= world.Setup.Options.MaxRestartDelay.Ticks)
        {
            history.Holders.Clear();
            history.GaveUp.Clear();
        }

        var isFailing = group.Workers.Failing.Length > 0;
        history.WellSince = group.IsHere && !isFailing ? history.WellSince ?? Now : null;

        if (group.Lease.LastHolder is { } holder && holder != Self)
        {
            history.Holders.Add(holder);
        }

        history.Holders.IntersectWith(group.Lease.Candidates);
        history.GaveUp.IntersectWith(history.Holders);

        if (group.IsHere && isFailing)
        {
            history.GaveUp.UnionWith(history.Holders.Except(group.Lease.Staying));
        }
    }

    private void StandBackFrom(KeyGroup group)
    {
        if (Now >= _backoffEndsAt)
        {
            _avoided.Clear();
            _backoff =
                Now - _backoffEndsAt < BackoffMemory ? Math.Min(2 * _backoff, MaxBackoff) : FirstBackoff;
        }

        _backoffEndsAt = Now + _backoff;
        _avoided.Add(group);

        // Stand back from all groups if most workers fail, because this member would otherwise have the least load and get one group after the other.
        if (_avoided.Count < groups.Length && DoMostWorkersFail())
        {
            _avoided.UnionWith(groups);
        }
    }

    private bool DoMostWorkersFail()
    {
        var held = Array.FindAll(groups, group => group.IsHeld);
        return 2 * held.Sum(group => group.Workers.Failing.Length) > held.Sum(group => group.Keys.Count);
    }

    /// <summary>Logs a handover at most once a minute, because many groups move at about the same time.</summary>
    private void Log(KeyNote worker)
    {
        if (Now >= _logAt)
        {
            _logAt = Now + LogInterval;
            WorkerLog.HandsOver(world.Logger, world.Setup.Name, KeyList.TextOf(worker.Key), worker.Failures);
        }
    }

    /// <summary>What this member has seen of a group since its workers last ran well here.</summary>
    private sealed class History
    {
        /// <summary>The other candidates that have held the group.</summary>
        public HashSet<NodeIdentity> Holders { get; } = [];

        /// <summary>The former holders that have given the group up. The group is not handed to them again, so that its moves end.</summary>
        public HashSet<NodeIdentity> GaveUp { get; } = [];

        /// <summary>Since when the group has been at this member without a failing worker.</summary>
        public AwakeTime? WellSince { get; set; }

        /// <summary>Since when no holder has been known.</summary>
        public AwakeTime? VacantSince { get; set; }
    }
}
