namespace Swim.Host;

/// <summary>Tells the messenger which paths lose long packets (R16.11).</summary>
/// <param name="post">Queues an action for the messenger. The actions run in order.</param>
internal sealed class PathFeed(HostedMember member, Action<Action<Messenger>> post) : Feature
{
    public override void Noticed(Finding finding)
    {
        if (finding is Finding.LongPacketsJudged judged)
        {
            var avoidsTcp = judged.AreLost && member.Paths.PassesDatagrams(judged.Member);
            post(messenger => messenger.Dialer.AvoidTcp(judged.Member, avoidsTcp));
        }
    }
}
