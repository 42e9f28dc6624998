namespace Swim.Host;

/// <content>The packets that arrive and leave, as datagrams and over streams.</content>
internal sealed partial class HostedMember : IGuardedMember
{
    /// <summary>R16.8: how Announces travel, as datagrams may not get through.</summary>
    private enum Announces
    {
        AsDatagrams,
        OverStreams,
        Both,
    }

    /// <summary>Without probes over streams (R16.5) a member that joined over one would not stay.</summary>
    public bool CanDoWithoutDatagrams => Options.Streams && Instance.Config.Syncs;

    public PeerPaths Paths => field ??= new(this);

    public Judge Judge => field ??= new(this);

    /// <summary>Says whether a segment leaves. Tests replace it, because they cannot read an encrypted datagram.</summary>
    public Predicate<ChannelSegment> CarriesSegment { get; set; } = _ => true;

    private Referrals Referrals => field ??= new(this);

    public void ReceiveDatagram(Moment now, ReadOnlySpan<byte> envelope, NodeIdentity source)
    {
        SetTime(now);

        // An empty datagram is another member's check whether this port is open (R20.11), and no packet.
        if (!Admits(source, OutsiderRole.Sender) || envelope.IsEmpty)
        {
            return;
        }

        // A notice goes to where a packet came from, so it does not show that datagrams reach this member's address.
        if (
            Guard.IsOff
            || envelope.Length <= Envelope.TagSize
            || envelope[Envelope.TagSize] != Envelope.NoticeKind
        )
        {
            Paths.NoteDatagram();
        }

        var refusal = Open(envelope, source, null);

        foreach (var feature in _features)
        {
            feature.Arrived(source, refusal);
        }
    }

    public void ReceiveFrame(Moment now, ReadOnlySpan<byte> envelope, StreamConnection connection)
    {
        SetTime(now);
        CloseIfRefused(Open(envelope, default, connection), connection);
    }

    /// <summary>Closes a stream whose next frames would be refused too.</summary>
    public void CloseIfRefused(SwimError refusal, StreamConnection connection)
    {
        if (
            refusal
            is SwimError.Decode
                or SwimError.MalformedPacket
                or SwimError.DataTooBig
                or SwimError.ForeignCluster
                or SwimError.NotEncrypted
                or SwimError.UnknownKey
                or SwimError.Forged
        )
        {
            Close(connection);
        }
    }

    /// <summary>R16.3: a frame to that member was not written.</summary>
    public void StreamFailed(Moment now, NodeIdentity destination)
    {
        SetTime(now);
        Paths.Carriers.OnTcpFailed(destination);
    }

    /// <summary>Tells the instance and the features that a frame was not written. No step may be in progress.</summary>
    public void ReportFailedStream(NodeIdentity destination)
    {
        Instance.StreamFailed(destination, Runtime);
        Notice(new Finding.StreamFailed(destination, Paths.RetryAt(destination)));
    }

    public void AnnounceOverStream(NodeIdentity seed) =>
        Instance.Announce(seed, new Route(this, Announces.OverStreams));

    public void SendSegment(NodeIdentity destination, ChannelSegment segment)
    {
        if (!IsStopped && CarriesSegment(segment))
        {
            SendDatagram(destination, segment.ToPacket());
        }
    }

    public void SendDatagram(NodeIdentity to, ReadOnlySpan<byte> packet, bool isNewFlow = false)
    {
        var envelope = Guard.Wrap(to, packet, PacketChannel.Datagram);
        Seeds.NoteSent(to, PacketChannel.Datagram);

        if ((isNewFlow || Seeds.IsIndirect(to)) && !IsOutOfReach(to, null))
        {
            _effects.SendDatagram(to, envelope, isNewFlow: true);
        }
        else
        {
            Send(to, envelope, null);
        }
    }

    /// <summary>Sends a packet over the given connection, or else over a TCP connection that this member opens. Returns the connection; null if there is none.</summary>
    public StreamConnection? SendFrame(
        NodeIdentity to,
        ReadOnlySpan<byte> packet,
        StreamConnection? over,
        StreamPurpose purpose
    )
    {
        if (over is { IsOfDatagrams: true })
        {
            Paths.Carriers.Datagrams.Send(to, packet, over);
            return over;
        }

        if (IsOutOfReach(to, over) || (over is null && !Paths.TryDial(to, purpose)))
        {
            return null;
        }

        Seeds.NoteSent(to, PacketChannel.Stream);
        return _effects.SendFrame(to, Guard.Wrap(to, packet, PacketChannel.Stream), over, purpose);
    }

    public void Close(StreamConnection connection)
    {
        if (connection.IsOfDatagrams)
        {
            Paths.Carriers.Datagrams.Close(connection);
        }
        else
        {
            _effects.Close(connection);
        }
    }

    private void Carry(ChannelSegment segment)
    {
        if (!Admits(segment.Sender, OutsiderRole.Advertised) || segment.Sender.HasSameAddress(Identity))
        {
            return;
        }

        if (segment.IsOfStream)
        {
            Paths.Carriers.Datagrams.Received(segment);
            return;
        }

        foreach (var feature in _features)
        {
            feature.Carried(segment);
        }
    }

    private SwimError Open(ReadOnlySpan<byte> envelope, NodeIdentity source, StreamConnection? connection)
    {
        var error = Guard.Open(envelope, source, connection, out var packet);
        CountRefusal(error, envelope.Length);
        return packet.IsEmpty ? error : Handle(packet, connection);
    }

    bool IGuardedMember.IsActive(NodeIdentity other) => Snapshot.StandingOf(other) == Standing.Active;

    void IGuardedMember.TryAddress(NodeIdentity newcomer) =>
        new PathPacket(this, newcomer) { Purpose = StreamPurpose.Announce }.Send();

    void IGuardedMember.NoteHello(NodeIdentity sender, StreamConnection? connection) =>
        Referrals.OnHello(sender);

    void IGuardedMember.CountCopy() => Telemetry.Refused(SwimError.Replayed);

    void IGuardedMember.TakeKeys(KeyState keys) => Notice(new Finding.LaterKeys(keys));

    void IGuardedMember.TakeNotice(PacketNotice notice, NodeIdentity source) =>
        Notice(new Finding.Notice(notice, source));

    public SwimError Handle(ReadOnlySpan<byte> packet, StreamConnection? connection)
    {
        if (connection is null && !Guard.IsOff && ChannelSegment.Read(packet) is { } segment)
        {
            Carry(segment);
            return SwimError.None;
        }

        if (
            SigningCodec.AnnounceIn(packet) is { } announce
            && PacketFrame.IsValid(packet)
            && IsIntercepted(announce, connection)
        )
        {
            // An own request that has come back does not show that a path to any other member works.
            return announce.Source == Identity ? SwimError.DataFromOurselves : SwimError.None;
        }

        var error = connection is null
            ? Instance.HandleData(packet, Runtime)
            : Instance.HandleStreamData(
                packet,
                new Route(this, default, connection, SigningCodec.HeaderOf(packet)?.Source)
            );
        CountRefusal(error, packet.Length);

        if (error != SwimError.None)
        {
            return error;
        }

        connection?.IsFromMember = true;
        Paths.NotePacket(packet, connection);

        foreach (var feature in _features)
        {
            feature.Accepted(packet, ChannelOf(connection));
        }

        return SwimError.None;
    }

    public void Send(NodeIdentity destination, ReadOnlySpan<byte> envelope, StreamConnection? connection)
    {
        if (IsOutOfReach(destination, connection))
        {
            return;
        }

        if (connection is not null)
        {
            _effects.SendFrame(destination, envelope, connection, StreamPurpose.Exchange);
        }
        else if (!_effects.SendDatagram(destination, envelope))
        {
            Notice(new Finding.SocketFault(EvidenceKind.OwnSendFailure, destination));
        }
    }

    public static PacketChannel ChannelOf(StreamConnection? connection) =>
        connection is null ? PacketChannel.Datagram : PacketChannel.Stream;

    private bool IsIntercepted(PacketHeader<NodeIdentity> announce, StreamConnection? connection) =>
        (!Guard.IsOff && Networks.Allows(announce.Source) && Referrals.TryHandle(announce, connection))
        || (
            Instance.ConnectionState == ConnectionState.Idle
            && _features.Any(feature => feature.InterceptsAnnounce(announce.Source, ChannelOf(connection)))
        );

    /// <summary>
    /// Nothing is sent outside the allowed networks (R18.6); an open connection has passed that check. And a member that waits on loopback
    /// for an address must not make itself known to other machines by that.
    /// </summary>
    private bool IsOutOfReach(NodeIdentity destination, StreamConnection? connection) =>
        (connection is null && !Admits(destination, OutsiderRole.Seed))
        || (Options.ChoosesAddress && IsLoopback(Identity) && !IsLoopback(destination));

    private static bool IsLoopback(NodeIdentity member) =>
        member.IsIPv4 ? (uint)member.AddressBits >> 24 == 127 : member.AddressBits == 1;

    private void CountRefusal(SwimError reason, int length)
    {
        if (reason != SwimError.None)
        {
            Telemetry.Refused(reason);
            Log.Refused(Logger, length, reason);
        }
    }

    /// <summary>Carries out the effects of a step. If an asker's packet came over a connection, its answers go back over that.</summary>
    private sealed class Route(
        HostedMember member,
        Announces announces = Announces.AsDatagrams,
        StreamConnection? connection = null,
        NodeIdentity? asker = null
    ) : ISwimRuntime<NodeIdentity>
    {
        public void SendTo(NodeIdentity destination, ReadOnlySpan<byte> data)
        {
            if (destination == asker)
            {
                member.SendFrame(destination, data, connection, StreamPurpose.Exchange);
                return;
            }

            if (member.AsksRemovedMember(destination, data))
            {
                return;
            }

            var transports = announces switch
            {
                Announces.OverStreams => Transports.Stream,
                Announces.Both when IsAnnounce(data) => Transports.Both,
                _ => member.Paths.Carriers.TransportsOf(destination, data),
            };

            if (transports.HasFlag(Transports.Stream))
            {
                var purpose = IsAnnounce(data) ? StreamPurpose.Announce : StreamPurpose.Copy;
                member.SendFrame(destination, data, null, purpose);
            }

            if (transports.HasFlag(Transports.Datagram))
            {
                member.SendDatagram(destination, data);
            }
        }

        public bool TrySendOverStream(NodeIdentity destination, ReadOnlySpan<byte> data, bool isAnswer)
        {
            var isProbe = SigningCodec.HeaderOf(data)?.Kind == MessageKind.Ping;

            // A probe takes a stream only because its datagram may have been blocked.
            if (member.Guard.IsOff || (isProbe && !member.Options.Streams))
            {
                return false;
            }

            var over = isAnswer ? connection : null;

            if (over is null && !isProbe)
            {
                member.Paths.Carriers.Send(destination, data);
            }
            else
            {
                member.SendFrame(
                    destination,
                    data,
                    over,
                    isProbe ? StreamPurpose.Probe : StreamPurpose.Exchange
                );
            }

            return true;
        }

        public void Schedule(SwimTimer<NodeIdentity> timer, TimeSpan after) =>
            member._timers.Add(timer, member.Clock.After(after));

        public void Notify(in SwimEvent<NodeIdentity> occurred) => member.Tell(occurred);

        public void Deliver(SharedItem<NodeIdentity> item) => member.Deliver(item);

        private static bool IsAnnounce(ReadOnlySpan<byte> packet) =>
            SigningCodec.AnnounceIn(packet) is not null;
    }
}
