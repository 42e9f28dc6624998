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

    /// <summary>Its bytes. They are released once it is in an outbox.</summary>
    public byte[] Record { get; set; } = record;

    /// <summary>The record that precedes it, and is released with it; empty if it has no baggage.</summary>
    public byte[] Baggage { get; set; } = [];

    public int Size => Record.Length + Baggage.Length;

    /// <summary>The member that it goes to; null for a publish, and until that is known.</summary>
    public NodeIdentity? Receiver { get; set; } = target.Identity;

    /// <summary>The limits that it counts against. They are set when it begins.</summary>
    public Allowance Allowance { get; set; } = null!;

    public TimeSpan Timeout { get; set; }
    public long Deadline { get; set; }

    /// <summary>When the wait for gossip about its receiver ends; null while this member joins.</summary>
    public long? RouteBy { get; set; }

    /// <summary>Its place among all that have not ended; null if it never had to wait.</summary>
    public LinkedListNode<Transmission>? Pending { get; set; }

    /// <summary>Its place among those that have no receiver yet.</summary>
    public LinkedListNode<Transmission>? Unrouted { get; set; }

    /// <summary>Its places in lanes: one for each receiver that has no room for it yet.</summary>
    public HashSet<LinkedListNode<Waiter>>? Waiters { get; set; }

    /// <summary>What it adds to the bytes that wait.</summary>
    public int WaitingBytes { get; set; }

    /// <summary>For a call in an outbox, the channel and the number of its record.</summary>
    public (PeerChannel Channel, long Number)? Sent { get; set; }

    /// <summary>Whether it is a call that was given to a connection.</summary>
    public bool MayHaveArrived =>
        Sent is var (channel, number) && (channel.IsLocal || number < channel.Outbox.Transmitted);

    public bool HasEnded { get; private set; }
    public Exception? Failure { get; private set; }
    public ReadOnlyMemory<byte> Reply { get; private set; }

    /// <summary>Is called at its end, in the middle of a step of the messenger. Most messages are accepted at once, and need none.</summary>
    public Action? Ended { get; set; }

    /// <summary>The same message for one member, as a transmission that has not begun.</summary>
    public Transmission To(NodeIdentity member) =>
        new(kind, member, name, callId, Record) { Baggage = Baggage };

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

/// <summary>A call of another member, or of this one, that has no reply yet.</summary>
internal sealed class IncomingCall(PeerChannel channel, ulong id, Allowance allowance)
{
    public PeerChannel Channel => channel;
    public Allowance Allowance => allowance;
    public ulong Id => id;

    /// <summary>Whether it was replied to, or its caller no longer waits.</summary>
    public bool HasEnded { get; set; }

    /// <summary>Set by the reader that takes the call. It is called when the caller no longer waits, and must not block.</summary>
    public Action? Aborted { get; set; }

    /// <summary>Set by the reader that takes the call.</summary>
    public ReplySender? Sender { get; set; }

    public void Reply(CallOutcome outcome, ReadOnlySpan<byte> payload)
    {
        if (!HasEnded)
        {
            Sender?.Invoke(this, ChannelRecords.Reply(id, outcome, payload));
        }
    }
}
