namespace Swim.Host;

/// <summary>A member that started with a clock so far ahead that all refuse its identity (R18.4) takes another once the clock is set.</summary>
internal sealed class ClockFollower(HostedMember member) : Feature
{
    public override void Noticed(Finding finding) => DueAt = finding is Finding.ClockJumped ? 0 : DueAt;

    public override void Tick()
    {
        var self = member.Instance.Identity;

        if (self.Generation > PlausibleIdentityCodec.HighestAt(member.Clock) && !member.IsDefunct)
        {
            member.Move(NodeIdentity.Create(self.EndPoint, member.Clock), "it started with a wrong clock");

            // Others refuse each packet that names the former identity, and with it a whole sync.
            foreach (var state in member.Snapshot.States.Where(state => state.Owner == self))
            {
                member.Instance.SetState(state.Key, state.Content, member.Runtime);
            }
        }
    }
}
