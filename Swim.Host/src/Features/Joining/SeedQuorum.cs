namespace Swim.Host;

/// <summary>
/// R25.4: finds out when a strict member has met more than half of the instances that its seeds stand for. It compares numbers and not
/// addresses, because a seed may be the address of a load balancer.
/// <para>
/// A member counts only when it has answered a probe. One whose packets merely arrive here may hold a lease that this member cannot learn of.
/// </para>
/// </summary>
internal sealed class SeedQuorum(HostedMember member, Joiner joiner) : Feature
{
    private readonly HashSet<NodeIdentity> _answered = [];
    private bool _isReached;

    public override void Probed(in SwimProbe probe)
    {
        if (!_isReached && probe.RoundTrip is not null)
        {
            _answered.Add(probe.Target);
        }

        LookSoon();
    }

    public override void Noticed(Finding finding) => LookSoon();

    public override void Tick()
    {
        var met = member.Snapshot.Members.Count(other => _answered.Contains(other.Identity));

        if (2 * (met + 1) > joiner.OtherInstances + 1)
        {
            _isReached = true;
            _answered.Clear();
            member.Notice(new Finding.SeedQuorumReached());
        }
    }

    private void LookSoon() => DueAt = _isReached ? MemberClock.Never : 0;
}
