namespace Swim.Host;

/// <summary>
/// The time in which a member with seeds does not know yet whether there is a cluster. Those that it finds in this time were there
/// before it, whatever the clocks say: if their generations lie in its future, it tells all that it ranks behind them.
/// </summary>
internal sealed class Arrival : Feature
{
    private const long ClockToleranceMicroseconds = 1_000_000;

    // By then the first sync has brought the other members.
    private const int MeetingPeriods = 3;

    private readonly HostedMember _member;
    private readonly Action _ended;
    private long _meetsUntil;
    private bool _hasTraitsToSay;

    public Arrival(HostedMember member, bool hasSeeds, Action ended)
    {
        (_member, _ended) = (member, ended);
        DueAt = _meetsUntil = member.Clock.After(member.Options.AloneAfter);

        if (!hasSeeds || member.Options.AloneAfter == TimeSpan.Zero)
        {
            End(meetsUntil: 0);
        }
    }

    public bool IsJoining { get; private set; } = true;

    public override void Noticed(Finding finding)
    {
        if (finding is Finding.OnlySeed)
        {
            End(meetsUntil: 0);
        }
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        switch (occurred.Kind)
        {
            case SwimEventKind.Active or SwimEventKind.Defunct:
                End(_member.Clock.After(MeetingPeriods * _member.Options.Config.ProbePeriod));
                break;
            case SwimEventKind.MemberUp when _member.Clock.Now < _meetsUntil && !_member.Guard.IsOff:
                RankBehind(occurred.Identity.Generation);
                break;
            // A rank counts only in favour of a member that shows by its traits that it reads ranks.
            case SwimEventKind.MetadataChanged
                when snapshot.GetMetadata(occurred.Identity).Traits?.RankedAs > 0:
                (_hasTraitsToSay, DueAt) = (true, 0);
                break;
        }
    }

    public override void Tick()
    {
        End(meetsUntil: 0);

        if (_hasTraitsToSay)
        {
            _member.Metadata.SayTraits();
        }
    }

    private void RankBehind(ulong generation)
    {
        var traits = _member.Metadata.Traits;

        if (
            generation > _member.Clock.Generation + ClockToleranceMicroseconds
            && generation >= traits.RankedAs
        )
        {
            _member.Metadata.Traits = traits with { RankedAs = generation + 1 };
            (_hasTraitsToSay, DueAt) = (true, 0);
        }
    }

    private void End(long meetsUntil)
    {
        if (IsJoining)
        {
            (IsJoining, _meetsUntil, DueAt) = (false, meetsUntil, _hasTraitsToSay ? 0 : MemberClock.Never);
            _ended();
        }
    }
}
