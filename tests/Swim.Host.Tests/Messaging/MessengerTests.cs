using System.Text.Json.Serialization;

namespace Swim.Host.Tests;

internal sealed record Order(int Id, string Item);

[JsonSerializable(typeof(Order))]
[JsonSerializable(typeof(int))]
internal sealed partial class ShopJson : JsonSerializerContext;

/// <summary>Messages between nodes with real sockets.</summary>
public sealed class MessengerTests : NodeTests
{
    /// <summary>Options with long timeouts, because on a busy machine a healthy subscriber can stall for longer than a publisher waits by default.</summary>
    internal static MessagingOptions Patient { get; } =
        new()
        {
            MaxPublishWait = Deadline.Longest,
            SendTimeout = Deadline.Longest,
            CallTimeout = Deadline.Longest,
        };

    private static SwimNodeOptions Options => TestCluster.Options with { Messaging = Patient };

    /// <summary>Waits for the gossip of a subscription, which a busy machine can delay for longer than a sender waits for it.</summary>
    internal static Task KnowsAsync(ISwimMessenger messenger, string name, int receivers = 1) =>
        Deadline.UntilAsync(
            () => messenger.GetReceivers(name).Count == receivers,
            () => $"the receivers of {name} are known"
        );

    [Fact]
    public async Task A_call_and_a_send_give_up_after_the_timeouts_of_the_options()
    {
        var messaging = new MessagingOptions
        {
            CallTimeout = TimeSpan.FromMilliseconds(20),
            SendTimeout = TimeSpan.FromMilliseconds(30),
        };
        var node = Cluster.Start(Options with { Messaging = messaging });
        using var unread = node.Messenger.Subscribe("unread");
        await node.WaitWhileJoiningAsync(Deadline.Token);
        await KnowsAsync(node.Messenger, "unread");

        var call = await Assert.ThrowsAsync<SwimMessageException>(() =>
            node.Messenger.CallAsync(node.Identity, "unread", new byte[1], null, Deadline.Token)
        );
        var send = await Assert.ThrowsAsync<SwimMessageException>(SendUntilFullAsync);

        Assert.Contains("within 0.02 s", call.Message);
        Assert.Contains("within 0.03 s", send.Message);

        async Task SendUntilFullAsync()
        {
            for (var count = 0; count < 20; count++)
            {
                await node.Messenger.SendAsync(node.Identity, "unread", new byte[1 << 20], Deadline.Token);
            }
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "Slow")]
    public async Task Messages_of_all_sizes_arrive_whole_and_in_order_and_then_the_farewell(bool hasKeys)
    {
        var nodes = await Cluster.FormAsync(3, Options with { Keys = hasKeys ? [SwimKey.Create()] : [] });
        var subscriptions = nodes[1..].Select(node => node.Messenger.Subscribe("topic")).ToList();
        nodes[0].Messenger.AddPublication("topic");
        await KnowsAsync(nodes[0].Messenger, "topic", 2);
        var random = new Random(1);
        int[] sizes =
        [
            0,
            MessagingOptions.MaxPayloadBytes,
            .. Enumerable.Range(0, 2000).Select(_ => random.Next(1 << random.Next(16))),
        ];
        var payloads = sizes.Select(size => new byte[size]).ToList();
        payloads.ForEach(random.NextBytes);
        var reading = subscriptions
            .Select(one => one.Take(payloads.Count + 1).ToListAsync(Deadline.Token).AsTask())
            .ToList();

        foreach (var payload in payloads)
        {
            await nodes[0].Messenger.PublishAsync("topic", payload, Deadline.Token);
        }

        await nodes[0].DisposeAsync();

        foreach (var read in await Task.WhenAll(reading))
        {
            Assert.All(payloads.Zip(read), pair =>
                Assert.True(pair.Second.Payload.Span.SequenceEqual(pair.First))
            );
            Assert.Equal((SwimMessageKind.Farewell, nodes[0].Identity), (read[^1].Kind, read[^1].Sender));
        }
    }

    /// <summary>Messages also arrive if TCP carries nothing. On a busy machine the first ones may take that way, so this test sends until one does not.</summary>
    [Fact]
    public async Task Messages_travel_over_TCP_and_not_as_datagrams()
    {
        var nodes = await Cluster.FormAsync(2, Options);
        using var subscription = nodes[1].Messenger.Subscribe("topic");
        await KnowsAsync(nodes[0].Messenger, "topic");
        var deadline = Deadline.TokenFor(Deadline.Generous);
        await using var messages = subscription.GetAsyncEnumerator(deadline);
        var payload = new byte[100_000];
        long before;

        do
        {
            before = nodes[1].Statistics.BytesReceived;
            await nodes[0].Messenger.PublishAsync("topic", payload, deadline);
            Assert.True(await messages.MoveNextAsync());
            Assert.Equal(payload.Length, messages.Current.Payload.Length);
        } while (nodes[1].Statistics.BytesReceived - before >= payload.Length);
    }

    [Fact]
    public async Task Messages_survive_connections_that_are_cut_again_and_again()
    {
        var nodes = await Cluster.FormAsync(2, Options);
        using var subscription = nodes[1].Messenger.Subscribe("numbers");
        await KnowsAsync(nodes[0].Messenger, "numbers");
        var numbers = Enumerable.Range(0, 5000).Select(number => $"{number}").ToList();
        var sending = Task.Run(SendAsync, Deadline.Token);
        List<string> read = [];

        await foreach (var message in subscription.Take(numbers.Count).WithCancellation(Deadline.Token))
        {
            read.Add(message.Text.TrimEnd());

            if (read.Count % 500 == 0)
            {
                nodes[1].IsCutOff = true;
                nodes[1].IsCutOff = false;
            }
        }

        await sending.Within("all are sent");
        Assert.Equal(numbers, read);

        async Task SendAsync()
        {
            foreach (var number in numbers)
            {
                await nodes[0]
                    .Messenger.SendAsync(nodes[1].Identity, "numbers", number.PadRight(4000), Deadline.Token);
            }
        }
    }

    [Fact]
    public async Task Cancelling_a_call_ends_it_and_cancels_the_token_at_its_receiver()
    {
        var nodes = await Cluster.FormAsync(2, Options);
        using var subscription = nodes[1].Messenger.Subscribe("slow");
        await KnowsAsync(nodes[0].Messenger, "slow");
        using var impatience = new CancellationTokenSource();
        var call = nodes[0].Messenger.CallAsync(nodes[1].Identity, "slow", "?", null, impatience.Token);
        var received = await subscription.FirstAsync(Deadline.Token);
        Assert.False(received.CallAborted.IsCancellationRequested);

        await impatience.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call.Within("the call ends"));
        await Deadline.UntilAsync(
            () => received.CallAborted.IsCancellationRequested,
            () => "the receiver is told"
        );
    }

    [Fact]
    public async Task A_call_without_a_reply_times_out_and_names_its_receiver()
    {
        var node = Cluster.Start(Options with { Name = "web-1" });
        using var subscription = node.Messenger.Subscribe("slow");
        await subscription.WaitUntilReadyAsync(Deadline.Token);

        var failure = await Assert.ThrowsAsync<SwimMessageException>(() =>
            node.Messenger.CallAsync(
                MessageTarget.Named("web-1"),
                "slow",
                "?",
                TimeSpan.FromMilliseconds(50),
                Deadline.Token
            )
        );
        Assert.Equal(MessageError.Timeout, failure.Error);
        Assert.Contains("web-1", failure.Message);
    }

    [Fact]
    public async Task A_resolver_that_chooses_no_member_in_time_is_cancelled()
    {
        var node = Cluster.Start(Options);
        var given = CancellationToken.None;
        var target = MessageTarget.ResolvedBy(token =>
        {
            given = token;
            return new(new TaskCompletionSource<NodeIdentity>().Task);
        });

        var failure = await Assert.ThrowsAsync<SwimMessageException>(() =>
            node.Messenger.CallAsync(target, "name", "?", TimeSpan.FromMilliseconds(20), Deadline.Token)
        );
        Assert.Equal((MessageError.Timeout, true), (failure.Error, given.IsCancellationRequested));
    }

    [Fact]
    public async Task A_resolver_is_asked_again_if_its_member_is_gone()
    {
        var nodes = await Cluster.FormAsync(2, Options);
        using var gone = nodes[1].Messenger.Subscribe("work");
        using var own = nodes[0].Messenger.Subscribe("work");
        await nodes[0].Messenger.SendAsync(nodes[0].Identity, "work", "joined", Deadline.Token);
        await KnowsAsync(nodes[0].Messenger, "work", 2);
        await nodes[1].DisposeAsync();
        await KnowsAsync(nodes[0].Messenger, "work", 1);

        var choices = new Queue<SwimNode>([nodes[1], nodes[1], nodes[0]]);
        var target = MessageTarget.ResolvedBy(_ => new(choices.Dequeue().Identity));
        await nodes[0].Messenger.SendAsync(target, "work", "moved", Deadline.Token);

        Assert.Equal("moved", (await own.ElementAtAsync(1, Deadline.Token)).Text);
    }

    [Fact]
    public async Task The_first_question_for_receivers_has_those_that_the_member_knows()
    {
        var nodes = await Cluster.FormAsync(2, Options);
        using var subscription = nodes[0].Messenger.Subscribe("topic");
        await Deadline.UntilAsync(
            () => nodes[1].GetMetadata(nodes[0].Identity).Capabilities.Count > 0,
            () => "the offer arrives"
        );

        Assert.Equal([nodes[0].Identity], nodes[1].Messenger.GetReceivers("topic"));
    }

    [Fact]
    public async Task A_publish_reaches_every_listed_receiver_while_the_messenger_lags_behind_its_member()
    {
        var nodes = await Cluster.FormAsync(2, Options);
        await nodes[1].WaitWhileJoiningAsync(Deadline.Token);

        var (listed, publishing, subscription) = PublishWhileLagging(nodes[1], nodes[0]);
        using var _ = subscription;
        await publishing.Within("the first publish is accepted");
        await KnowsAsync(nodes[1].Messenger, "topic");
        await nodes[1].Messenger.PublishAsync("topic", "second", Deadline.Token);

        var heard = await subscription.FirstAsync(message => !message.IsMark, Deadline.Token);
        Assert.Equal(listed.Contains(nodes[0].Identity) ? "first" : "second", heard.Text);
    }

    [Fact]
    public async Task A_subscription_with_the_packets_of_foca_says_that_it_cannot_get_ready()
    {
        var foca = Foca.FocaProtocol.ForNodes(Foca.FocaFormat.Postcard);
        using var subscription = Cluster
            .Start(Options with { WireProtocol = foca })
            .Messenger.Subscribe("topic");
        var failure = await Assert.ThrowsAsync<SwimMessageException>(() =>
            subscription.WaitUntilReadyAsync(Deadline.Token)
        );
        Assert.Equal(MessageError.NotSupported, failure.Error);
    }

    [Fact]
    public async Task An_exception_on_the_pool_ends_the_messenger_and_not_the_process()
    {
        var messenger = (NodeMessenger)Cluster.Start(Options).Messenger;
        using var subscription = messenger.Subscribe("topic");
        messenger.Driver.Post(_ => throw new InvalidOperationException("A listener failed."));

        Assert.Empty(await subscription.ToListAsync(Deadline.Token));
        await Cluster.Log.UntilAsync(98, 1, "the failure is logged");
    }

    [Fact]
    public async Task The_end_of_a_node_ends_its_subscriptions_after_what_they_have_received()
    {
        var node = Cluster.Start(Options);
        using var subscription = node.Messenger.Subscribe("topic");
        await node.Messenger.PublishAsync(
            "topic",
            new Order(1, "tea"),
            ShopJson.Default.Order,
            Deadline.Token
        );
        await node.DisposeAsync();

        var read = await subscription.ToListAsync(Deadline.Token);
        Assert.Equal(new Order(1, "tea"), Assert.Single(read).ReadJson(ShopJson.Default.Order));
        Assert.Equal(TimeSpan.MaxValue, subscription.UnconfirmedTime);
        Assert.Throws<ObjectDisposedException>(() => node.Messenger.Subscribe("topic"));
        await Assert.ThrowsAsync<ObjectDisposedException>(() =>
            node.Messenger.PublishAsync("topic", "late", Deadline.Token).AsTask()
        );
    }

    [Fact]
    public async Task A_subscription_has_one_reader_and_disposing_it_ends_that()
    {
        var subscription = Cluster.Start(Options).Messenger.Subscribe("topic");
        var reading = subscription.ToListAsync(Deadline.Token).AsTask();
        await Assert.ThrowsAsync<InvalidOperationException>(() =>
            subscription.FirstAsync(Deadline.Token).AsTask()
        );

        subscription.Dispose();
        Assert.Empty(await reading.Within("the reader ends"));
    }

    [Theory]
    [InlineData("", 0, "from 1 to 80 characters")]
    [InlineData("swim:mine", 0, "must not begin with swim:")]
    [InlineData("half", 0, "half of a surrogate pair")]
    [InlineData("topic", MessagingOptions.MaxPayloadBytes + 1, "at most 4194304 bytes")]
    public async Task A_wrong_argument_is_refused_with_its_bound(string name, int size, string bound)
    {
        var messenger = Cluster.Start(Options).Messenger;
        name = name == "half" ? "a\uD800" : name;
        var failure = await Assert.ThrowsAsync<ArgumentException>(() =>
            messenger.PublishAsync(name, new byte[size], Deadline.Token).AsTask()
        );
        Assert.Contains(bound, failure.Message);
        await Assert.ThrowsAsync<ArgumentException>(() =>
            messenger.SendAsync(default, "topic", "text", Deadline.Token).AsTask()
        );
    }

    [Fact]
    public async Task A_member_that_uses_no_messages_says_nothing_of_them()
    {
        var nodes = await Cluster.FormAsync(2, Options);
        using var subscription = nodes[0].Messenger.Subscribe("topic");
        await Deadline.UntilAsync(
            () => nodes[1].GetMetadata(nodes[0].Identity).Capabilities.Contains("swim:channels"),
            () => "the offer arrives"
        );

        Assert.Same(MemberOffer.None, nodes[0].GetMetadata(nodes[1].Identity).Offer);
    }

    /// <summary>
    /// The sender's messenger takes nothing from its member while this thread holds the driver's lock. Meanwhile the member posts that it has
    /// joined, and then learns of a subscription. The waits block, because the lock belongs to a thread.
    /// </summary>
    private static (IReadOnlyList<NodeIdentity>, Task, ISwimSubscription) PublishWhileLagging(
        SwimNode sender,
        SwimNode receiver
    )
    {
        using var scope = ((NodeMessenger)sender.Messenger).Driver.Enter();
        sender.Messenger.GetReceivers("topic");

        // The member's loop handles requests in order, so it has activated the messenger when this request is done.
        Assert.True(sender.UpdateTagsAsync(new Dictionary<string, string>()).Wait(Deadline.Generous));

        // A thread must not hold the locks of two messengers.
        ISwimSubscription subscription = null!;
        var subscriber = new Thread(() => subscription = receiver.Messenger.Subscribe("topic"));
        subscriber.Start();
        Assert.True(subscriber.Join(Deadline.Generous));
        Assert.True(
            SpinWait.SpinUntil(
                () => sender.GetMetadata(receiver.Identity).Capabilities.Count > 0,
                Deadline.Generous
            )
        );

        var listed = sender.Messenger.GetReceivers("topic");
        var publishing = sender.Messenger.PublishAsync("topic", "first", Deadline.Token).AsTask();
        return (listed, publishing, subscription);
    }
}
