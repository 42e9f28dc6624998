namespace Swim.Features.Tests;

/// <summary>The end of a traced channel that publishes or sends.</summary>
internal sealed class TracedSender : TracedEnd
{
    /// <summary>The model counts the buffer in units of this many bytes, which is about the cost of a record that is no message.</summary>
    public const int Unit = 100;

    public const int MessageBytes = 100_000;

    private readonly VirtualMachine _own;
    private readonly NodeIdentity _receiver;
    private List<int> _waiting = [];
    private bool _isStopping;
    private bool _hasSaidFarewell;

    public TracedSender(VirtualMachine own, VirtualMachine other, StepTrace trace, ChannelWords words)
        : base("sender", own, other, trace, words)
    {
        (_own, _receiver) = (own, other.Identity);
        Remember();
    }

    protected override bool HasOffer => Peer?.Offer.Subscriptions.ContainsKey(Name) == true;

    private Lane? Lane => Channel?.Lanes.GetValueOrDefault(Name);

    private IEnumerable<Waiter> Waiters => Lane?.Waiters ?? [];

    private bool SaysFarewell => !_hasSaidFarewell && Channel is { HasSaidFarewell: true };

    public void Publish()
    {
        Look();
        var publish = _own.Messages.Publish(Name, NextPayload());
        Words.AddMessage(publish);
        Add("Publish", !publish.HasEnded);
        EndStep();
    }

    /// <summary>Sends only a message that need not wait, because the model has no step for one that does.</summary>
    public void SendIfRoom()
    {
        Look();

        if (
            HasOffer
            && (
                Channel is { Presence: Presence.Present, IsOutboxFull: false }
                || (Channel is null && Peer!.Standing == Standing.Active)
            )
        )
        {
            Words.AddMessage(_own.Messages.Send(_receiver, Name, NextPayload()));
            Add("Send");
            EndStep();
        }
    }

    protected override object State()
    {
        var outbox = Channel?.Outbox ?? new Outbox();
        return new
        {
            link = Link,
            peerEpoch = PeerEpoch,
            first = outbox.First,
            next = Private.Read<long>(outbox, "_next"),
            transmitted = outbox.Transmitted,
            box = Enumerable
                .Range((int)outbox.First, (int)(outbox.End - outbox.First))
                .Select(number => Words.Record(outbox[number], isInOutbox: true)),
            isFull = Channel is { IsOutboxFull: true },
            waiters = Waiters.Select(waiter => new { id = NumberOf(waiter), behind = waiter.MissedBehind }),
            missed = Lane?.Missed ?? 0,
            isFed = Channel?.Feeds.ContainsKey(Name) == true,
        };
    }

    protected override void Wrote(List<byte[]> records, int connection)
    {
        var numbered = records.FindAll(record => (RecordKind)record[0] != RecordKind.Status);

        if (numbered.Count > 0)
        {
            Add("Write", new { over = connection, count = numbered.Count });
            Trace.Show(new { written = numbered.Select(record => Words.Record(record, isInOutbox: false)) });
            EndStep();
        }
    }

    // A status that makes room for the last waiter is followed at once by the farewell, which leaves its ping unanswered.
    protected override void Took(byte[] record, int connection) =>
        Add(
            "Status",
            new
            {
                count = ChannelWords.Field(record, 0),
                ping = SaysFarewell ? 0 : Words.Ping((long)ChannelWords.Field(record, 1)),
            }
        );

    protected override void AddExpiries(bool isReceiverLost)
    {
        foreach (var number in isReceiverLost ? [] : _waiting.Except(Waiters.Select(NumberOf)))
        {
            Add("Expire", number);
        }

        _waiting = [.. Waiters.Select(NumberOf)];
    }

    protected override void AddGiveUp() => Add("GiveUp");

    protected override void AddSequels()
    {
        if (!_isStopping && Shared.IsStopping)
        {
            _isStopping = true;
            Add("Stop");
        }

        if (SaysFarewell)
        {
            Add("Farewell");
        }

        _hasSaidFarewell = Channel is { HasSaidFarewell: true };
        _waiting = [.. Waiters.Select(NumberOf)];
    }

    private static int NumberOf(Waiter waiter) => ChannelWords.NumberOf(waiter.Transmission.Record);

    private byte[] NextPayload()
    {
        var payload = new byte[MessageBytes];
        BitConverter.TryWriteBytes(payload, (ushort)Words.NextMessage);
        return payload;
    }
}
