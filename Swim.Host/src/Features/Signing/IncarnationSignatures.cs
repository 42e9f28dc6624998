using System.Security.Cryptography;
using static Swim.Host.ISignatures;

namespace Swim.Host;

/// <summary>
/// The signatures of incarnations (R18.5). A process draws a key when it starts, says its public half in its metadata, and
/// signs each incarnation that it takes; the highest one stands for having left. The first key that is heard of an identity
/// holds.
/// </summary>
/// <param name="signing">Whether a signature is required.</param>
/// <param name="first">Any identity of this process.</param>
/// <param name="clock">Bounds how much is checked in a second.</param>
/// <param name="refused">Counts a record that claims more than its member signed.</param>
internal sealed class IncarnationSignatures(
    SwimSigning signing,
    NodeIdentity first,
    TimeProvider clock,
    Action refused
) : Feature, ISignatures, IDisposable
{
    // A check takes about a tenth of a millisecond: forged records must not take more than a few hundredths of a processor.
    internal const int ChecksPerSecond = 250;

    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly Dictionary<NodeIdentity, Signer> _signers = [];
    private readonly EarlySignatures _early = new();
    private Signature _own;

    // A member that moves signs the farewell of its last address too.
    private NodeIdentity _self = first;
    private NodeIdentity _former;
    private readonly Budget _ofSenders = new();
    private readonly Budget _ofOthers = new();

    /// <summary>What an identity's process proved so far.</summary>
    private sealed record Signer(ReadOnlyMemory<byte> PublicKey, Signature Last);

    /// <summary>The name by which recordings call the protocol of nodes that sign.</summary>
    public const string RecordedName = "signed";

    /// <summary>For replays of such recordings: the sizes of packets. Made when it is needed, as it draws a key.</summary>
    public static WireProtocol<NodeIdentity> Recorded =>
        new(
            RecordedName,
            new SigningCodec(
                new IncarnationSignatures(SwimSigning.Optional, default, TimeProvider.System, () => { })
            ),
            isFoca: false
        );

    /// <summary>What this member is now.</summary>
    public Func<(NodeIdentity Identity, ushort Incarnation)> Self { private get; set; } = () => default;

    /// <summary>The public half of the key, for the metadata of this member.</summary>
    public ReadOnlyMemory<byte> PublicKey =>
        _key.ExportParameters(includePrivateParameters: false).Q is { X: { } x, Y: { } y }
            ? (byte[])[.. x, .. y]
            : default;

    /// <summary>Learns the public keys of members, and forgets those of members that are forgotten.</summary>
    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (occurred.Kind == SwimEventKind.MetadataChanged)
        {
            var publicKey = snapshot.SummaryOf(occurred.Identity).PublicKey;
            Heard(occurred.Identity, publicKey, occurred.After.Incarnation);
        }
        // Renamed, forgotten, or displaced by another one.
        else if (
            occurred is { Kind: SwimEventKind.MemberRenamed } or { IsAboutMember: true, HasAfter: false }
        )
        {
            _signers.Remove(occurred.Before.Identity);
            _early.Remove(occurred.Before.Identity);
        }
    }

    /// <summary>A member said its public key. Another one for the same identity is ignored.</summary>
    public void Heard(NodeIdentity member, ReadOnlyMemory<byte> publicKey, ushort incarnation)
    {
        if (publicKey.Length != SignatureSize || member.HasSameAddress(_self) || _signers.ContainsKey(member))
        {
            return;
        }

        // An early signature of a lower incarnation is of no use, because the higher one is already believed.
        var early = _early.Remove(member);
        var isProved =
            early.Bytes is { } bytes
            && early.Incarnation >= incarnation
            && _ofOthers.TryTake(clock)
            && IsValid(TextOf(member, early.Incarnation), bytes, publicKey.Span);
        _signers[member] = new Signer(publicKey, isProved ? early : new Signature(member, incarnation, null));
    }

    /// <summary>Writes the signature of an incarnation, or zeros if there is none.</summary>
    public void Write(NodeIdentity member, ushort incarnation, Span<byte> destination)
    {
        if (Self().Identity is { Port: not 0 } self && self != _self)
        {
            (_former, _self) = (_self, self);
        }

        var last =
            member.HasSameAddress(_self) || member == _former ? Own(member, incarnation)
            : _signers.TryGetValue(member, out var signer) ? signer.Last
            : _early.Of(member);

        if (last.Incarnation == incarnation && last.Bytes is { } bytes)
        {
            bytes.CopyTo(destination);
        }
        else
        {
            destination.Clear();
        }
    }

    /// <summary>
    /// The incarnation of a member as far as it is proved. Others raise suspicions and Downs, which count at the
    /// incarnation that the member reached; so without a proof that a member left it is merely Down.
    /// </summary>
    public ushort Believed(
        NodeIdentity member,
        ushort incarnation,
        ReadOnlySpan<byte> signature,
        bool isSender
    )
    {
        // No other member can use up the incarnations that we refute with.
        var self = Self();

        if (member == self.Identity)
        {
            return Math.Min(incarnation, self.Incarnation);
        }

        if (!_signers.TryGetValue(member, out var signer))
        {
            if (!IsBlank(signature))
            {
                _early.Add(member, incarnation, signature);
            }

            return incarnation;
        }

        if (
            incarnation < signer.Last.Incarnation
            || (incarnation == signer.Last.Incarnation && signer.Last.Bytes is not null)
        )
        {
            return incarnation;
        }

        var isUnsigned = IsBlank(signature);

        if (isUnsigned && signing == SwimSigning.Optional)
        {
            return incarnation;
        }

        if (
            !isUnsigned
            && (isSender ? _ofSenders : _ofOthers).TryTake(clock)
            && IsValid(TextOf(member, incarnation), signature, signer.PublicKey.Span)
        )
        {
            _signers[member] = signer with { Last = new Signature(member, incarnation, signature.ToArray()) };
            return incarnation;
        }

        if (incarnation > signer.Last.Incarnation)
        {
            refused();
        }

        return signer.Last.Incarnation;
    }

    public override void Stop() => Dispose();

    public void Dispose() => _key.Dispose();

    /// <summary>A member that has no signature to pass on writes zeros in its place.</summary>
    private static bool IsBlank(ReadOnlySpan<byte> signature) => !signature.ContainsAnyExcept((byte)0);

    private Signature Own(NodeIdentity member, ushort incarnation)
    {
        if (_own.Identity != member || _own.Incarnation != incarnation)
        {
            var text = TextOf(member, incarnation);
            _own = new Signature(member, incarnation, _key.SignData(text, HashAlgorithmName.SHA256));
        }

        return _own;
    }

    private static bool IsValid(
        ReadOnlySpan<byte> text,
        ReadOnlySpan<byte> signature,
        ReadOnlySpan<byte> publicKey
    )
    {
        const int Half = SignatureSize / 2;
        var point = new ECPoint { X = publicKey[..Half].ToArray(), Y = publicKey[Half..].ToArray() };

        try
        {
            using var key = ECDsa.Create(
                new ECParameters { Curve = ECCurve.NamedCurves.nistP256, Q = point }
            );
            return key.VerifyData(text, signature, HashAlgorithmName.SHA256);
        }
        catch (CryptographicException)
        {
            // The public key is no point of the curve: its member signed nothing.
            return false;
        }
    }

    /// <summary>What is signed.</summary>
    private static byte[] TextOf(NodeIdentity member, ushort incarnation)
    {
        var identity = new byte[NodeIdentityCodec.GetIdentitySize(member)];
        NodeIdentityCodec.EncodeIdentity(member, identity);
        return [.. "Swim incarnation"u8, .. identity, (byte)(incarnation >> 8), (byte)incarnation];
    }

    /// <summary>What members say of themselves has its own, so that forged records do not stop a refutation.</summary>
    private sealed class Budget
    {
        private long _second;
        private int _checks;

        public bool TryTake(TimeProvider clock)
        {
            var second = clock.GetTimestamp() / clock.TimestampFrequency;
            _checks = second == _second ? _checks + 1 : 1;
            _second = second;
            return _checks <= ChecksPerSecond;
        }
    }
}
