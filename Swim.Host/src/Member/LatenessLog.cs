namespace Swim.Host;

/// <summary>Logs when a process begins to run late, and when it has kept up for a while. A busy one changes between the two every second.</summary>
internal sealed class LatenessLog(HostedMember member) : Feature
{
    private const int CalmPeriods = 30;

    private long _beganAt;
    private long _endedAt;
    private int _count;
    private bool _isLate;

    public void Changed(HostHealth health)
    {
        // Compilation ends by itself, so the operator has nothing to do about it.
        var impairment = health.Impairment == HostSign.Compilation ? null : health.Impairment;

        if (impairment is null && !_isLate)
        {
            return;
        }

        _isLate = impairment is not null;
        _endedAt = member.Clock.Now;
        DueAt = impairment is null
            ? member.Clock.After(CalmPeriods * member.Options.Config.ProbePeriod)
            : MemberClock.Never;

        if (impairment is { } sign && _count++ == 0)
        {
            _beganAt = member.Clock.Now;
            var (reason, advice) = Explain(sign, (long)health.Delay.TotalMilliseconds, health.Dropped);
            Log.RunsLate(member.Logger, member.Identity, sign, reason, advice);
        }
    }

    public override void Tick()
    {
        Log.KeepsUp(member.Logger, member.Identity, (_endedAt - _beganAt) / TimeSpan.TicksPerSecond, _count);
        _count = 0;
    }

    private static (string Reason, string Advice) Explain(HostSign sign, long milliseconds, long dropped) =>
        sign switch
        {
            HostSign.GarbageCollection => (
                $"garbage collection paused it for {milliseconds} ms",
                "give the process more memory, or make it allocate less"
            ),
            HostSign.ReceiveQueue => (
                $"its receive queue was full and dropped {dropped} packet(s)",
                "give the process more CPU, or raise ReceiveQueueCapacity"
            ),
            HostSign.LateLoop => (
                $"work waited {milliseconds} ms for its protocol thread",
                "give the process more CPU, and if you registered a broadcast handler, check that it is fast"
            ),
            _ => (
                $"a timer fired {milliseconds} ms late",
                "give the process more CPU, and check whether its machine is being suspended"
            ),
        };
}
