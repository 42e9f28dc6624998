namespace Swim.Foca.Tests.Mixed;

/// <summary>
/// A member that follows R1 to R11 as they were before the amendments of R12, as one that runs foca does. It knows few others, so it looks at all
/// of them at each step.
/// </summary>
internal sealed class SeedMember : IMember
{
    private readonly VirtualNetwork _network;
    private readonly SwimConfig _config;
    private readonly IPacketFormat<FocaIdentity> _format;
    private readonly Dictionary<IPEndPoint, MemberRecord<FocaIdentity>> _records = [];
    private readonly Dictionary<IPEndPoint, (MemberRecord<FocaIdentity> Record, int Left)> _updates = [];
    private readonly Random _random;
    private readonly byte[] _buffer = new byte[1400];
    private ConnectionState _connection;
    private ushort _incarnation;
    private int _life;
    private uint _number;
    private FocaIdentity? _target;

    public SeedMember(
        VirtualNetwork network,
        FocaIdentity identity,
        SwimConfig config,
        FocaFormat format = FocaFormat.Bincode
    )
    {
        _network = network;
        _format = FocaProtocol.Create(format).CreateFormat();
        _config = config;
        _random = new Random(identity.EndPoint.Port);
        Identity = identity;
        network.Add(this);
    }

    public FocaIdentity Identity { get; private set; }

    public IEnumerable<MemberRecord<FocaIdentity>> Known => _records.Values;

    public IEnumerable<FocaIdentity> Active =>
        _records.Values.Where(record => record.IsActive).Select(record => record.Identity);

    public void Announce(FocaIdentity to) => Send(to, MessageKind.Announce);

    /// <summary>R6.1</summary>
    public void Leave()
    {
        Tell(Down(Identity));
        Gossip();
        End(ConnectionState.Defunct);
    }

    /// <summary>R6.3: what waits to be sent stays.</summary>
    public void Reuse()
    {
        End(ConnectionState.Idle);
        _incarnation = 0;
        Adjust();
    }

    /// <summary>R9</summary>
    public void Receive(byte[] data)
    {
        if (_format.Decode(data, PacketChannel.Datagram, out var packet) != SwimError.None)
        {
            return;
        }

        var header = packet.Header;
        var updates = packet.Updates.ToArray();

        if (
            header.Source.HasSameAddress(Identity)
            || (
                header.Destination != Identity
                && !(header.Kind == MessageKind.Announce && header.Destination.HasSameAddress(Identity))
            )
        )
        {
            return;
        }

        Apply(
            new MemberRecord<FocaIdentity>(header.Source, header.SourceIncarnation, MemberStatus.Alive, null)
        );

        // R9.4: also what is a TurnUndead itself is answered with one.
        if (!Active.Contains(header.Source))
        {
            if (header.Kind == MessageKind.TurnUndead)
            {
                Hear(0, MemberStatus.Down);
            }

            Send(header.Source, MessageKind.TurnUndead);
            return;
        }

        foreach (var update in updates)
        {
            Apply(update);
        }

        if (_connection == ConnectionState.Active)
        {
            Answer(header);
        }
    }

    private void Answer(in PacketHeader<FocaIdentity> header)
    {
        switch (header.Kind)
        {
            case MessageKind.Ping:
                Send(header.Source, MessageKind.Ack, header.ProbeNumber);
                break;
            case MessageKind.Ack when header.Source == _target && header.ProbeNumber == _number:
                _target = null;
                break;
            case MessageKind.PingReq when header.Named != Identity:
                Send(header.Named, MessageKind.IndirectPing, header.ProbeNumber, header.Source);
                break;
            case MessageKind.IndirectPing when header.Named != Identity:
                Send(header.Source, MessageKind.IndirectAck, header.ProbeNumber, header.Named);
                break;
            case MessageKind.IndirectAck when header.Named != Identity:
                Send(header.Named, MessageKind.ForwardedAck, header.ProbeNumber, header.Source);
                break;
            case MessageKind.Announce:
                Send(header.Source, MessageKind.Feed);
                break;
            case MessageKind.TurnUndead:
                Hear(0, MemberStatus.Down);
                break;
        }
    }

    /// <summary>R2, R3</summary>
    private void Apply(MemberRecord<FocaIdentity> update)
    {
        if (update.Identity == Identity)
        {
            Hear(update.Incarnation, update.Status);
            return;
        }

        // R3.4: an earlier generation of ours.
        if (update.Identity.HasSameAddress(Identity))
        {
            update = Down(update.Identity);
        }

        var address = update.Identity.EndPoint;

        if (
            !_records.TryGetValue(address, out var known)
            || (known.Identity == update.Identity && MemberRecord.supersedes(true, known, update))
            || (known.Identity != update.Identity && update.Identity.WinsAddressConflict(known.Identity))
        )
        {
            _records[address] = update;
            Tell(update);
            Adjust();

            if (update.Status == MemberStatus.Down)
            {
                _network.After(_config.RemoveDownAfter, () => Forget(update));
            }
        }
    }

    /// <summary>R7.6: nothing remains.</summary>
    private void Forget(MemberRecord<FocaIdentity> down)
    {
        var address = down.Identity.EndPoint;

        if (_records.TryGetValue(address, out var known) && known == down)
        {
            _records.Remove(address);
        }
    }

    /// <summary>R5: an update about us.</summary>
    private void Hear(ushort incarnation, MemberStatus status)
    {
        if (status == MemberStatus.Suspect && incarnation < ushort.MaxValue)
        {
            _incarnation = incarnation < _incarnation ? _incarnation : (ushort)(incarnation + 1);
            Gossip();
        }
        else if (status != MemberStatus.Alive)
        {
            Renew();
        }
    }

    /// <summary>R5.3, R6.2: the new identity begins Idle, even if active members are known.</summary>
    private void Renew()
    {
        if (!Identity.TryRenew(out var renewed))
        {
            End(ConnectionState.Defunct);
            return;
        }

        if (_connection != ConnectionState.Defunct)
        {
            Tell(Down(Identity));
        }

        Identity = renewed;
        _incarnation = 0;
        End(ConnectionState.Idle);
        Gossip();
    }

    /// <summary>R4</summary>
    private void Adjust()
    {
        if (_connection == ConnectionState.Idle && Active.Any())
        {
            _connection = ConnectionState.Active;
            Every(_config.ProbePeriod, Probe);
            Every(_config.PeriodicGossip!.Value.Frequency, GossipNews);
            Every(_config.PeriodicAnnounceToDown!.Value.Frequency, AnnounceToDown);
        }
        else if (_connection == ConnectionState.Active && !Active.Any())
        {
            End(ConnectionState.Idle);
        }
    }

    /// <summary>The pending timers end.</summary>
    private void End(ConnectionState connection)
    {
        _connection = connection;
        _life++;
        _target = null;
    }

    private void Every(TimeSpan period, Action action)
    {
        var life = _life;

        void Fire()
        {
            if (life == _life)
            {
                action();
                _network.After(period, Fire);
            }
        }

        _network.After(period, Fire);
    }

    /// <summary>R7, without helpers of its own: there are too few members.</summary>
    private void Probe()
    {
        if (
            _target is { } failed
            && _records.TryGetValue(failed.EndPoint, out var known)
            && known.Identity == failed
        )
        {
            var suspicion = new MemberRecord<FocaIdentity>(
                failed,
                known.Incarnation,
                MemberStatus.Suspect,
                null
            );
            Apply(suspicion);
            var life = _life;
            _network.After(_config.SuspectToDownAfter, () => Expire(suspicion, life));
        }

        _number++;
        var active = Active.ToArray();
        _target = active[_random.Next(active.Length)];
        Send(_target.Value, MessageKind.Ping, _number);
    }

    /// <summary>R7.5: the member is told whatever became of the suspicion.</summary>
    private void Expire(MemberRecord<FocaIdentity> suspicion, int life)
    {
        if (life != _life || !_records.TryGetValue(suspicion.Identity.EndPoint, out var known))
        {
            return;
        }

        if (known.Identity == suspicion.Identity && known.Incarnation == suspicion.Incarnation)
        {
            Apply(Down(suspicion.Identity));
        }

        Send(suspicion.Identity, MessageKind.TurnUndead);
    }

    private void GossipNews()
    {
        if (_updates.Count > 0)
        {
            Gossip();
        }
    }

    private void AnnounceToDown()
    {
        foreach (var record in _records.Values.Where(record => !record.IsActive).ToArray())
        {
            Announce(record.Identity);
        }
    }

    private void Gossip()
    {
        foreach (var member in Active.ToArray())
        {
            Send(member, MessageKind.Gossip);
        }
    }

    private void Tell(MemberRecord<FocaIdentity> update) =>
        _updates[update.Identity.EndPoint] = (update, _config.MaxTransmissions);

    private void Send(FocaIdentity to, MessageKind kind, uint number = 0, FocaIdentity named = default)
    {
        var header = new PacketHeader<FocaIdentity>(Identity, _incarnation, to, kind, named, number, 0);
        var updates = kind switch
        {
            MessageKind.Feed => _records
                .Values.Where(record => record.IsActive && record.Identity != to)
                .ToArray(),
            MessageKind.Announce or MessageKind.TurnUndead => [],
            _ => TakeUpdates(),
        };
        Assert.True(_format.TryEncode(Packet.create(header, updates, default), _buffer, out var length));
        _network.Send(Identity, to, _buffer.AsSpan(0, length));
    }

    private MemberRecord<FocaIdentity>[] TakeUpdates()
    {
        var taken = _updates.ToArray();

        foreach (var (address, (record, left)) in taken)
        {
            if (left > 1)
            {
                _updates[address] = (record, left - 1);
            }
            else
            {
                _updates.Remove(address);
            }
        }

        return [.. taken.Select(update => update.Value.Record)];
    }

    private static MemberRecord<FocaIdentity> Down(FocaIdentity identity) =>
        new(identity, 0, MemberStatus.Down, null);
}
