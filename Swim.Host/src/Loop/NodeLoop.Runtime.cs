namespace Swim.Host;

/// <content>What the instance needs of the loop.</content>
internal sealed partial class NodeLoop : ISwimRuntime<NodeIdentity>
{
    void ISwimRuntime<NodeIdentity>.SendTo(NodeIdentity destination, ReadOnlySpan<byte> data) =>
        Route(destination, data);

    bool ISwimRuntime<NodeIdentity>.TrySendOverStream(
        NodeIdentity destination,
        ReadOnlySpan<byte> data,
        bool isAnswer
    )
    {
        if (_streams is null)
        {
            return false;
        }

        // A failure is reported later, as one that is noticed at once.
        _streams.Send(
            destination,
            _guard.Wrap(destination, data, PacketChannel.Stream),
            isAnswer ? _asking : null,
            HeaderOf(data)?.Kind == MessageKind.Ping ? StreamPurpose.Probe : StreamPurpose.Exchange
        );
        return true;
    }

    void ISwimRuntime<NodeIdentity>.Schedule(SwimTimer<NodeIdentity> timer, TimeSpan after)
    {
        var ticks = (long)(after.TotalSeconds * _clock.TimestampFrequency);
        _timers.Add(timer, _clock.GetTimestamp() + ticks);
    }

    void ISwimRuntime<NodeIdentity>.Notify(in SwimEvent<NodeIdentity> occurred) => Tell(occurred);

    void ISwimRuntime<NodeIdentity>.Deliver(SharedItem<NodeIdentity> item)
    {
        if (item.Kind == SharedItemKind.Metadata)
        {
            TellOfMetadata(item.Owner);
        }

        Delivered?.Invoke(item);
    }

    /// <summary>R17.1: the records stay as they are, but what a member says of itself changed.</summary>
    private void TellOfMetadata(NodeIdentity owner)
    {
        var snapshot = _instance.Snapshot;

        if (!snapshot.TryGetMember(owner, out var record))
        {
            record = new MemberRecord<NodeIdentity>(owner, snapshot.Incarnation, MemberStatus.Alive, null);
        }

        Tell(
            new SwimEvent<NodeIdentity>(
                SwimEventKind.MetadataChanged,
                ChangeCause.Gossip,
                hasBefore: true,
                hasAfter: true,
                in record,
                in record
            )
        );
    }

    private void Tell(in SwimEvent<NodeIdentity> occurred)
    {
        Log.Occurred(_logger, occurred);
        _telemetry.Occurred(occurred);
        _hints.Occurred(occurred);
        _events.Publish(new WatchedEvent(occurred, _instance.Snapshot));
        Occurred?.Invoke(occurred);
    }
}
