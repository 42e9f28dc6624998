namespace Swim.Host.Tests.Simulated;

/// <summary>Members that exchange messages in the virtual cluster. A payload's first byte is its number.</summary>
public abstract class ChannelTest
{
    private protected const string Topic = "orders";
    private protected const int Kilobyte = 1024;

    private protected VirtualCluster Cluster { get; } = new();

    /// <summary>The smallest buffers, which four messages of 64 KiB fill.</summary>
    private protected static SwimNodeOptions Small { get; } =
        Defaults with
        {
            Messaging = new() { BufferBytes = 256 * Kilobyte, QueueBytes = 256 * Kilobyte },
        };

    /// <summary>The smallest buffers, and a topic that skips slow subscribers.</summary>
    private protected static SwimNodeOptions Skipping { get; } =
        Small with
        {
            Messaging = Small.Messaging with { SkipSlowSubscribers = [Topic] },
        };

    /// <summary>The smallest buffers, and a topic that waits for slow subscribers.</summary>
    private protected static SwimNodeOptions Paced { get; } =
        Small with
        {
            Messaging = Small.Messaging with { WaitForSlowSubscribers = [Topic] },
        };

    private protected static byte[] Payload(int number, int size = 1)
    {
        var payload = new byte[size];
        payload[0] = (byte)number;
        return payload;
    }

    private protected static MessageError? ErrorOf(Transmission transmission) =>
        (transmission.Failure as SwimMessageException)?.Error;

    /// <summary>Two members, of which the first publishes the topic, and the second is ready for it.</summary>
    private protected (VirtualMachine From, VirtualMachine To, VirtualSubscription Subscription) Pair(
        SwimNodeOptions? options = null
    )
    {
        var members = Cluster.Form(2, options);
        return (members[0], members[1], Connect(members[0], members[1]));
    }

    private protected VirtualSubscription Connect(VirtualMachine from, VirtualMachine to)
    {
        from.Messages.AddPublication(Topic);
        Cluster.Run(2);
        var subscription = to.Messages.Subscribe(Topic);
        Cluster.Within(5, () => subscription.IsReady);
        return subscription;
    }

    /// <summary>Publishes each number when the one before is accepted, and returns the seconds that this took.</summary>
    private protected double PublishInTurn(VirtualMachine from, int first, int last, int size = 1)
    {
        var began = Cluster.Seconds;

        for (var number = first; number <= last; number++)
        {
            var publish = from.Messages.Publish(Topic, Payload(number, size));

            for (var waited = 0; !publish.HasEnded; waited++)
            {
                Assert.True(waited < 20_000, "A publish does not end.");
                Cluster.Run(0.001);
            }

            Assert.Null(publish.Failure);
        }

        return Cluster.Seconds - began;
    }

    private protected void ReadSlowly(VirtualSubscription subscription, double seconds, int count)
    {
        subscription.IsReading = false;

        for (var read = 1; read <= count; read++)
        {
            Cluster.After(read * seconds, subscription.ReadOne);
        }
    }

    private protected static void Cancel(VirtualMachine from, Transmission transmission) =>
        from.Messages.Call(messenger =>
            messenger.Transmissions.Cancel(transmission, new OperationCanceledException())
        );

    private protected static string Numbers(int first, int last) =>
        string.Join(' ', Enumerable.Range(first, last - first + 1));
}
