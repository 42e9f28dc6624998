using Swim.Core;

namespace Swim;

/// <summary>
/// The wire protocol of a cluster: its codec, its packet framing and the protocol rules that go with them.
/// All members of a cluster must use the same one.
/// </summary>
/// <typeparam name="TIdentity">The type of the members' identities.</typeparam>
public sealed class WireProtocol<TIdentity>
{
    // What members that run foca send, unless they are configured otherwise.
    private const int FocaMaxPacketSize = 1400;

    private readonly bool _ignoresRefutedDowns;

    internal WireProtocol(string name, ICodec<TIdentity> codec, bool isFoca, bool ignoresRefutedDowns = false)
    {
        _ignoresRefutedDowns = ignoresRefutedDowns;
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(codec);
        Name = name;
        Codec = codec;
        IsFoca = isFoca;
    }

    /// <summary>
    /// The name that identifies the protocol in recordings, such as <c>foca-postcard</c>. It is empty for
    /// Swim's own protocol.
    /// </summary>
    public string Name { get; }

    /// <summary>The codec of headers and member records.</summary>
    public ICodec<TIdentity> Codec { get; }

    /// <summary>
    /// Whether the protocol can carry metadata, states and events in addition to membership. It is false for
    /// foca's protocol.
    /// </summary>
    public bool HasSharedItems => !IsFoca;

    /// <summary>Whether packets are those of foca: without an envelope, and never over streams.</summary>
    internal bool IsFoca { get; }

    /// <summary>
    /// Returns a copy of the configuration in which the features that this wire protocol does not support are
    /// turned off.
    /// </summary>
    /// <param name="config">The requested configuration.</param>
    public SwimConfig Adapt(SwimConfig config) =>
        IsFoca
            ? config with
            {
                DownIsFinal = true,
                SuspicionConfirmations = 0,
                MaxSuspicionFactor = 1,
                MaxLocalHealth = 0,
                AccountableAccusers = false,
                Syncs = false,
            }
            : config;

    /// <summary>The bytes of the longest datagram that a member accepts; it sends up to <paramref name="maxPacketSize"/>.</summary>
    /// <param name="maxPacketSize">The parameter of this name.</param>
    internal int MaxReceivedSize(int maxPacketSize) =>
        IsFoca ? Math.Max(maxPacketSize, FocaMaxPacketSize) : maxPacketSize;

    /// <summary>The host that runs the member; null if the application runs it.</summary>
    internal HostView? Host { get; private init; }

    /// <summary>Returns a copy of this protocol for a host. The given codec must write the bytes that <see cref="Codec"/> writes.</summary>
    internal WireProtocol<TIdentity> With(ICodec<TIdentity> codec, HostView host) =>
        new(Name, codec, IsFoca, _ignoresRefutedDowns) { Host = host };

    /// <summary>The format of the packets of one member.</summary>
    internal IPacketFormat<TIdentity> CreateFormat() =>
        IsFoca
            ? new FocaPacketCodec<TIdentity>(Codec, _ignoresRefutedDowns)
            : new PacketCodec<TIdentity>(Codec, Host);
}

/// <summary>Factory methods for <see cref="WireProtocol{TIdentity}"/>.</summary>
public static class WireProtocol
{
    /// <summary>Creates Swim's own wire protocol, which supports all features of this library.</summary>
    /// <param name="codec">The codec of headers and member records.</param>
    /// <typeparam name="TIdentity">The type of the members' identities.</typeparam>
    public static WireProtocol<TIdentity> Swim<TIdentity>(ICodec<TIdentity> codec) =>
        new("", codec, isFoca: false);

    /// <summary>
    /// Creates the wire protocol of the Rust crate foca 1.0 and 2.0, for clusters that mix Swim and foca members. The
    /// package Swim.Foca has the codecs.
    /// </summary>
    /// <param name="name">
    /// The name that identifies the protocol in recordings, such as <c>foca-postcard</c>.
    /// </param>
    /// <param name="codec">Writes headers and records as the codec of the other members does.</param>
    /// <param name="ignoresRefutedDowns">
    /// Whether a member that has refuted a suspicion keeps its identity when a member that received the
    /// refutation still declares it Down, which foca does when the suspicion times out. Such a packet is
    /// counted as <see cref="SwimError.NotUndead"/>. If false, the member renews its identity, as a foca
    /// member would.
    /// </param>
    /// <typeparam name="TIdentity">The type of the members' identities.</typeparam>
    public static WireProtocol<TIdentity> Foca<TIdentity>(
        string name,
        ICodec<TIdentity> codec,
        bool ignoresRefutedDowns
    ) => new(name, codec, isFoca: true, ignoresRefutedDowns);
}
