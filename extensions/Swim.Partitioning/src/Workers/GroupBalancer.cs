using Swim.Core.Leases;

namespace Swim.Partitioning;

/// <summary>
/// R22.14: chooses a member for each group of keys whose lease this member has just won, and decides when running groups move to even out the load.
/// </summary>
internal sealed class GroupBalancer(WorkerWorld world, KeyGroup[] groups)
{
    // The longest postponement of balancing, in multiples of BalanceDelay, so that a member that keeps restarting cannot prevent balancing.
    private const int MaxPostponements = 10;

    private readonly Arrivals _arrivals = new();
    private AwakeTime? _restlessSince;

    /// <summary>When the balancer next compares the loads.</summary>
    public AwakeTime DueAt { get; private set; } = AwakeTime.Never;

    private NodeIdentity Self => world.Effects.View.Snapshot!.Identity;

    /// <summary>Returns the least loaded member for a group, or null if the group is to stay at this member.</summary>
    public NodeIdentity? Place(KeyGroup group)
    {
        var members = group.Lease.Staying;
        var lightest = members.Length == 0 ? Self : Lightest(group, members);
        return lightest == Self ? null : lightest;
    }

    /// <summary>Returns the least loaded of these members, of which there must be at least one.</summary>
    public NodeIdentity Lightest(KeyGroup group, NodeIdentity[] members) =>
        GroupShares.Lightest(Loads(), group.Keys.Count == 0, members);

    public void Step()
    {
        var now = world.Effects.AwakeNow;
        var delay = world.Setup.Options.BalanceDelay;

        if (delay == Timeout.InfiniteTimeSpan)
        {
            return;
        }

        if (_arrivals.Update(groups[0].Lease.Candidates, TimeSpan.FromTicks(now.Ticks)))
        {
            _restlessSince ??= now;
            DueAt = AwakeTime.Min(now + delay.Ticks, _restlessSince.Value + MaxPostponements * delay.Ticks);
        }

        if (now >= DueAt)
        {
            (_restlessSince, DueAt) = (null, now + delay.Ticks);
            Balance(arrivedBy: TimeSpan.FromTicks(now.Ticks) - delay);
        }
    }

    private void Balance(TimeSpan arrivedBy)
    {
        var staying = groups
            .Where(group => group.IsHere)
            .SelectMany(group => group.Lease.Staying)
            .ToHashSet();
        var members = Array.FindAll(groups[0].Lease.Candidates, member =>
            staying.Contains(member) && _arrivals.HasArrivedBy(member, arrivedBy)
        );
        var moving = 0;

        foreach (var (index, member) in GroupShares.Plan(Loads(), members))
        {
            // R22.15: a failing group is not moved for balance, because a group that fails everywhere would begin another round of the members.
            var group = groups[index];
            moving += !group.Workers.KeepsFailing && group.TryLeaveFor(member) ? group.Keys.Count : 0;
        }

        if (moving > 0)
        {
            WorkerLog.Moves(world.Logger, moving, world.Setup.Name);
        }
    }

    private GroupLoad[] Loads()
    {
        var self = Self;
        return Array.ConvertAll(groups, group => new GroupLoad(group.Owner(self), group.Keys.Count));
    }
}
