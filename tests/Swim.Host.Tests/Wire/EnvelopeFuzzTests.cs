using System.Globalization;

namespace Swim.Host.Tests;

/// <summary>
/// R18.2: random envelopes, by strangers and by members with the key. <c>SWIM_ENVELOPES=10000000</c> makes so many.
/// </summary>
[Trait("Tier", "Long")]
public sealed class EnvelopeFuzzTests : IDisposable
{
    private const int InputsOfASeed = 1000;

    private static readonly int Inputs = int.Parse(
        Environment.GetEnvironmentVariable("SWIM_ENVELOPES") ?? "100000",
        CultureInfo.InvariantCulture
    );

    private static readonly SwimKey Key = SwimKey.Create();

    private readonly FakeTimeProvider _clock = new();
    private readonly PacketCipher _cipher = new(Key, "swim");
    private readonly GuardedPeer _sender;
    private readonly GuardedPeer _receiver;

    public EnvelopeFuzzTests()
    {
        _sender = Peer(1);
        _receiver = Peer(2);
        _receiver.Exchange(_sender, _sender.Wrap(_sender.Packet(_receiver)));
    }

    public void Dispose()
    {
        _cipher.Dispose();
        _sender.Dispose();
        _receiver.Dispose();
    }

    [Fact]
    public void What_a_stranger_changes_is_refused() =>
        Fuzz(random =>
        {
            var valid = Valid(random);
            var envelope = Damage.Of(valid, random, random.Next(1, 4));
            _receiver.Receives(envelope);
            Assert.True(_receiver.Accepted.Count == 0 || envelope.SequenceEqual(valid), "It is accepted.");
        });

    /// <summary>
    /// Its envelopes can be decrypted, and differ little from true ones. So most of them are read to their end, and members
    /// follow what they say.
    /// </summary>
    [Fact]
    public void What_a_member_with_the_key_writes_does_no_harm()
    {
        byte[] kinds = [Envelope.PacketKind, Envelope.HelloKind, Envelope.KeysKind];
        var contents = new EnvelopeContents(_sender, _receiver);
        var codec = new PacketCodec<NodeIdentity>(new PlausibleIdentityCodec(_clock, SigningCodec.Unsigned));
        var written = new int[kinds.Max() + 1];
        var read = new int[kinds.Max() + 1];

        Fuzz(random =>
        {
            var kind = kinds[random.Next(kinds.Length)];
            var content = Damage.Of(contents.Next(random, kind), random, random.Next(3));
            var envelope = new byte[content.Length + Envelope.Overhead];
            _cipher.Encrypt(kind, NumberOf(random), content, envelope);
            _receiver.Receives(envelope);
            written[kind]++;

            if (_receiver.Refused.Count > 0)
            {
                return;
            }

            if (_receiver.Told is { } told)
            {
                AssertUsable(told);
            }

            // A packet of another session waits, and is read later if at all.
            if (
                kind == Envelope.PacketKind
                    ? _receiver.Accepted is [var packet] && codec.Decode(packet, out _) == SwimError.None
                    : _receiver.Accepted.Count == 0
            )
            {
                read[kind]++;
            }
        });

        TestContext.Current.TestOutputHelper?.WriteLine(
            $"written {string.Join(", ", written)}; read to the end {string.Join(", ", read)}"
        );
        Assert.All(kinds, kind => Assert.InRange(read[kind], written[kind] / 4, written[kind]));
    }

    /// <summary>The number of an envelope of a session that is known, or of another one.</summary>
    private PacketNumber NumberOf(Random random) =>
        random.Next(4) > 0
            ? Envelope.Number(_sender.Wrap(_sender.Packet(_receiver)))
            : new PacketNumber((ulong)random.NextInt64(), (uint)random.Next(1000));

    /// <summary>A member that takes this over can follow it to its end, and others can read what it says of its keys.</summary>
    private static void AssertUsable(KeyState told)
    {
        var writer = new ContentWriter();
        told.Claim.Write(writer);
        var reader = new FieldReader(writer.Written.Span);
        Assert.Equal(told.Claim, KeyClaim.Read(ref reader));
        Assert.Subset(told.Accepted.ToHashSet(), told.Ring.Keys.ToHashSet());

        for (var steps = 0; !told.IsDone; steps++)
        {
            Assert.InRange(steps, 0, 2);
            told = told.Advance();
        }

        Assert.Equal(told.Ring.Keys, told.Accepted);
    }

    private void Fuzz(Action<Random> input)
    {
        for (var seed = 0; seed < Inputs / InputsOfASeed; seed++)
        {
            var random = new Random(seed);

            for (var count = 0; count < InputsOfASeed; count++)
            {
                _receiver.Accepted.Clear();
                _receiver.Refused.Clear();
                var failed = Record.Exception(() => input(random));
                Assert.True(failed is null, $"Input {count} of seed {seed}: {failed}");
            }

            _clock.Advance(SendingSession.Freshness);
            _receiver.DropStale();
            _sender.DropStale();
            _receiver.Accepted.Clear();
            _receiver.Exchange(_sender, _sender.Wrap(_sender.Packet(_receiver)));
            Assert.True(_receiver.Accepted.Count == 1, $"After seed {seed} a true packet is refused.");
        }
    }

    /// <summary>A packet, or an answer to one of a member that is not known.</summary>
    private byte[] Valid(Random random)
    {
        if (random.Next(4) > 0)
        {
            return _sender.Wrap(_sender.Packet(_receiver));
        }

        using var stranger = Peer(random.Next(3, 250));
        return _sender.Receives(stranger.Wrap(stranger.Packet(_sender))).Sent[0];
    }

    private GuardedPeer Peer(int number) =>
        new(
            new Credentials(["swim"], KeyState.Configured([Key]), SwimEncryption.Required),
            At(number),
            _clock
        );
}
