namespace Swim.Host;

/// <summary>Tells the messenger to which peers TCP stalls (R16.11).</summary>
/// <param name="post">Queues an action for the messenger. The actions run in order.</param>
internal sealed class PathFeed(Action<Action<Messenger>> post) : Feature
{
    public override void Noticed(Finding finding)
    {
        if (finding is Finding.CarrierChosen chosen)
        {
            post(messenger => messenger.Dialer.AvoidTcp(chosen.Member, chosen.AvoidsTcp));
        }
    }
}
