namespace Swim;

/// <summary>
/// The callbacks through which a <see cref="SwimInstance{TIdentity}"/> sends packets, schedules timers and
/// reports events.
/// </summary>
/// <remarks>
/// During each operation, the instance calls these methods in the order of its effects. They must not call
/// back into the instance; queue such calls instead. Corresponds to foca's <c>Runtime</c>.
/// </remarks>
/// <typeparam name="TIdentity">The type of the members' identities.</typeparam>
public interface ISwimRuntime<TIdentity>
    where TIdentity : IIdentity<TIdentity>
{
    /// <summary>
    /// Called for each membership event: a change of another member's record or of the local member's state.
    /// The runtime may ignore it.
    /// </summary>
    /// <param name="occurred">The event.</param>
    void Notify(in SwimEvent<TIdentity> occurred);

    /// <summary>Sends a packet to a member as a datagram. Delivery need not be reliable.</summary>
    /// <param name="destination">The member to send it to.</param>
    /// <param name="data">The bytes of the packet, valid only during the call.</param>
    void SendTo(TIdentity destination, ReadOnlySpan<byte> data);

    /// <summary>
    /// Sends a packet of up to <see cref="SwimInstance{TIdentity}.MaxStreamPacketSize"/> bytes over a stream,
    /// such as a TCP connection. The receiver passes it to
    /// <see cref="SwimInstance{TIdentity}.HandleStreamData"/>.
    /// </summary>
    /// <remarks>
    /// The default implementation returns false, and members then sync by datagrams. A shared item that does
    /// not fit into a datagram then never arrives. If delivery fails later, call <see cref="SwimInstance{TIdentity}.StreamFailed"/>.
    /// </remarks>
    /// <param name="destination">The member to send it to.</param>
    /// <param name="data">The bytes of the packet, valid only during the call.</param>
    /// <param name="isAnswer">
    /// Whether the packet answers the one that <see cref="SwimInstance{TIdentity}.HandleStreamData"/> is
    /// handling, so that it may use the same stream.
    /// </param>
    /// <returns>False if no stream to the member is available.</returns>
    bool TrySendOverStream(TIdentity destination, ReadOnlySpan<byte> data, bool isAnswer) => false;

    /// <summary>
    /// Called for each shared item that is new to the local member: metadata, a state, an event, or an answer
    /// to one of its own events. The default implementation does nothing.
    /// </summary>
    /// <param name="item">The item, with its content.</param>
    void Deliver(SharedItem<TIdentity> item) { }

    /// <summary>
    /// Schedules a timer. When it is due, the runtime must pass it to
    /// <see cref="SwimInstance{TIdentity}.HandleTimer"/> exactly once. It may be late, but must not be lost.
    /// </summary>
    /// <param name="timer">The timer to pass back to the instance.</param>
    /// <param name="after">The time until it is due.</param>
    void Schedule(SwimTimer<TIdentity> timer, TimeSpan after);
}
