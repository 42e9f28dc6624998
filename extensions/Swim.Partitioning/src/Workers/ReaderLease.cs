using Swim.Core.Leases;

namespace Swim.Partitioning;

/// <summary>
/// R22.14: finds out whether only this member cannot read the keys. Members compete for one further lease while their last reading has
/// succeeded, so that lease has a holder as long as any of them can read.
/// </summary>
internal sealed class ReaderLease(WorkerWorld world, Lease lease, KeyGroup[] groups)
{
    private bool _isCompeting;
    private AwakeTime? _behindSince;

    public Lease Lease => lease;

    /// <summary>Whether this member leaves all groups to the others, because its keys are out of date.</summary>
    public bool StandsBack { get; private set; }

    // When a database fails or returns, each member notices that with its own next reading, and the one before that may hang.
    private TimeSpan MaxWait => KeyReader.TimeLimit + 2 * world.Setup.Options.RefreshInterval;

    /// <param name="reader">The reader of this member.</param>
    /// <param name="mayWork">Whether nothing else keeps this member from running workers.</param>
    public void Step(KeyReader reader, bool mayWork)
    {
        var now = world.Effects.AwakeNow;
        var competes = mayWork && reader is { Keys: not null, HasFailed: false };

        if (competes != _isCompeting)
        {
            _isCompeting = competes;
            (competes ? lease.AddJob : (Action)lease.RemoveJob)();
        }

        // If the others fail later too, their keys are still the newer ones. So this member returns only if none of them has a group.
        var isBehind =
            mayWork
            && reader is { Keys: not null, HasFailed: true }
            && (lease.IsHeld || (StandsBack && groups.Any(group => group.Lease.IsHeld)));
        _behindSince = isBehind ? _behindSince ?? now : null;
        var dueAt = _behindSince + MaxWait.Ticks ?? AwakeTime.Never;

        if (now < dueAt)
        {
            world.Effects.WakeAt(dueAt);
        }
        else if (!StandsBack)
        {
            WorkerLog.StandsBack(world.Logger, world.Setup.Name);
        }

        StandsBack = now >= dueAt;
    }
}
