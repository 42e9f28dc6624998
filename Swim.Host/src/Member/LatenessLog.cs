namespace Swim.Host;

/// <summary>Logs when a process begins to run late, and when it has kept up for a while. A busy one changes between the two every second.</summary>
internal sealed class LatenessLog(HostedMember member) : Feature
{
    private const int CalmPeriods = 30;

    private long _beganAt;
    private long _endedAt;
    private int _count;

    public void Changed(HostSign? impairment)
    {
        _endedAt = member.Clock.Now;
        DueAt = impairment is null
            ? member.Clock.After(CalmPeriods * member.Options.Config.ProbePeriod)
            : MemberClock.Never;

        if (impairment is { } sign && _count++ == 0)
        {
            _beganAt = member.Clock.Now;
            Log.RunsLate(member.Logger, member.Identity, sign);
        }
    }

    public override void Tick()
    {
        Log.KeepsUp(member.Logger, member.Identity, (_endedAt - _beganAt) / TimeSpan.TicksPerSecond, _count);
        _count = 0;
    }
}
