namespace Swim.Host.Tests.Simulated;

/// <summary>What counts towards a limit is given back however it ends, and each limit follows its option.</summary>
public sealed class LimitTests : ChannelTest
{
    private const int MaxCalls = 2;
    private const int Large = 64 * Kilobyte;
    private const string Stalled = "stalled";

    [Theory]
    [InlineData("reply")]
    [InlineData("timeout")]
    [InlineData("timeout before it is read")]
    [InlineData("cancellation")]
    [InlineData("end of the subscription")]
    [InlineData("unknown name")]
    [InlineData("partition")]
    public void A_call_that_has_ended_counts_neither_at_its_caller_nor_at_its_receiver(string end)
    {
        var (from, to, subscription) = Pair(
            Defaults with
            {
                Messaging = new() { MaxCallsInFlight = MaxCalls },
            }
        );
        var first = to.Messages.Subscribe("first");
        first.IsReading = end is not ("timeout before it is read" or "end of the subscription");
        Cluster.Run(3);
        var name = end == "unknown name" ? "unknown" : "first";
        var seconds = end.StartsWith("timeout") ? 1 : 1000;
        var calls = Repeat(MaxCalls, () => from.Messages.Ask(to.Identity, name, Payload(1), seconds));
        Cluster.Run(0.1);

        switch (end)
        {
            case "reply":
                first.Read.ForEach(call => call.Reply("done"));
                break;
            case "cancellation":
                calls.ForEach(call => Cancel(from, call));
                break;
            case "end of the subscription":
                first.Dispose();
                break;
            case "partition":
                Cluster.Split(from);
                Cluster.Within(120, () =>
                    first.Aborted.Count == MaxCalls && calls.All(call => call.HasEnded)
                );
                Cluster.Network.Heal();
                Cluster.Within(120, () => from.Sees(to) && to.Sees(from));
                break;
        }

        Cluster.Within(10, () => calls.All(call => call.HasEnded));
        Cluster.Run(10);
        var later = Repeat(MaxCalls + 1, () => from.Messages.Ask(to.Identity, Topic, Payload(2)));
        Cluster.Run(1);
        var own = to.Messages.Ask(to.Identity, Topic, Payload(3));
        Cluster.Run(1);

        Assert.Equal([null, null, MessageError.Overloaded], later.Select(ErrorOf));
        Assert.Equal(MaxCalls, subscription.Read.Count(message => message.Kind == SwimMessageKind.Call));
        Assert.Equal(MessageError.Overloaded, ErrorOf(own));
    }

    [Theory]
    [InlineData("crash")]
    [InlineData("lost machine")]
    [InlineData("stop")]
    public void The_calls_of_a_caller_that_is_gone_no_longer_count(string end)
    {
        var (from, to, subscription) = Pair(
            Defaults with
            {
                Messaging = new() { MaxCallsInFlight = MaxCalls },
            }
        );
        Repeat(MaxCalls, () => from.Messages.Ask(to.Identity, Topic, Payload(1), seconds: 1000));
        Cluster.Within(1, () => subscription.Read.Count == MaxCalls);
        Action go = end switch
        {
            "crash" => from.Crash,
            "stop" => () => from.Process.Stop(),
            _ => () => Cluster.Split(from),
        };

        go();
        Cluster.Within(120, () => subscription.Aborted.Count >= MaxCalls);
        var later = Repeat(MaxCalls, () => to.Messages.Ask(to.Identity, Topic, Payload(2)));
        Cluster.Run(1);

        Assert.DoesNotContain(later, call => call.HasEnded);
    }

    [Theory]
    [InlineData("room")]
    [InlineData("timeout")]
    [InlineData("cancellation")]
    public void A_send_that_has_ended_no_longer_counts_as_waiting(string end)
    {
        var messaging = Small.Messaging with { MaxWaitingBytes = 256 * Kilobyte };
        var (from, to, subscription) = Pair(Small with { Messaging = messaging });
        to.Messages.Subscribe(Stalled).IsReading = false;
        Cluster.Run(3);
        subscription.IsReading = false;
        var waiting = FillUp(from, to, Topic);
        Assert.Equal(3, waiting.Count);

        subscription.IsReading = end == "room";

        if (end == "cancellation")
        {
            waiting.ForEach(send => Cancel(from, send));
        }

        Cluster.Within(15, () => waiting.All(send => send.HasEnded));
        Assert.Equal(3, FillUp(from, to, Stalled).Count);
    }

    [Fact]
    public void The_timeout_of_a_repeated_call_names_the_time_that_its_caller_has_asked_for()
    {
        var (from, to, _) = Pair();
        var record = ChannelRecords.Message(RecordKind.Call, 1, Topic, TraceHeaders.None, []);
        var first = new Transmission(RecordKind.Call, default, Topic, 1, record);
        var last = first.To(to.Identity, TimeSpan.FromSeconds(30));

        from.Messages.Call(messenger => messenger.Transmissions.Begin(last, TimeSpan.FromTicks(1)));

        Cluster.Within(1, () => last.HasEnded);
        Assert.Contains("within 30 s", last.Failure!.Message);
    }

    [Theory]
    [InlineData(0.2)]
    [InlineData(5)]
    public void A_publish_waits_for_a_subscriber_that_stands_still_as_long_as_MaxPublishWait_says(
        double seconds
    )
    {
        var messaging = Skipping.Messaging with { MaxPublishWait = TimeSpan.FromSeconds(seconds) };
        var (from, _, subscription) = Pair(Small with { Messaging = messaging });
        subscription.IsReading = false;

        var waited = PublishInTurn(from, 1, 20, Large);

        Assert.InRange(waited, seconds, seconds + 0.1);
    }

    [Fact]
    public void A_connection_to_a_process_that_has_ended_no_longer_counts()
    {
        var members = Cluster.Form(3, Defaults with { Messaging = new() { MaxConnections = 1 } });
        members[1].Messages.Subscribe(Topic);
        var subscription = members[2].Messages.Subscribe(Topic);
        Cluster.Run(3);
        members[0].Messages.Send(members[1].Identity, Topic, Payload(1));
        Cluster.Run(1);
        members[1].Process.Stop();
        Cluster.Run(30);

        members[0].Messages.Send(members[2].Identity, Topic, Payload(2));

        Cluster.Within(1, () => subscription.Story == "2");
    }

    private static List<Transmission> Repeat(int count, Func<Transmission> begin) =>
        [.. Enumerable.Range(0, count).Select(_ => begin())];

    /// <summary>Sends more than a reader that stands still has room for, and returns the sends that may wait.</summary>
    private List<Transmission> FillUp(VirtualMachine from, VirtualMachine to, string name)
    {
        var sends = new List<Transmission>();

        for (var number = 1; number <= 20; number++)
        {
            sends.Add(from.Messages.Send(to.Identity, name, Payload(number, Large)));
            Cluster.Run(0.01);
        }

        return sends.FindAll(send => !send.HasEnded);
    }
}
