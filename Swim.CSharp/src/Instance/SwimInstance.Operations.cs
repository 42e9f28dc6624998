using Swim.Core;

namespace Swim;

/// <content>The operations: requests of the caller, packets that arrive, and timers that are due.</content>
public sealed partial class SwimInstance<TIdentity>
{
    /// <summary>Sends a request to join the cluster that <paramref name="destination"/> belongs to.</summary>
    /// <remarks>
    /// The request is one packet, which can be lost. Repeat the call about once a second until
    /// <see cref="HandleData"/> has accepted a packet, and whenever <see cref="ConnectionState"/> is Idle.
    /// </remarks>
    /// <param name="destination">The member to ask. Only its address needs to be right.</param>
    /// <param name="runtime">The runtime that sends packets, schedules timers and receives events.</param>
    /// <exception cref="SwimException">
    /// <see cref="SwimError.NotConnected"/>: the local member has left the cluster.
    /// </exception>
    public void Announce(TIdentity destination, ISwimRuntime<TIdentity> runtime)
    {
        ThrowIfDefault(destination);
        Ask(Event<TIdentity>.NewAnnounceTo(destination), runtime);
    }

    /// <summary>
    /// Sends pending membership updates and custom broadcasts to a few active members immediately.
    /// </summary>
    /// <param name="runtime">The runtime that sends packets, schedules timers and receives events.</param>
    /// <exception cref="SwimException">
    /// <see cref="SwimError.NotConnected"/>: the local member has left the cluster.
    /// </exception>
    public void Gossip(ISwimRuntime<TIdentity> runtime) => Ask(Event<TIdentity>.GossipNow, runtime);

    /// <summary>
    /// Sends pending custom broadcasts, without membership updates, to a few active members that the
    /// broadcast handler accepts as receivers.
    /// </summary>
    /// <param name="runtime">The runtime that sends packets, schedules timers and receives events.</param>
    /// <exception cref="SwimException">
    /// <see cref="SwimError.NotConnected"/>: the local member has left the cluster.
    /// </exception>
    public void Broadcast(ISwimRuntime<TIdentity> runtime)
    {
        Ask(Event<TIdentity>.BroadcastNow, runtime);
        _longBroadcasts.AreSentAlone = true;
    }

    /// <summary>Leaves the cluster: declares the local member Down and informs a few other members.</summary>
    /// <remarks>
    /// Until <see cref="ChangeIdentity"/> or <see cref="ReuseDownIdentity"/> is called, the member only
    /// answers pings and announcements, with its own Down record.
    /// </remarks>
    /// <param name="runtime">The runtime that sends packets, schedules timers and receives events.</param>
    public void LeaveCluster(ISwimRuntime<TIdentity> runtime) => Ask(Event<TIdentity>.LeaveCluster, runtime);

    /// <summary>Switches the local member to a new identity, and declares the previous one Down.</summary>
    /// <remarks>
    /// The event <see cref="SwimEventKind.Active"/> reports that an active member has accepted the new
    /// identity. At the same address, the new identity must win over the current one, for example by a higher
    /// generation.
    /// </remarks>
    /// <example>
    /// To change a field of your own identity, also raise its generation:
    /// <code>member.ChangeIdentity(member.Identity with { Zone = "west", Generation = member.Identity.Generation + 1 }, runtime);</code>
    /// </example>
    /// <param name="identity">The identity to continue with.</param>
    /// <param name="runtime">The runtime that sends packets, schedules timers and receives events.</param>
    /// <exception cref="SwimException">
    /// <see cref="SwimError.SameIdentity"/>: the identity is the current one, or has its address and does not win over it.
    /// </exception>
    /// <exception cref="ArgumentException">The identity breaks a rule of <see cref="IIdentity{TSelf}"/>, which the message names.</exception>
    public void ChangeIdentity(TIdentity identity, ISwimRuntime<TIdentity> runtime)
    {
        ThrowIfDefault(identity);
        ArgumentNullException.ThrowIfNull(runtime);
        RequireContract(identity, _protocol.Codec);
        var identities = _driver.Rules.Identities;

        // R6.2
        if (identities.SameAddress(identity, Identity) && !identities.WinsAddressConflict(identity, Identity))
        {
            throw new SwimException(
                SwimError.SameIdentity,
                "At the same address, the identity must win over the current one, or all other members would report this member as down. Raise its generation."
            );
        }

        AssumeIdentity(identity, runtime);
    }

    /// <summary>Changes the identity even if the new one loses. A host needs that when all other members have refused its current identity (R18.4).</summary>
    internal void AssumeIdentity(TIdentity identity, ISwimRuntime<TIdentity> runtime) =>
        Ask(Event<TIdentity>.NewChangeIdentity(identity), runtime);

    /// <summary>
    /// Lets a Defunct member take part in the cluster again. Call <see cref="Announce"/> afterwards.
    /// </summary>
    /// <remarks>
    /// The member renews its identity if the identity type supports that. Otherwise it keeps the identity,
    /// which other members accept once they have forgotten it. It suffices to announce to one of them.
    /// </remarks>
    /// <param name="runtime">The runtime that sends packets, schedules timers and receives events.</param>
    /// <exception cref="SwimException"><see cref="SwimError.NotUndead"/>: this member is not Defunct.</exception>
    public void ReuseDownIdentity(ISwimRuntime<TIdentity> runtime) =>
        Ask(Event<TIdentity>.ReuseDownIdentity, runtime);

    /// <summary>
    /// Merges member records into the local table, such as the <see cref="MembershipState"/> of another
    /// instance or of an earlier run.
    /// </summary>
    /// <remarks>Corresponds to foca's <c>apply_many</c>.</remarks>
    /// <param name="members">The records, applied in their order.</param>
    /// <param name="disseminate">
    /// Whether to gossip the records that change the table; false if all members know them already.
    /// </param>
    /// <param name="runtime">The runtime that sends packets, schedules timers and receives events.</param>
    /// <exception cref="SwimException">
    /// <see cref="SwimError.NoRoom"/>: <see cref="SwimConfig.MaxMembers"/> are known, and none can be
    /// displaced.
    /// </exception>
    public void ApplyMany(
        IEnumerable<MemberRecord<TIdentity>> members,
        bool disseminate,
        ISwimRuntime<TIdentity> runtime
    )
    {
        ArgumentNullException.ThrowIfNull(members);
        var records = members.Select(CheckedRecord).ToArray();
        Ask(Event<TIdentity>.NewApplyMany(records, disseminate), runtime);
    }

    /// <summary>
    /// Passes a custom broadcast to the local broadcast handler, and queues it for gossip if the handler
    /// reports it as new.
    /// </summary>
    /// <remarks>The queue has no bound, so slow down while <see cref="CustomBroadcastBacklog"/> grows.</remarks>
    /// <param name="data">
    /// The broadcast, from 1 to <see cref="MaxBroadcastSize"/> bytes; it is copied.
    /// </param>
    /// <returns>Whether the handler reported the broadcast as new.</returns>
    /// <exception cref="SwimException">
    /// <see cref="SwimError.MalformedPacket"/>: the broadcast is empty. <see cref="SwimError.DataTooBig"/>:
    /// it fits in no packet. <see cref="SwimError.CustomBroadcast"/>: the handler rejects it, or there is no
    /// handler.
    /// </exception>
    public bool AddBroadcast(ReadOnlySpan<byte> data)
    {
        if (data.IsEmpty)
        {
            throw new SwimException(SwimError.MalformedPacket, "The data must have at least 1 byte.");
        }

        if (data.Length > MaxBroadcastSize)
        {
            throw new SwimException(
                SwimError.DataTooBig,
                $"The data has {data.Length} bytes, but a packet of {Config.MaxPacketSize} bytes has room for {MaxBroadcastSize}."
            );
        }

        using var _ = Enter();
        var verdict = _broadcasts.Receive(data, isLocal: true, default, out var key);

        if (verdict == BroadcastVerdict.Invalid)
        {
            throw new SwimException(
                SwimError.CustomBroadcast,
                _broadcasts is NoBroadcasts<TIdentity>
                    ? "Custom broadcasts need a handler: give one to SwimNode.Start or AddBroadcastHandler, or make an instance with WithCustomBroadcast."
                    : "The broadcast handler rejects the data."
            );
        }

        if (key is null)
        {
            return false;
        }

        _driver.Handle(Event<TIdentity>.NewBroadcastAccepted(key, data.ToArray()));
        _longBroadcasts.NoteAdded(data.Length);
        return true;
    }

    /// <summary>Handles a timer that the instance scheduled and that is now due.</summary>
    /// <param name="timer">The timer, as <see cref="ISwimRuntime{TIdentity}.Schedule"/> was given it.</param>
    /// <param name="runtime">The runtime that sends packets, schedules timers and receives events.</param>
    /// <returns>
    /// <see cref="SwimError.None"/>, or an error of the host: <see cref="SwimError.IncompleteProbeCycle"/> if
    /// it lost or delayed a timer, or <see cref="SwimError.NotConnected"/> if it passed a timer that was not
    /// scheduled. <see cref="SwimError.DataTooBig"/> reports once that a custom broadcast has fitted no packet to
    /// any member for 120 probe periods, although the timer was handled.
    /// </returns>
    /// <exception cref="ArgumentException">The timer is the default value.</exception>
    public SwimError HandleTimer(SwimTimer<TIdentity> timer, ISwimRuntime<TIdentity> runtime)
    {
        ArgumentNullException.ThrowIfNull(runtime);

        var inner = timer.Inner
            ?? throw new ArgumentException("The timer must be one that Schedule was given.", nameof(timer));

        using var _ = Enter();
        var error = Handle(Event<TIdentity>.NewTimerFired(inner), runtime);
        return error == SwimError.None && inner.IsProbeRandomMember
            ? _longBroadcasts.CountPeriod(_driver.Rules, _driver.State)
            : error;
    }

    // R9
    /// <summary>
    /// Handles a received datagram. An invalid packet returns an error code and never throws.
    /// </summary>
    /// <param name="data">The bytes of the packet, read only during the call.</param>
    /// <param name="runtime">The runtime that sends packets, schedules timers and receives events.</param>
    /// <returns>
    /// <see cref="SwimError.None"/>, or the reason why the packet was rejected. A rejected packet leaves the
    /// state unchanged, with two exceptions: with <see cref="SwimError.CustomBroadcast"/> the updates before
    /// the broadcast were applied, and <see cref="SwimError.Encode"/> concerns the answer.
    /// </returns>
    public SwimError HandleData(ReadOnlySpan<byte> data, ISwimRuntime<TIdentity> runtime)
    {
        ArgumentNullException.ThrowIfNull(runtime);
        using var _ = Enter();

        return data.Length > _maxReceivedSize
            ? SwimError.DataTooBig
            : Receive(data, PacketChannel.Datagram, runtime);
    }

    /// <summary>
    /// Handles a packet that was received over a stream. An invalid packet returns an error code and never
    /// throws.
    /// </summary>
    /// <remarks>
    /// Any packet that this call sends over a stream is an answer, and may use the same stream.
    /// </remarks>
    /// <param name="data">The bytes of the packet, read only during the call.</param>
    /// <param name="runtime">The runtime that sends packets, schedules timers and receives events.</param>
    /// <returns>
    /// <see cref="SwimError.None"/>, or the reason why the packet was rejected, as for
    /// <see cref="HandleData"/>.
    /// </returns>
    public SwimError HandleStreamData(ReadOnlySpan<byte> data, ISwimRuntime<TIdentity> runtime)
    {
        ArgumentNullException.ThrowIfNull(runtime);
        using var _ = Enter();

        try
        {
            return data.Length > MaxStreamPacketSize
                ? SwimError.DataTooBig
                : Receive(data, PacketChannel.Stream, runtime);
        }
        finally
        {
            _effects.Asking = default;
        }
    }

    /// <summary>
    /// Reports that a packet could not be delivered over a stream, so that the member falls back to
    /// datagrams.
    /// </summary>
    /// <param name="peer">The member that the packet was for.</param>
    /// <param name="runtime">The runtime that sends packets, schedules timers and receives events.</param>
    /// <exception cref="ArgumentException">The identity is the default value.</exception>
    public void StreamFailed(TIdentity peer, ISwimRuntime<TIdentity> runtime)
    {
        ThrowIfDefault(peer);
        Ask(Event<TIdentity>.NewStreamFailed(peer), runtime);
    }

    /// <summary>
    /// Reports that the machine of a member has answered a datagram with "port unreachable", so that a crashed
    /// process is declared Down without waiting for its suspicion to time out.
    /// </summary>
    /// <remarks>
    /// Check the port when a member becomes Suspect. The report counts only if a probe of that member has
    /// failed during the suspicion, and a helper could not reach it either. Any other report changes nothing,
    /// and neither does any with <see cref="SwimConfig.DownIsFinal"/>.
    /// </remarks>
    /// <param name="peer">The member whose port is closed.</param>
    /// <param name="runtime">The runtime that sends packets, schedules timers and receives events.</param>
    /// <exception cref="ArgumentException">The identity is the default value.</exception>
    public void PortClosed(TIdentity peer, ISwimRuntime<TIdentity> runtime)
    {
        ThrowIfDefault(peer);
        Ask(Event<TIdentity>.NewPortReportedClosed(peer), runtime);
    }

    /// <summary>R14.13: reports that the connection to a member has ended, and that its ports are closed.</summary>
    internal void SuspectCrash(TIdentity peer, ISwimRuntime<TIdentity> runtime) =>
        Ask(Event<TIdentity>.NewCrashSuspected(peer), runtime);

    /// <summary>R8.8: whether an update or a shared item has more than half of its transmissions left.</summary>
    internal bool HasNews => Relaying.hasNews(_driver.Rules, _driver.State);

    /// <summary>R8.8: passes on the fresh updates and shared items.</summary>
    internal void PassOnNews(ISwimRuntime<TIdentity> runtime) => Ask(Event<TIdentity>.PassOnNews, runtime);

    private SwimError Receive(ReadOnlySpan<byte> data, PacketChannel channel, ISwimRuntime<TIdentity> runtime)
    {
        var error = _format.Decode(data, channel, out var packet);

        if (error != SwimError.None)
        {
            return error;
        }

        if (Screen is { } screen && !TryScreen(screen, ref packet))
        {
            return SwimError.OutsideNetworks;
        }

        ref readonly var header = ref Packet.header(packet);
        _listener.Received(header.Kind, data.Length);

        if (header.Kind >= MessageKind.Broadcast && Tap?.TryIntercept(packet, runtime) == true)
        {
            return SwimError.None;
        }

        if (channel == PacketChannel.Stream)
        {
            _effects.Asking = header.Source;
        }

        return Handle(Event<TIdentity>.NewPacketReceived(packet), runtime);
    }

    /// <summary>
    /// Reports that the host is running late, or has caught up. While it is late, the member suspects no
    /// other member and declares none Down, because their answers may be waiting unread.
    /// </summary>
    /// <remarks>
    /// A host is late if timers are overdue by more than <see cref="SwimConfig.ProbeRtt"/>, if the process
    /// was paused for that long, or if packets were dropped before they reached <see cref="HandleData"/>.
    /// Each call with false worsens the local health score by 1. So call the method once with false, before
    /// you handle the delayed packets and timers, and once with true when the host has caught up. It does
    /// nothing if <see cref="SwimConfig.MaxLocalHealth"/> is 0.
    /// </remarks>
    /// <param name="isHealthy">Whether the host keeps up.</param>
    /// <param name="runtime">The runtime that sends packets, schedules timers and receives events.</param>
    public void ObserveHealth(bool isHealthy, ISwimRuntime<TIdentity> runtime) =>
        Ask(Event<TIdentity>.NewHealthObserved(isHealthy), runtime);

    /// <summary>
    /// Changes the protocol parameters of the running member. <see cref="SwimConfig.CanBecome"/> says which
    /// changes are allowed.
    /// </summary>
    /// <param name="config">
    /// The new parameters, with the current <see cref="SwimConfig.ProbePeriod"/>, <see cref="SwimConfig.ProbeRtt"/>
    /// and <see cref="SwimConfig.DownIsFinal"/>, and without a periodic setting that is off now.
    /// </param>
    /// <exception cref="ArgumentException">A field is out of bounds; the message names it and its bound.</exception>
    /// <exception cref="SwimException">
    /// <see cref="SwimError.InvalidConfig"/>: the change needs a new instance. Nothing changed.
    /// </exception>
    public void SetConfig(SwimConfig config)
    {
        config.Validate();
        config = _protocol.Adapt(config);
        using var _ = Enter();

        if (_driver.SetConfig(config) != SwimError.None)
        {
            throw new SwimException(
                SwimError.InvalidConfig,
                "ProbePeriod, ProbeRtt and DownIsFinal cannot change, and periodic settings cannot be switched on, while the member runs."
            );
        }

        _effects.SetMaxPacketSize(config.MaxPacketSize);
        _maxReceivedSize = _protocol.MaxReceivedSize(config.MaxPacketSize);
    }
}
