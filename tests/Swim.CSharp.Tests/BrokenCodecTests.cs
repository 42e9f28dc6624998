namespace Swim.CSharp.Tests;

/// <summary>
/// A user's codec that breaks its contract: what it cannot read is refused as Decode, what it cannot write is
/// reported as Encode, and the instance continues.
/// </summary>
public sealed class BrokenCodecTests
{
    private static readonly NamedIdentity Self = new("self", 1);
    private static readonly NamedIdentity Peer = new("peer", 1);

    private readonly FaultyCodec _codec = new();
    private readonly AccumulatingRuntime<NamedIdentity> _runtime = new();
    private readonly SwimInstance<NamedIdentity> _instance;

    public BrokenCodecTests()
    {
        _instance = new SwimInstance<NamedIdentity>(Self, SwimConfig.Simple(), _codec, 1);
        _instance.ApplyMany([Alive(Peer)], disseminate: true, _runtime);
        Assert.True(_runtime.TryTakeTimer(out var first));
        Timer = first.Timer;
        Forget();
    }

    private SwimTimer<NamedIdentity> Timer { get; }

    public static TheoryData<string> Decoding =>
        [
            .. Enum.GetNames<CodecFault>()
                .Where(name =>
                    Enum.Parse<CodecFault>(name) is > CodecFault.None and < CodecFault.HeaderSizeGrows
                ),
        ];

    public static TheoryData<string> Encoding =>
        [
            .. Enum.GetNames<CodecFault>()
                .Where(name => Enum.Parse<CodecFault>(name) >= CodecFault.HeaderSizeGrows),
        ];

    [Theory]
    [MemberData(nameof(Decoding))]
    public void What_it_cannot_read_is_refused(string fault)
    {
        _codec.Fault = Enum.Parse<CodecFault>(fault);
        var before = _instance.MembershipState.ToList();
        Assert.Equal(SwimError.Decode, _instance.HandleData(Packet(MessageKind.Gossip), _runtime));
        Assert.Equal(before, _instance.MembershipState);
        Assert.Equal(0, _runtime.Backlog);
        AssertGoesOn();
    }

    [Fact]
    public void What_it_throws_at_a_packet_of_foca_is_refused_too()
    {
        var protocol = new WireProtocol<NamedIdentity>("foca", _codec, isFoca: true);
        var instance = new SwimInstance<NamedIdentity>(Self, SwimConfig.Simple(), protocol, 1);
        _codec.Fault = CodecFault.HeaderDecodingThrows;

        Assert.Equal(SwimError.Decode, instance.HandleData([1, 2, 3], _runtime));
    }

    /// <summary>Else one packet that cannot be written would end all probing.</summary>
    [Theory]
    [MemberData(nameof(Encoding))]
    public void What_it_cannot_write_throws_at_a_caller_alone_and_a_timer_still_sets_those_that_follow(
        string fault
    )
    {
        _codec.Fault = Enum.Parse<CodecFault>(fault);
        Assert.Equal(SwimError.Encode, Assert.Throws<SwimException>(() => _instance.Gossip(_runtime)).Error);
        Assert.Equal(0, _runtime.Backlog);
        Assert.Equal(SwimError.Encode, _instance.HandleTimer(Timer, _runtime));
        Assert.Equal(2, _runtime.Backlog);
        Assert.Equal(SwimError.Encode, _instance.HandleData(Packet(MessageKind.Ping), _runtime));
        Assert.False(_runtime.TryTakePacket(out _));
        AssertGoesOn();
    }

    private void AssertGoesOn()
    {
        _codec.Fault = CodecFault.None;
        Forget();
        Assert.Equal(SwimError.None, _instance.HandleData(Packet(MessageKind.Ping), _runtime));
        Assert.True(_runtime.TryTakePacket(out var answer));
        var decoded = Wire.Decode(NamedCodec.Instance, answer.Data);
        Assert.Equal(MessageKind.Ack, decoded.Header.Kind);
        Assert.Equal(Peer, decoded.Header.Destination);
    }

    private static byte[] Packet(MessageKind kind) =>
        Wire.Encode(
            NamedCodec.Instance,
            Wire.Of(Header(kind, Peer, Self, 7), [Alive(new NamedIdentity("third", 3))])
        );

    private void Forget()
    {
        while (_runtime.TryTakePacket(out _) || _runtime.TryTakeTimer(out _) || _runtime.TryTakeEvent(out _))
        { }
    }
}
