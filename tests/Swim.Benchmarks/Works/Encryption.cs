using System.Net;
using Swim.Host;

namespace Swim.Benchmarks;

/// <summary>One member encrypts a full packet; another one decrypts it, and finds that it is new.</summary>
internal sealed class Encryption : Workload, IDisposable
{
    private readonly Credentials _credentials = new(
        ["swim"],
        KeyState.Configured([SwimKey.Create()]),
        SwimEncryption.Required
    );
    private readonly NodeIdentity _receiverIdentity = new(new IPEndPoint(IPAddress.Loopback, 2), 1);
    private readonly Queue<byte[]> _answers = [];
    private readonly PacketGuard _sender;
    private readonly PacketGuard _receiver;
    private readonly byte[] _packet = new byte[Config.MaxPacketSize];

    public Encryption(int members)
        : base(members)
    {
        var senderIdentity = new NodeIdentity(new IPEndPoint(IPAddress.Loopback, 1), 1);
        _sender = Guard(senderIdentity);
        _receiver = Guard(_receiverIdentity);
        var header = new PacketHeader<NodeIdentity>(
            senderIdentity,
            0,
            _receiverIdentity,
            MessageKind.Ping,
            default,
            7,
            0
        );
        NodeIdentityCodec.Instance.EncodeHeader(header, _packet.AsSpan(PacketFrame.Size));
        Introduce();
    }

    public override void Run()
    {
        if (Send().IsEmpty)
        {
            throw new InvalidOperationException("The packet must be accepted.");
        }
    }

    public void Dispose()
    {
        _sender.Dispose();
        _receiver.Dispose();
    }

    private PacketGuard Guard(NodeIdentity identity) =>
        new(
            _credentials.With(_credentials.Keys),
            Config.MaxPacketSize,
            new Member(identity, _answers),
            TimeProvider.System
        );

    private ReadOnlySpan<byte> Send()
    {
        var envelope = _sender.Wrap(_receiverIdentity, _packet, PacketChannel.Datagram);
        Expect(_receiver.Open(envelope, default, null, out var packet));
        return packet;
    }

    /// <summary>The first packet waits until each member has proved to the other that it is there.</summary>
    private void Introduce()
    {
        Send();
        var (from, to) = (_receiver, _sender);

        while (_answers.TryDequeue(out var answer))
        {
            Expect(to.Open(answer, default, null, out _));
            (from, to) = (to, from);
        }
    }

    private sealed record Member(NodeIdentity Identity, Queue<byte[]> Answers) : IGuardedMember
    {
        public void Send(
            NodeIdentity destination,
            ReadOnlySpan<byte> envelope,
            StreamConnection? connection
        ) => Answers.Enqueue(envelope.ToArray());

        public SwimError Handle(ReadOnlySpan<byte> packet, StreamConnection? connection) => SwimError.None;

        public void TryAddress(NodeIdentity newcomer) { }

        public void CountCopy() { }

        public bool IsActive(NodeIdentity other) => true;

        public void TakeKeys(KeyState keys) { }

        public void TakeNotice(PacketNotice notice, NodeIdentity source) { }
    }
}
