namespace Swim.Host;

/// <summary>
/// Ends the stage <see cref="LifeStage.Seeking"/> of a member that finds no cluster, so that its messages no longer wait. The members that it finds in
/// this stage were there before it, whatever the clocks say: if their generations lie in its future, it tells all that it ranks behind them.
/// </summary>
internal sealed class Arrival : Feature
{
    private const long ClockToleranceMicroseconds = 1_000_000;

    // By then the first sync has brought the other members.
    private const int MeetingPeriods = 3;

    private readonly HostedMember _member;
    private long _meetsUntil;
    private bool _hasTraitsToSay;

    public Arrival(HostedMember member)
    {
        _member = member;
        var aloneAt =
            member.Seeds.AloneAt == MemberClock.Never
                ? member.Clock.After(SeedCensus.Patience)
                : member.Seeds.AloneAt;
        _meetsUntil = member.Seeds.HasSources ? Math.Max(aloneAt, AfterMeeting) : 0;
        DueAt = member.Life.Now.Stage == LifeStage.Seeking ? aloneAt : MemberClock.Never;
    }

    private long AfterMeeting => _member.Clock.After(MeetingPeriods * _member.Options.Config.ProbePeriod);

    public override void Noticed(Finding finding)
    {
        if (finding is Finding.OnlySeed)
        {
            _meetsUntil = 0;
            End();
        }
        else if (finding is Finding.NoSeedRuns)
        {
            End();
        }
    }

    public override void LifeChanged(Life before, Life after)
    {
        if (before.Stage == LifeStage.Seeking && after.Stage != LifeStage.Seeking)
        {
            _meetsUntil = after.Stage == LifeStage.Alone ? _meetsUntil : AfterMeeting;
            DueAt = _hasTraitsToSay ? 0 : MemberClock.Never;
        }
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        switch (occurred.Kind)
        {
            case SwimEventKind.MemberUp when !_member.Guard.IsOff:
                RankBehind(occurred.Identity.Generation);
                break;
            case SwimEventKind.MetadataChanged
                when snapshot.SummaryOf(occurred.Identity).Traits?.RankedAs is > 0 and var rank:
                // The same rank, within which generations decide: two newcomers would pass each other without end.
                RankBehind(rank - 1);
                break;
        }
    }

    public override void Tick()
    {
        End();

        if (_hasTraitsToSay)
        {
            _member.Metadata.SayTraits();
        }
    }

    private void RankBehind(ulong generation)
    {
        var traits = _member.Metadata.Traits;

        if (
            _member.Clock.Now < _meetsUntil
            && generation > _member.Clock.Generation + ClockToleranceMicroseconds
            && generation >= traits.RankedAs
        )
        {
            _member.Metadata.Traits = traits with { RankedAs = generation + 1 };
            (_hasTraitsToSay, DueAt) = (true, 0);
        }
    }

    private void End()
    {
        if (_member.Life.Now.Stage == LifeStage.Seeking)
        {
            _member.Life.Become(LifeStage.Alone);
        }
    }
}
