using Swim.Core.Leases;

namespace Swim.Partitioning;

/// <summary>Logs how many keys this member has. Groups come and go one by one, so the changes of a few seconds share one entry.</summary>
internal sealed class ShareLog(WorkerWorld world)
{
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(3);

    private int _logged;
    private AwakeTime? _dueAt;

    public void Update(WorkerReport report)
    {
        var now = world.Effects.AwakeNow;
        _dueAt = report.Held == _logged ? null : _dueAt ?? now + Delay.Ticks;

        if (now >= _dueAt)
        {
            WorkerLog.Share(world.Logger, report.Held, report.Keys, report.Name, _logged);
            (_logged, _dueAt) = (report.Held, null);
        }

        world.Effects.WakeAt(_dueAt ?? AwakeTime.Never);
    }
}
