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

    // How long a member that cannot read waits before it stands back. Each member notices a database's failure or return only with its next reading, which may
    // hang.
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

        // Keep standing back while another member holds a group, because that member's keys are newer even if its readings now fail too.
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
