namespace Swim.Host.Tests.Simulated;

/// <summary>R20.2: what a channel does with keys, and with bytes that no member would send.</summary>
public sealed class ChannelSecurityTests : ChannelTest
{
    private static readonly byte[] Secret = [.. "\u0001 a secret payload"u8];

    private SwimNodeOptions WithKey => field ??= Defaults with { Keys = [Cluster.DrawKey()] };

    [Theory]
    [InlineData(null, true)]
    [InlineData(SwimEncryption.Required, false)]
    [InlineData(SwimEncryption.Accepted, false)]
    public void R20_2_A_payload_is_readable_on_the_wire_only_without_keys(
        SwimEncryption? encryption,
        bool isReadable
    )
    {
        var (from, _, subscription) = Pair(
            encryption is { } mode ? WithKey with { Encryption = mode } : Defaults
        );
        List<byte> wire = [];
        from.Messages.Tap = wire.AddRange;
        from.Messages.Publish(Topic, Secret);
        Cluster.Run(0.1);

        Assert.Equal(Secret, Assert.Single(subscription.Read).Payload.ToArray());
        Assert.Equal(isReadable, wire.ToArray().AsSpan().IndexOf(Secret) >= 0);
    }

    [Fact]
    public void R20_2_A_recorded_connection_cannot_be_played_again()
    {
        var members = Cluster.Form(2, WithKey);
        List<byte[]> frames = [];
        members[0].Messages.Tap = frames.Add;
        var subscription = Connect(members[0], members[1]);
        members[0].Messages.Publish(Topic, Secret);
        Cluster.Run(2);

        var intruder = new RawChannel(members[1], frames[0][StreamConnection.PrefixSize..]);
        Assert.False(intruder.IsClosed);
        intruder.Send(frames[1]);

        Assert.True(intruder.IsClosed);
        PublishInTurn(members[0], 2, 2);
        Cluster.Run(0.1);
        Assert.Equal(("1 2", 1), (subscription.Story, members[0].Messages.Dials));
    }

    [Fact]
    public void R20_2_A_damaged_frame_closes_the_connection_and_is_sent_again()
    {
        var (from, _, subscription) = Pair(WithKey);
        from.Messages.Tap = frame =>
        {
            frame[^20] ^= 1;
            from.Messages.Tap = null;
        };
        from.Messages.Publish(Topic, Secret);
        Cluster.Run(0.5);

        Assert.Equal(Secret, Assert.Single(subscription.Read).Payload.ToArray());
        Assert.Equal(2, from.Messages.Dials);
    }

    [Theory]
    [InlineData("nothing", false)]
    [InlineData("plain", true)]
    [InlineData("another key", true)]
    [InlineData("another cluster", true)]
    [InlineData("an earlier process", true)]
    public void R20_2_A_greeting_is_refused_if_it_names(string fault, bool isRefused)
    {
        var (from, to, _) = Pair(WithKey);
        var greeting = ChannelGreeting.Create(
            Envelope.TagOf("swim"),
            WithKey.Keys[0],
            from.Identity,
            to.Identity
        );
        greeting = fault switch
        {
            "plain" => greeting with { Key = null },
            "another key" => greeting with { Key = 1 },
            "another cluster" => greeting with { Tag = Envelope.TagOf("other") },
            "an earlier process" => greeting with { To = new(to.EndPoint, 1) },
            _ => greeting,
        };

        Assert.Equal(isRefused, new RawChannel(to, greeting.ToBytes()).IsClosed);
    }

    [Fact]
    public void R20_2_A_rotation_moves_connections_to_the_new_key_and_loses_nothing()
    {
        var (from, to, subscription) = Pair(WithKey);
        var key = from.Rotate();
        var count = 0;

        for (; !from.HasOnly(key) || !to.HasOnly(key); Cluster.Run(0.5))
        {
            Assert.True(++count < 250, "The rotation does not end.");
            PublishInTurn(from, count, count);
        }

        Cluster.Run(1);
        Assert.Equal(Numbers(1, count), subscription.Story);
        Assert.Equal(key, from.Messages.Sockets.Single().Connection!.Key);
    }

    [Fact]
    public void R20_2_A_jump_of_the_clock_renews_the_keys_of_a_connection()
    {
        var (from, _, subscription) = Pair(WithKey);
        Cluster.Run(2);
        from.ClockError = TimeSpan.FromMinutes(1);
        PublishInTurn(from, 1, 1);
        Cluster.Run(0.5);

        Assert.Equal(("1", 2), (subscription.Story, from.Messages.Dials));
    }

    [Fact]
    public void R20_2_Handshakes_that_never_end_are_bounded_and_keep_no_member_out()
    {
        var members = Cluster.Form(2, WithKey);
        var subscription = members[1].Messages.Subscribe(Topic);
        Cluster.Run(3);
        var greeting = ChannelGreeting.Create(
            Envelope.TagOf("swim"),
            WithKey.Keys[0],
            members[0].Identity,
            members[1].Identity
        );
        var intruders = Enumerable
            .Range(0, 200)
            .Select(_ => new RawChannel(members[1], greeting.ToBytes()))
            .ToList();
        Assert.Equal(128, intruders.Count(intruder => !intruder.IsClosed));

        members[0].Messages.Send(members[1].Identity, Topic, Payload(1));
        Cluster.Within(1, () => subscription.Story == "1");
        Cluster.Within(7, () => intruders.All(intruder => intruder.IsClosed));
    }

    [Fact]
    public void R20_2_A_long_frame_is_refused_by_its_length_alone_and_sooner_in_the_handshake()
    {
        var member = Cluster.Start();
        member.Messages.Subscribe(Topic);
        Cluster.Run(1);
        var early = new RawChannel(member, RawChannel.GreetingFor(member, 1));
        var open = RawChannel.Open(member, 2);
        var tooLong = RawChannel.Open(member, 3);
        early.Send([0, 0, 1, 0]);
        open.Send([0, 0x44, 0, 0]);
        tooLong.Send([0, 0x44, 0, 1]);

        Assert.Equal((true, false, true), (early.IsClosed, open.IsClosed, tooLong.IsClosed));
    }

    [Fact]
    public void R20_2_A_stranger_is_answered_on_its_own_connection_and_never_dialled()
    {
        var member = Cluster.Start();
        var subscription = member.Messages.Subscribe(Topic);
        Cluster.Run(1);
        var stranger = RawChannel.Open(member);
        stranger.SendRecords(
            ChannelRecords.Message(RecordKind.Call, 1, Topic, TraceHeaders.None, Payload(1))
        );
        Cluster.Run(0.1);
        member.Messages.Call(messenger =>
            messenger.Closures.Disconnected(stranger.Connection, SocketEnd.Closed)
        );
        subscription.Read[0].Reply("for a victim");
        Cluster.Run(60);

        Assert.Equal((0, 0), (member.Messages.Dials, member.Messages.Logic.Channels.BufferedBytes));
    }

    [Fact]
    public void A_sender_that_ignores_the_request_to_wait_fills_no_more_than_a_bound_and_leaves_one_gap()
    {
        var member = Cluster.Start(Small);
        var subscription = member.Messages.Subscribe(Topic);
        subscription.IsReading = false;
        Cluster.Run(1);
        var stranger = RawChannel.Open(member);
        var record = ChannelRecords.Message(
            RecordKind.Sent,
            0,
            Topic,
            TraceHeaders.None,
            Payload(1, 4 << 20)
        );
        Enumerable.Range(0, 20).ToList().ForEach(_ => stranger.SendRecords(record));
        subscription.IsReading = true;
        Cluster.Run(0.1);

        Assert.EndsWith("1 Gap(10)", subscription.Story);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void Any_bytes_on_a_channel_close_it_or_are_taken_and_disturb_no_other() =>
        RandomRuns.Play(1, 3, Fuzz);

    [Fact, Trait("Tier", "Long")]
    public void Any_of_many_bytes_on_a_channel_close_it_or_are_taken() => RandomRuns.Play(4, 20, Fuzz);

    /// <summary>A stranger sends records of all kinds, of which some bytes are changed, cut off or added.</summary>
    private static void Fuzz(int randomSeed)
    {
        var cluster = new VirtualCluster(randomSeed);
        var random = cluster.Random;
        var members = cluster.Form(2);
        var target = members[1];
        var subscription = target.Messages.Subscribe(Topic);
        subscription.Handler = message => message.Reply("reply");
        cluster.Run(3);
        var closed = 0;

        for (var round = 1; round <= 1000; round++)
        {
            _ = new RawChannel(target, Damaged(RawChannel.GreetingFor(target, 1)));
            _ = MemberOffer.Parse(Encoding.UTF8.GetString(Damaged([.. "v1 can=a%20b pub=c sub=d=12"u8])));

            // Some strangers return, with an epoch that is lower, the same or higher.
            var stranger = RawChannel.Open(target, (ulong)(round + random.Next(3)), (ulong)random.Next(1, 4));

            for (var frames = 0; frames < 4; frames++)
            {
                var records = Enumerable
                    .Range(0, random.Next(1, 3))
                    .SelectMany(_ => cluster.Draw(ChannelVectors.Records).Bytes)
                    .ToArray();
                stranger.Send(
                    random.Next(10) == 0
                        ? Damaged(RawChannel.FrameOf(records))
                        : RawChannel.FrameOf(Damaged(records))
                );
                cluster.Run(random.Next(20) == 0 ? 1 : 0);
            }

            closed += stranger.IsClosed ? 1 : 0;
        }

        Assert.InRange(closed, 500, 990);
        Assert.Contains(subscription.Read, message => message.Kind == SwimMessageKind.Call);
        members[0].Messages.Send(target.Identity, Topic, Payload(1));
        cluster.Within(1, () => subscription.Read.Any(message => message.Sender == members[0].Identity));

        byte[] Damaged(byte[] bytes) =>
            Damage.Of(bytes, random, random.Next(3)) is [_, ..] changed ? changed : bytes;
    }
}

/// <summary>A connection to a member on which a test writes the bytes itself.</summary>
internal sealed class RawChannel : IChannelSocket
{
    private readonly VirtualMessenger _target;

    public RawChannel(VirtualMachine target, byte[] greeting)
    {
        _target = target.Messages;
        Connection = _target.Call(messenger => messenger.Handshakes.Accept(this, greeting));
    }

    public ChannelConnection Connection { get; }
    public bool IsClosed { get; private set; }

    public static byte[] GreetingFor(VirtualMachine target, ulong generation) =>
        ChannelGreeting
            .Create(
                Envelope.TagOf("swim"),
                null,
                new(IPEndPoint.Parse("10.0.0.99:1"), generation),
                target.Identity
            )
            .ToBytes();

    /// <summary>A plain connection of a process that is no member, after its handshake.</summary>
    public static RawChannel Open(VirtualMachine target, ulong generation = 1, ulong epoch = 1)
    {
        var channel = new RawChannel(target, GreetingFor(target, generation));
        channel.SendRecords(ChannelRecords.Resume(epoch, 0, 0));
        return channel;
    }

    public static byte[] FrameOf(byte[] records)
    {
        using var frames = new ChannelFrames();
        return frames.FrameOf(records);
    }

    public void SendRecords(byte[] records) => Send(FrameOf(records));

    public void Send(byte[] bytes)
    {
        for (var at = 0; at < bytes.Length && !IsClosed; )
        {
            var room = Connection.Frames.ReceiveBuffer;
            var count = Math.Min(room.Length, bytes.Length - at);
            bytes.AsMemory(at, count).CopyTo(room);
            at += count;
            _target.Call(messenger => messenger.Reader.Received(Connection, count));
        }
    }

    public void Flush() =>
        _target.Post(messenger =>
        {
            while (!messenger.Writer.DequeueOutput(Connection).Seal().IsEmpty) { }
        });

    public void Close() => IsClosed = true;
}
