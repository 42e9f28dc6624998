namespace Swim.Host;

/// <summary>A send, a publish or a call, from its request until it is accepted, replied to, or has failed.</summary>
internal sealed class Transmission(
    RecordKind kind,
    MessageTarget target,
    string name,
    ulong callId,
    byte[] record
)
{
    public RecordKind Kind => kind;
    public MessageTarget Target => target;
    public string Name => name;
    public ulong CallId => callId;

    /// <summary>The encoded message. A call releases these bytes once its record is in an outbox.</summary>
    public byte[] Record { get; set; } = record;

    /// <summary>The record with the trace baggage, which precedes the message and is released with it; empty if the message has no baggage.</summary>
    public byte[] Baggage { get; set; } = [];

    public int Size => Record.Length + Baggage.Length;

    /// <summary>The member that receives the message; null for a publish, and until the receiver is known.</summary>
    public NodeIdentity? Receiver { get; set; } = target.Identity;

    /// <summary>The limits that the transmission counts against. They are set when the transmission begins.</summary>
    public Allowance Allowance { get; set; } = null!;

    /// <summary>The timeout that the caller has asked for, which all attempts share.</summary>
    public TimeSpan? Timeout { get; set; }

    /// <summary>When the wait ends. Only <see cref="Transmissions"/> sets this property, because it sorts the pending transmissions by it.</summary>
    public long Deadline { get; set; }

    /// <summary>When the wait for gossip about the receiver ends; null while this member joins.</summary>
    public long? RouteBy { get; set; }

    /// <summary>Orders the pending transmissions that have the same deadline; 0 if this transmission never had to wait.</summary>
    public long Serial { get; set; }

    /// <summary>The node in the list of the transmissions that have no receiver yet.</summary>
    public LinkedListNode<Transmission>? Unrouted { get; set; }

    /// <summary>The nodes in the lanes where the message waits: one node for each receiver that has no room yet.</summary>
    public HashSet<LinkedListNode<Waiter>>? Waiters { get; set; }

    /// <summary>Whether any receiver has had room for the message.</summary>
    public bool IsAdmitted { get; set; }

    /// <summary>The error of a publish that has skipped a subscriber that it should have reached.</summary>
    public SwimMessageException? Shortfall { get; set; }

    /// <summary>For a publish, the lane of a sick subscriber that it has left out.</summary>
    public Lane? Excluded { get; set; }

    /// <summary>The bytes that this transmission counts toward MaxWaitingBytes.</summary>
    public int WaitingBytes { get; set; }

    /// <summary>For a call in an outbox, the channel and the number of its record.</summary>
    public (PeerChannel Channel, long Number)? Sent { get; set; }

    /// <summary>Whether the transmission is a call that was given to a connection, or delivered to this process itself.</summary>
    public bool MayHaveArrived =>
        Sent is var (channel, number) && (channel.IsLocal || number < channel.Outbox.Transmitted);

    public bool HasEnded { get; private set; }
    public Exception? Failure { get; private set; }
    public ReadOnlyMemory<byte> Reply { get; private set; }

    /// <summary>
    /// Is called when the transmission ends, in the middle of a step of the messenger. Most messages are accepted at once, and need no callback.
    /// </summary>
    public Action? Ended { get; set; }

    /// <summary>Returns a new attempt to transmit the same message, to the given member.</summary>
    public Transmission To(NodeIdentity member, TimeSpan timeout) =>
        new(kind, member, name, callId, Record) { Baggage = Baggage, Timeout = timeout };

    public void End(Exception? failure, ReadOnlyMemory<byte> reply)
    {
        HasEnded = true;
        Failure = failure;
        Reply = reply;
        Ended?.Invoke();
    }
}

/// <summary>Sends the reply to a call, from any thread.</summary>
internal delegate void ReplySender(IncomingCall call, byte[] record);

/// <summary>A received call that has no reply yet. The caller may be another member, or this member itself.</summary>
internal sealed class IncomingCall(PeerChannel channel, ulong id, Allowance allowance)
{
    public PeerChannel Channel => channel;
    public Allowance Allowance => allowance;
    public ulong Id => id;

    /// <summary>Whether the call has a reply, or its caller no longer waits.</summary>
    public bool HasEnded { get; set; }

    /// <summary>Is called when the caller no longer waits, and must not block. The reader that dequeues the call sets this callback.</summary>
    public Action? Aborted { get; set; }

    /// <summary>Sends the reply. The reader that dequeues the call sets this callback.</summary>
    public ReplySender? Sender { get; set; }

    public void Reply(CallOutcome outcome, ReadOnlySpan<byte> payload)
    {
        if (!HasEnded)
        {
            Sender?.Invoke(this, ChannelRecords.Reply(id, outcome, payload));
        }
    }
}
