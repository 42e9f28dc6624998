using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Drives a <see cref="NameTracker"/> with a real member and its clock. One caller uses it at a time.</summary>
internal sealed class TimedNames : IDisposable
{
    // Gossip brings the metadata of a newcomer within one probe period, and a sync within a few if packets are lost.
    private const int TimeoutProbePeriods = 3;
    private static readonly TimeSpan MinTimeout = TimeSpan.FromSeconds(2);

    private readonly NameTracker _tracker;
    private readonly TimeProvider _clock;
    private readonly long _startedAt;
    private readonly ITimer _timer;

    /// <param name="choice">Chooses the members that own keys.</param>
    /// <param name="timedOut">Called when the members must be placed again because of a newcomer without metadata.</param>
    public TimedNames(IMemberContext member, MemberChoice choice, Action timedOut)
    {
        var timeout = TimeoutProbePeriods * (member.Options?.Config.ProbePeriod ?? TimeSpan.Zero);

        // Traits are not requested if only silence excludes a member, because earlier releases would make that member an owner once it answers.
        Action? request =
            member.Options is null || choice.ExcludesSilentMembersOnly ? null : member.RequestTraits;
        _tracker = new NameTracker(timeout > MinTimeout ? timeout : MinTimeout, request);
        _clock = member.Clock;
        _startedAt = _clock.GetTimestamp();
        _timer = _clock.CreateTimer(
            _ => timedOut(),
            null,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan
        );
    }

    /// <summary>The members that own keys now, each with the name by which it is placed, if any.</summary>
    public ChosenMember[] Apply(ChosenMember[] chosen, SwimSnapshot<NodeIdentity> snapshot)
    {
        var elapsed = _clock.GetElapsedTime(_startedAt);
        var placed = _tracker.Apply(chosen, snapshot, elapsed);
        _timer.RingAfter(_tracker.DueAt - elapsed);
        return placed;
    }

    public void Dispose() => _timer.Dispose();
}
