using System.Buffers.Binary;

namespace Swim.Host.Tests.Simulated;

/// <summary>
/// Records all messages that members were asked to send, and checks what a subscription has read against them. A mark tells a subscription that messages
/// are missing, or that their sender is gone.
/// </summary>
internal sealed class MessageHistory
{
    private readonly List<Entry> _entries = [];

    /// <summary>The name whose messages may be lost with a forgotten channel, after a Vanished mark or before the first (R20.6).</summary>
    public string? ForgettableName { get; set; }

    /// <summary>How many messages and marks of each kind the checked subscriptions have read.</summary>
    public Dictionary<SwimMessageKind, int> Seen { get; } = [];

    public static int NumberOf(SwimMessage message) =>
        BinaryPrimitives.ReadInt32LittleEndian(message.Payload.Span);

    public static byte[] Payload(int number, int size)
    {
        var payload = new byte[size];
        BinaryPrimitives.WriteInt32LittleEndian(payload, number);
        return payload;
    }

    /// <summary>Sends a message with the next number, and returns that number. The receiver is null for a publish.</summary>
    public int Add(
        Func<NodeIdentity> sender,
        string name,
        NodeIdentity? receiver,
        long ticks,
        int size,
        Func<byte[], Transmission> send
    )
    {
        var number = _entries.Count;
        var transmission = send(Payload(number, size));
        _entries.Add(new(number, sender(), name, receiver, ticks, transmission));

        // A message that waits for the join goes out under the identity that its sender has then.
        if (transmission.Unrouted is not null)
        {
            transmission.Ended += () => _entries[number] = _entries[number] with { Sender = sender() };
        }

        return number;
    }

    /// <param name="receiver">The process of the subscription.</param>
    /// <param name="name">The name of the subscription.</param>
    /// <param name="read">What the subscription has read.</param>
    /// <param name="readyAt">The time from which the subscription is promised every message.</param>
    /// <param name="isComplete">Whether the subscription has had the time to read all messages.</param>
    public void Check(
        NodeIdentity receiver,
        string name,
        List<SwimMessage> read,
        long readyAt,
        bool isComplete
    )
    {
        var accepted = _entries
            .Where(entry => entry.Name == name && (entry.Receiver ?? receiver) == receiver)
            .Where(entry => entry.MayHaveGoneOut)
            .ToLookup(entry => entry.Sender);
        read.ForEach(message => Seen[message.Kind] = Seen.GetValueOrDefault(message.Kind) + 1);

        // A sender of which the receiver has never heard cannot leave a mark.
        foreach (var stream in read.GroupBy(message => message.Sender))
        {
            if (
                Fault([.. accepted[stream.Key]], [.. stream], readyAt, isComplete, name == ForgettableName) is
                { } fault
            )
            {
                var story = stream.Select(one =>
                    one.IsMark ? $"{one.Kind}({one.Missed})" : $"{NumberOf(one)}"
                );
                Assert.Fail(
                    $"'{name}' from {stream.Key} at {receiver}: {fault}\nRead: {string.Join(' ', story)}"
                );
            }
        }
    }

    /// <summary>Walks through what one sender accepted, beside what was read from it.</summary>
    private static string? Fault(
        List<Entry> accepted,
        List<SwimMessage> read,
        long readyAt,
        bool isComplete,
        bool isForgettable
    )
    {
        // The place of the next message, and what the marks since the last one allow to be missing before it.
        var next = 0;
        var counted = 0L;
        var isUnknown = false;
        var hasVanished = false;
        var hasBegun = false;

        foreach (var message in read)
        {
            if (message.Kind is SwimMessageKind.Gap or SwimMessageKind.Vanished)
            {
                counted += message.Missed ?? 0;
                isUnknown |= message is { Kind: SwimMessageKind.Gap, Missed: null };
                hasVanished |= message.Kind == SwimMessageKind.Vanished;
                continue;
            }

            var place = message.IsMark
                ? accepted.Count
                : accepted.FindIndex(entry => entry.Number == NumberOf(message));

            if (place < next)
            {
                return $"{NumberOf(message)} is out of order, a duplicate, or was never accepted";
            }

            if (Unreported(place) is { } fault)
            {
                return fault;
            }

            next = place + 1;
            (counted, isUnknown, hasVanished, hasBegun) = (0, false, false, true);
        }

        return isComplete && !hasVanished && next <= accepted.Count ? Unreported(accepted.Count) : null;

        string? Unreported(int place)
        {
            var missing = accepted[next..place];

            // R20.4: a subscription that still waits for one publisher gets messages of the others, but is promised none of them yet.
            var promised = missing.Count(entry =>
                entry.Ticks > readyAt || (hasBegun && entry.Ticks == readyAt)
            );
            var isMarked =
                isUnknown
                || (isForgettable && (hasVanished || !hasBegun))
                || (counted >= promised && counted <= missing.Count);
            return isMarked
                ? null
                : $"{missing.Count} messages from {missing.FirstOrDefault()?.Number} on are missing, and the gaps count {counted}";
        }
    }

    private sealed record Entry(
        int Number,
        NodeIdentity Sender,
        string Name,
        NodeIdentity? Receiver,
        long Ticks,
        Transmission Transmission
    )
    {
        /// <summary>A publish that still waited for one subscriber when its process ended, or that has skipped one, has reached the others.</summary>
        public bool MayHaveGoneOut =>
            Transmission
                is { HasEnded: true, Failure: null }
                    or { Kind: RecordKind.Published, Waiters: not null }
                    or { Shortfall: not null }
                    or { Excluded: not null };
    }
}
