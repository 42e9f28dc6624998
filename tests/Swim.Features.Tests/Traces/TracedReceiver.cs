namespace Swim.Features.Tests;

/// <summary>The end of a traced channel that subscribes. Its reader reads each message as soon as the message arrives.</summary>
internal sealed class TracedReceiver : TracedEnd
{
    private readonly Subscriber _subscriber;
    private readonly List<SwimMessage> _yielded = [];

    public TracedReceiver(VirtualMachine own, VirtualMachine other, StepTrace trace, ChannelWords words)
        : base("receiver", own, other, trace, words)
    {
        _subscriber = own.Messages.Call(logic =>
            logic.Subscriptions.Subscribe(Name, NameOwner.Application, () => { })
        );
        HadOffer = HasOffer;
        Add("Subscribe", HadOffer);
        EndStep();
    }

    protected override bool HasOffer => Peer?.Offer.Publications.Contains(Name) == true;

    private string Source =>
        Channel is null || !_subscriber.Inbox.Sources.TryGetValue(Channel, out var source) ? "none"
        : source.IsPublisher ? "publisher"
        : "sender";

    protected override object State() =>
        new
        {
            yielded = ReadAll().Select(ChannelWords.Yielded),
            link = Link,
            peerEpoch = PeerEpoch,
            received = Channel?.Received ?? 0,
            source = Source,
            isStarted = Channel?.Started.Contains(Name) == true,
            isReady = _subscriber.ReadyAt is not null,
            wholeAsOf = Words.Ping(Channel?.ConfirmedUntil ?? 0),
        };

    protected override void Show()
    {
        Trace.Show(State());
        _yielded.Clear();
        Remember();
    }

    protected override void Wrote(List<byte[]> records, int connection)
    {
        Add("Report", Words.AddPing((long)ChannelWords.Field(records[0], 1)));
        Trace.Show(new { reported = ChannelWords.Field(records[0], 0) });
    }

    // The statuses of the sender are about the other direction, in which nothing flows.
    protected override void Took(byte[] record, int connection)
    {
        if ((RecordKind)record[0] != RecordKind.Status)
        {
            Add(
                "Read",
                new { over = connection, hasGap = ReadAll().Exists(one => one.Kind == SwimMessageKind.Gap) }
            );
        }
    }

    private List<SwimMessage> ReadAll()
    {
        while (Logic.Subscriptions.Read(_subscriber) is { } message)
        {
            _yielded.Add(message);
        }

        return _yielded;
    }
}
