namespace Swim.Foca.Tests;

/// <summary>R19: a member does with a packet what foca did with it.</summary>
public sealed class ReactionTests
{
    public static TheoryData<string> Files => ["packets.jsonl", "edges.jsonl"];

    [Theory]
    [MemberData(nameof(Files))]
    public void A_packet_has_the_effect_that_it_has_on_foca(string file) =>
        Assert.InRange(
            FocaVector.Check(file, vector => vector.Foca is not null, AssertEffect),
            201,
            int.MaxValue
        );

    private static void AssertEffect(FocaVector vector)
    {
        var identity = (vector.Receiver ?? vector.Description!.Dst).Value;
        var runtime = new AccumulatingRuntime<FocaIdentity>();
        var items = new Items();
        var instance = SwimInstance<FocaIdentity>.WithCustomBroadcast(
            identity,
            SwimConfig.FocaLan(10) with
            {
                MaxPacketSize = 65_507,
            },
            FocaProtocol.Create(vector.Format),
            1,
            items
        );
        var error = instance.HandleData(vector.Bytes, runtime);
        var foca = vector.Foca!;

        // R9.3: a name that we gave up is ours too. foca takes it for another member.
        var result = vector.Name.EndsWith("-names-former-life-of-receiver", StringComparison.Ordinal)
            ? $"{SwimError.IndirectForOurselves}"
            : foca.Result.Split('(')[0];

        Assert.Equal(result, error == SwimError.None ? "Ok" : $"{error}");
        if (error != SwimError.None)
        {
            // foca applies what stands before the fault, and we apply nothing.
            Assert.Equal(0, instance.MembershipState.Count + runtime.Backlog);
            return;
        }

        Assert.Equal(
            (foca.Known?.Select(Normal) ?? instance.MembershipState).ToHashSet(),
            instance.MembershipState.ToHashSet()
        );
        Assert.Equal(foca.Items, items.Received);
        List<PacketHeader<FocaIdentity>> sent = [];
        while (runtime.TryTakePacket(out var packet))
        {
            Assert.True(
                FocaProtocol
                    .Create(vector.Format)
                    .Codec.TryDecodeHeader(packet.Data.Span, out var header, out _)
            );
            Assert.Equal(packet.Destination, header.Destination);
            sent.Add(header);
        }

        vector.AssertAnswers(sent);
        Assert.True(!vector.IsTurnUndead || sent.Exists(header => header.Kind == MessageKind.Gossip));
    }

    /// <summary>R12.8: a Down has no incarnation.</summary>
    private static MemberRecord<FocaIdentity> Normal(MemberRecord<FocaIdentity> record) =>
        record.IsActive
            ? record
            : new MemberRecord<FocaIdentity>(record.Identity, 0, MemberStatus.Down, null);

    private readonly record struct Key(string Content) : IInvalidates<Key>
    {
        public bool Invalidates(Key other) => Content == other.Content;
    }

    private sealed class Items : IBroadcastHandler<FocaIdentity, Key>
    {
        public int Received { get; private set; }

        public BroadcastVerdict Receive(
            ReadOnlySpan<byte> data,
            bool isLocal,
            FocaIdentity sender,
            out Key key
        )
        {
            Received++;
            key = new Key(Convert.ToHexString(data));
            return BroadcastVerdict.Fresh;
        }
    }
}
