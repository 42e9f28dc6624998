namespace Swim.Host;

/// <summary>Warns of data that gossip cannot carry: too many custom broadcasts, and long items at a member without streams.</summary>
internal sealed class GossipWarnings(HostedMember member) : Feature
{
    private const int LongQueue = 4096;

    private bool _hasWarnedOfQueue;
    private bool _hasWarnedOfItem;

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

        if (!member.Options.Streams && !_hasWarnedOfItem && member.Instance.LastItemWithoutStream is { } item)
        {
            _hasWarnedOfItem = true;
            Log.ItemNeedsStream(member.Logger, item.Kind, PrintableText.Of(item.Key), item.Length);
        }
    }
}
