namespace Swim.Foca;

/// <summary>
/// Creates the wire protocols with which a <see cref="SwimInstance{TIdentity}"/> or a <c>SwimNode</c> joins a
/// cluster of Rust services that use foca 1.0 or 2.0.
/// </summary>
public static class FocaProtocol
{
    /// <summary>
    /// Creates foca's wire protocol for a <see cref="SwimInstance{TIdentity}"/> whose identity is a
    /// <see cref="FocaIdentity"/>, like that of foca's agent.
    /// </summary>
    /// <param name="format">The codec of the members that run foca.</param>
    /// <param name="ignoresRefutedDowns">
    /// Whether a member that has refuted a suspicion keeps its identity when a member that received the
    /// refutation still declares it Down, which foca does when the suspicion times out.
    /// </param>
    public static WireProtocol<FocaIdentity> Create(FocaFormat format, bool ignoresRefutedDowns = false) =>
        Create<FocaIdentity, FocaIdentity.Format>(format, ignoresRefutedDowns);

    /// <summary>
    /// Creates foca's wire protocol for <c>SwimNode</c> and <c>AddSwim</c>, in a cluster whose foca members
    /// use the identity of foca's agent. Each member must advertise the address at which it is reachable.
    /// </summary>
    /// <param name="format">The codec of the members that run foca.</param>
    /// <param name="ignoresRefutedDowns">
    /// Whether a member that has refuted a suspicion keeps its identity when a member that received the
    /// refutation still declares it Down, which foca does when the suspicion times out.
    /// </param>
    public static WireProtocol<NodeIdentity> ForNodes(FocaFormat format, bool ignoresRefutedDowns = false) =>
        Create<NodeIdentity, NodeIdentityFormat>(format, ignoresRefutedDowns);

    /// <summary>Creates foca's wire protocol for an identity type of your own.</summary>
    /// <param name="format">The codec of the members that run foca.</param>
    /// <param name="ignoresRefutedDowns">
    /// Whether a member that has refuted a suspicion keeps its identity when a member that received the
    /// refutation still declares it Down, which foca does when the suspicion times out.
    /// </param>
    /// <typeparam name="TIdentity">The type of the members' identities.</typeparam>
    /// <typeparam name="TFormat">The wire format of the identity type.</typeparam>
    public static WireProtocol<TIdentity> Create<TIdentity, TFormat>(
        FocaFormat format,
        bool ignoresRefutedDowns = false
    )
        where TFormat : struct, IFocaIdentityFormat<TIdentity> =>
        format switch
        {
            FocaFormat.Postcard => WireProtocol.Foca(
                "foca-postcard",
                new FocaCodec<TIdentity, TFormat, PostcardNumbers>(),
                ignoresRefutedDowns
            ),
            FocaFormat.Bincode => WireProtocol.Foca(
                "foca-bincode",
                new FocaCodec<TIdentity, TFormat, BincodeNumbers>(),
                ignoresRefutedDowns
            ),
            FocaFormat.BincodeLegacy => WireProtocol.Foca(
                "foca-bincode-legacy",
                new FocaCodec<TIdentity, TFormat, BincodeLegacyNumbers>(),
                ignoresRefutedDowns
            ),
            _ => throw new ArgumentOutOfRangeException(
                nameof(format),
                format,
                "The format must be Postcard, Bincode or BincodeLegacy."
            ),
        };
}
