using System.Diagnostics.CodeAnalysis;
using Microsoft.FSharp.Core;
using Swim.Core;

namespace Swim;

/// <summary>
/// One member of a cluster, as a state machine without I/O. The caller passes it received packets and due
/// timers, and it sends packets and schedules timers through an <see cref="ISwimRuntime{TIdentity}"/>.
/// </summary>
/// <remarks>
/// Call its methods from one thread at a time. Any thread may read its properties, and sees a consistent
/// state. Invalid data from the network returns an error code, and misuse by the caller throws. An exception
/// from the identity type propagates and leaves the state unchanged. An exception from the runtime propagates
/// after the runtime has received all effects of the operation. Corresponds to foca's <c>Foca</c>.
/// </remarks>
/// <typeparam name="TIdentity">The type of the members' identities.</typeparam>
public sealed partial class SwimInstance<TIdentity>
    where TIdentity : IIdentity<TIdentity>
{
    private readonly LongBroadcasts _longBroadcasts = new();
    private readonly WireProtocol<TIdentity> _protocol;
    private readonly IPacketFormat<TIdentity> _format;
    private readonly BroadcastAdapter<TIdentity> _broadcasts;
    private readonly InstanceEffects<TIdentity> _effects;
    private readonly MemberDriver<TIdentity> _driver;
    private readonly StepListener<TIdentity> _listener = new();
    private int _maxReceivedSize;
    private bool _busy;

    /// <summary>
    /// Creates a member that uses Swim's own wire protocol, knows no other member yet, and rejects custom
    /// broadcasts.
    /// </summary>
    /// <remarks>Corresponds to foca's <c>new</c>.</remarks>
    /// <param name="identity">The identity of the member. A process that restarts needs a newer one.</param>
    /// <param name="config">The parameters of the protocol, the same for all members of a cluster.</param>
    /// <param name="codec">The codec of headers and member records, the same for all members of a cluster.</param>
    /// <param name="randomSeed">
    /// The seed of every random choice that the member makes. Members with the same seed make the same
    /// choices, so give each member a different one.
    /// </param>
    /// <exception cref="ArgumentException">
    /// The identity is the default value or breaks a rule of <see cref="IIdentity{TSelf}"/>, or a field of the configuration is out of bounds. The
    /// message names the rule or the field.
    /// </exception>
    public SwimInstance(TIdentity identity, SwimConfig config, ICodec<TIdentity> codec, ulong randomSeed)
        : this(identity, config, WireProtocol.Swim(codec), randomSeed) { }

    /// <summary>
    /// Creates a member that uses the given wire protocol, such as foca's, and rejects custom broadcasts.
    /// </summary>
    /// <param name="identity">The identity of the member. A process that restarts needs a newer one.</param>
    /// <param name="config">
    /// The parameters of the protocol. Features that the wire protocol does not support are turned off
    /// (<see cref="WireProtocol{TIdentity}.Adapt"/>).
    /// </param>
    /// <param name="protocol">The wire protocol of the cluster.</param>
    /// <param name="randomSeed">
    /// The seed of every random choice that the member makes. Give each member a different one.
    /// </param>
    /// <exception cref="ArgumentException">
    /// The identity is the default value or breaks a rule of <see cref="IIdentity{TSelf}"/>, or a field of the configuration is out of bounds. The
    /// message names the rule or the field.
    /// </exception>
    public SwimInstance(
        TIdentity identity,
        SwimConfig config,
        WireProtocol<TIdentity> protocol,
        ulong randomSeed
    )
        : this(identity, config, protocol, randomSeed, new NoBroadcasts<TIdentity>()) { }

    private SwimInstance(
        TIdentity identity,
        SwimConfig config,
        WireProtocol<TIdentity> protocol,
        ulong randomSeed,
        BroadcastAdapter<TIdentity> broadcasts
    )
    {
        ThrowIfDefault(identity);
        ArgumentNullException.ThrowIfNull(protocol);
        config.Validate();
        RequireContract(identity, protocol.Codec);
        _protocol = protocol;
        _format = protocol.CreateFormat();
        _broadcasts = broadcasts;
        _maxReceivedSize = protocol.MaxReceivedSize(config.MaxPacketSize);
        _effects = new InstanceEffects<TIdentity>(_format, broadcasts, config.MaxPacketSize);

        _driver = new MemberDriver<TIdentity>(
            new Rules<TIdentity>(
                protocol.Adapt(config),
                new IdentityOperations<TIdentity>(protocol.Codec),
                _format,
                FuncConvert.FromFunc<TIdentity, bool>(broadcasts.ShouldAdd)
            ),
            State.create(identity, randomSeed),
            new StepRunner<TIdentity>(),
            _effects
        );
    }

    /// <summary>Creates a member with a handler for custom broadcasts.</summary>
    /// <remarks>Corresponds to foca's <c>with_custom_broadcast</c>.</remarks>
    /// <param name="identity">The identity of the member. A process that restarts needs a newer one.</param>
    /// <param name="config">The parameters of the protocol, the same for all members of a cluster.</param>
    /// <param name="codec">The codec of headers and member records, the same for all members of a cluster.</param>
    /// <param name="randomSeed">
    /// The seed of every random choice that the member makes. Members with the same seed make the same
    /// choices, so give each member a different one.
    /// </param>
    /// <param name="handler">Receives the custom broadcasts, and decides which are new.</param>
    /// <typeparam name="TKey">The type of the key by which the handler identifies a broadcast.</typeparam>
    /// <exception cref="ArgumentException">
    /// The identity is the default value or breaks a rule of <see cref="IIdentity{TSelf}"/>, or a field of the configuration is out of bounds. The
    /// message names the rule or the field.
    /// </exception>
    [SuppressMessage("Design", "CA1000", Justification = "The key is a type of this one constructor only.")]
    public static SwimInstance<TIdentity> WithCustomBroadcast<TKey>(
        TIdentity identity,
        SwimConfig config,
        ICodec<TIdentity> codec,
        ulong randomSeed,
        IBroadcastHandler<TIdentity, TKey> handler
    )
        where TKey : IInvalidates<TKey> =>
        WithCustomBroadcast(identity, config, WireProtocol.Swim(codec), randomSeed, handler);

    /// <summary>
    /// Creates a member that uses the given wire protocol and has a handler for custom broadcasts.
    /// </summary>
    /// <param name="identity">The identity of the member. A process that restarts needs a newer one.</param>
    /// <param name="config">
    /// The parameters of the protocol. Features that the wire protocol does not support are turned off.
    /// </param>
    /// <param name="protocol">The wire protocol of the cluster.</param>
    /// <param name="randomSeed">
    /// The seed of every random choice that the member makes. Give each member a different one.
    /// </param>
    /// <param name="handler">Receives the custom broadcasts, and decides which are new.</param>
    /// <typeparam name="TKey">The type of the key by which the handler identifies a broadcast.</typeparam>
    /// <exception cref="ArgumentException">
    /// The identity is the default value or breaks a rule of <see cref="IIdentity{TSelf}"/>, or a field of the configuration is out of bounds. The
    /// message names the rule or the field.
    /// </exception>
    [SuppressMessage("Design", "CA1000", Justification = "The key is a type of this one constructor only.")]
    public static SwimInstance<TIdentity> WithCustomBroadcast<TKey>(
        TIdentity identity,
        SwimConfig config,
        WireProtocol<TIdentity> protocol,
        ulong randomSeed,
        IBroadcastHandler<TIdentity, TKey> handler
    )
        where TKey : IInvalidates<TKey>
    {
        ArgumentNullException.ThrowIfNull(handler);
        return new SwimInstance<TIdentity>(
            identity,
            config,
            protocol,
            randomSeed,
            new HandlerBroadcasts<TIdentity, TKey>(handler)
        );
    }

    /// <summary>The maximum size of a packet that is sent or accepted over a stream, in bytes.</summary>
    [SuppressMessage("Design", "CA1000", Justification = "It does not depend on the identity.")]
    public static int MaxStreamPacketSize => Sending.MaxStreamPacketSize;

    /// <summary>
    /// An immutable snapshot of the member's current view of the cluster. Taking it copies nothing and never
    /// blocks.
    /// </summary>
    public SwimSnapshot<TIdentity> Snapshot => new(_driver.State, _driver.Rules.Identities);

    /// <summary>The current identity of the local member.</summary>
    public TIdentity Identity => _driver.State.Identity;

    internal WireProtocol<TIdentity> Wire => _protocol;

    internal BroadcastAdapter<TIdentity> Broadcasts => _broadcasts;

    /// <summary>How often this member refuted a suspicion under its identity (R5.2).</summary>
    internal ushort Incarnation => _driver.State.Incarnation;

    /// <summary>
    /// The local member's connection to the cluster: Idle (alone), Active (knows other members) or Defunct
    /// (left or was declared Down).
    /// </summary>
    public ConnectionState ConnectionState => _driver.State.Connection;

    /// <summary>The protocol parameters that the member currently uses.</summary>
    public SwimConfig Config => _driver.Rules.Config;

    /// <summary>The other members that are currently active (Alive or Suspect).</summary>
    /// <remarks>Corresponds to foca's <c>iter_members</c>.</remarks>
    public IReadOnlyList<MemberRecord<TIdentity>> Members => Snapshot.Members;

    /// <summary>The number of other members that are active (Alive or Suspect).</summary>
    /// <remarks>Corresponds to foca's <c>num_members</c>.</remarks>
    public int MemberCount => _driver.State.Members.ActiveCount;

    /// <summary>
    /// The records of all other members, including Down ones. You can pass them to <see cref="ApplyMany"/> of
    /// another instance.
    /// </summary>
    /// <remarks>Corresponds to foca's <c>iter_membership_state</c>.</remarks>
    public IReadOnlyList<MemberRecord<TIdentity>> MembershipState => Snapshot.MembershipState;

    /// <summary>The number of membership updates that are queued for gossip.</summary>
    /// <remarks>Corresponds to foca's <c>updates_backlog</c>.</remarks>
    public int UpdatesBacklog => _driver.State.Updates.Count;

    /// <summary>The number of custom broadcasts that are queued for gossip.</summary>
    /// <remarks>Corresponds to foca's <c>custom_broadcast_backlog</c>.</remarks>
    public int CustomBroadcastBacklog => _driver.State.Broadcasts.Count;

    /// <summary>
    /// The size of the largest custom broadcast that can be added now, in bytes; less than 1 if none can.
    /// </summary>
    /// <remarks>
    /// The size assumes a receiver whose identity is as long as the local one. If identities differ in length,
    /// subtract twice the difference between the longest and the local identity, so that every member can pass
    /// the broadcast on to every other.
    /// </remarks>
    public int MaxBroadcastSize => Protocol.maxBroadcastSize(_driver.Rules, _driver.State);

    /// <summary>
    /// The last exception that the broadcast handler threw on data from the network; null if it threw none.
    /// </summary>
    public Exception? LastBroadcastException => _effects.LastBroadcastException;

    /// <summary>
    /// The last shared item that the local member could not fetch or send, because it does not fit into a
    /// datagram and the runtime provided no stream; null if there was none.
    /// </summary>
    /// <remarks>
    /// The member that lacks the item reports it, with its key and length. An answer is reported by its sender.
    /// </remarks>
    public SharedItem<TIdentity>? LastItemWithoutStream => _effects.LastItemWithoutStream;
}
