namespace Swim.Host;

/// <summary>Warns of more custom broadcasts than gossip can carry.</summary>
internal sealed class GossipWarnings(HostedMember member) : Feature
{
    private const int LongQueue = 4096;

    private bool _hasWarnedOfQueue;

    public override bool IsPolled => true;

    public override void Tick()
    {
        var queued = member.Instance.CustomBroadcastBacklog;

        if (queued == 0)
        {
            _hasWarnedOfQueue = false;
        }
        else if (queued >= LongQueue && !_hasWarnedOfQueue)
        {
            _hasWarnedOfQueue = true;
            Log.BroadcastQueueIsLong(member.Logger, queued);
        }
    }
}
