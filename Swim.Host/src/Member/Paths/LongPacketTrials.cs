namespace Swim.Host;

/// <summary>
/// R16.11: detects that a path drops long TCP packets, as a tunnel with a small MTU does. A connection on such a path hangs from its first long packet on, and
/// the sender gets no error.
/// <para>
/// A <i>trial</i> sends a long Ping over a new connection. While that Ping has no answer, the trial sends short Pings, the <i>controls</i>, over a second,
/// <i>narrow</i> connection, which uses only short TCP packets. A pause, an outage and a slow link delay the controls too, so if only the controls are
/// answered, the length is the cause.
/// </para>
/// </summary>
internal sealed class LongPacketTrials(HostedMember member, PathTable table) : Feature
{
    // The probe number that marks a trial's Pings. A member that receives such a Ping begins a trial in the opposite direction.
    private const uint PingNumber = 1;

    // The length of the long Ping, which exceeds a jumbo frame.
    private const int LongBytes = 9100;

    private const int ControlsOfSuspicion = 3;
    private const int ControlsOfProof = 10;
    private const int MaxTrials = 16;
    private const int MaxAwaited = 64;

    // How long a request may go unanswered before a trial begins. A leaving member has less than two seconds, so the first verdict must come within a second.
    private static readonly TimeSpan AnswerTime = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MinGap = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan MaxGap = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ControlTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan TrialInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetrialPeriod = TimeSpan.FromSeconds(10);

    private readonly Dictionary<NodeIdentity, (int Requests, long Until)> _awaited = [];
    private readonly List<Trial> _trials = [];

    // The paths that lose long packets. In each RetrialPeriod, one of these paths gets a new trial.
    private readonly Queue<PeerPath> _lossyPaths = [];
    private long _retrialAt = MemberClock.Never;

    private long Now => member.Clock.Now;

    /// <summary>Records a request that was sent over this member's own stream. If no answer comes in time, the stream may hang, and a trial begins.</summary>
    public void NoteRequest(NodeIdentity to)
    {
        if (_awaited.TryGetValue(to, out var awaited))
        {
            _awaited[to] = (awaited.Requests + 1, awaited.Until);
        }
        else if (_awaited.Count < MaxAwaited)
        {
            _awaited[to] = (1, member.Clock.After(AnswerTime));
            DueAt = Math.Min(DueAt, _awaited[to].Until);
        }
    }

    /// <summary>Begins a trial of the path to a member, unless a trial has just ended or the path is already known to lose long packets.</summary>
    public void BeginTrialIfDue(NodeIdentity other)
    {
        if (
            member.IsActive(other)
            && table.FindOrAdd(other) is { LongPackets: LongPackets.Pass, Dials.Any: false } path
            && Now >= path.NextTrialAt
        )
        {
            Begin(path);
        }
    }

    /// <summary>Reports again that the path to a member loses long packets, because a channel may have been created after the verdict.</summary>
    public void RepeatVerdict(NodeIdentity other)
    {
        if (table.Find(other) is { LongPackets: not LongPackets.Pass })
        {
            member.Notice(new Finding.LongPacketsJudged(other, AreLost: true));
        }
    }

    /// <summary>Handles a packet that came over a stream, and returns whether the packet belongs to a trial.</summary>
    public bool TryHandle(in PacketHeader<NodeIdentity> header, StreamConnection connection)
    {
        if (connection.DedicatedTo is not null)
        {
            // A member that has left gets a TurnUndead in place of an Ack.
            if (header.Kind is MessageKind.Ack or MessageKind.TurnUndead)
            {
                OnAnswer(header.Source, connection);
            }

            return true;
        }

        if (header is { Kind: MessageKind.Ping, ProbeNumber: PingNumber })
        {
            BeginTrialIfDue(header.Source);
            return true;
        }

        if (!connection.IsIncoming && _awaited.Remove(header.Source, out var awaited) && awaited.Requests > 1)
        {
            _awaited[header.Source] = (awaited.Requests - 1, member.Clock.After(AnswerTime));
        }

        return false;
    }

    public override void Tick()
    {
        foreach (var (other, _) in _awaited.Where(pair => pair.Value.Until <= Now).ToList())
        {
            _awaited.Remove(other);
            BeginTrialIfDue(other);
        }

        if (Now >= _retrialAt)
        {
            TryNextAgain();
        }

        _trials.FindAll(trial => trial.DueAt <= Now).ForEach(Advance);
        DueAt = _awaited
            .Values.Select(awaited => awaited.Until)
            .Concat(_trials.Select(trial => trial.DueAt))
            .Append(_retrialAt)
            .Min();
    }

    private void Begin(PeerPath path)
    {
        if (member.Options.Streams && _trials.Count < MaxTrials && !_trials.Exists(one => one.Path == path))
        {
            _trials.Add(new Trial(path));
            DueAt = 0;
        }
    }

    private void TryNextAgain()
    {
        var path = _lossyPaths.Dequeue();

        if (
            path.LongPackets != LongPackets.Pass
            && member.IsActive(path.Peer)
            && table.Find(path.Peer) == path
        )
        {
            _lossyPaths.Enqueue(path);
            _retrialAt = member.Clock.After(RetrialPeriod);
            Begin(path);
            return;
        }

        Judge(path, LongPackets.Pass);
        _retrialAt = _lossyPaths.Count > 0 ? Now : MemberClock.Never;
    }

    private void Advance(Trial trial)
    {
        var peer = trial.Path.Peer;

        if (!trial.HasBegun)
        {
            (trial.HasBegun, trial.DueAt) = (true, member.Clock.After(HeadStart));
            new PathPacket(member, peer)
            {
                Number = PingNumber,
                MinLength = LongBytes,
                Purpose = StreamPurpose.Trial,
            }.Send();
        }
        else if (trial.AskedAt is null)
        {
            (trial.AskedAt, trial.DueAt) = (Now, member.Clock.After(ControlTimeout));
            new PathPacket(member, peer)
            {
                Number = PingNumber,
                Purpose = StreamPurpose.Control,
                Connection = trial.Connection,
            }.Send();
        }
        else
        {
            End(trial);
        }
    }

    private void OnAnswer(NodeIdentity sender, StreamConnection connection)
    {
        var path = table.Find(sender);
        var trial = _trials.Find(one => one.Path == path);

        if (
            connection.IsNarrow
            && trial?.AskedAt is { } askedAt
            && (trial.Connection ?? connection) == connection
        )
        {
            trial.Connection = connection;
            OnControlAnswered(trial, Now - askedAt);
            return;
        }

        member.Close(connection);

        // The answer to the long Ping counts however late it comes.
        if (!connection.IsNarrow && path is not null)
        {
            Judge(path, LongPackets.Pass);

            if (trial is not null)
            {
                End(trial);
            }
        }
    }

    private void OnControlAnswered(Trial trial, long took)
    {
        // The first control sets the gap, because its time includes the opening of a connection, which the long Ping needs too.
        trial.Gap ??= Math.Clamp(4 * took, MinGap.Ticks, MaxGap.Ticks);
        trial.WasDelayed |= took >= trial.Gap;
        (trial.AskedAt, trial.DueAt) = (null, Now + trial.Gap.Value);
        DueAt = Math.Min(DueAt, trial.DueAt);
        trial.Controls++;

        if (trial is { Controls: ControlsOfSuspicion, Path.LongPackets: LongPackets.Pass })
        {
            Judge(trial.Path, LongPackets.SeemLost);
        }
        else if (trial.Controls == ControlsOfProof)
        {
            End(trial);
            Judge(trial.Path, trial.WasDelayed ? trial.Path.LongPackets : LongPackets.AreLost);
        }
    }

    private void End(Trial trial)
    {
        _trials.Remove(trial);
        trial.Path.OnTrialEnded(nextTrialAt: member.Clock.After(TrialInterval));

        if (trial.Connection is { } connection)
        {
            member.Close(connection);
        }
    }

    private void Judge(PeerPath path, LongPackets verdict)
    {
        var wereLost = path.LongPackets != LongPackets.Pass;
        var areLost = verdict != LongPackets.Pass;
        var hasFailedBefore = path.LongPackets == LongPackets.AreLost;
        path.OnVerdict(verdict);

        // Random loss can hold up the one long Ping of a trial, so the operator is told only when a second trial fails too.
        if (verdict == LongPackets.AreLost && hasFailedBefore)
        {
            var text =
                $"Long TCP packets to {path.Peer.EndPoint} get lost, while short ones arrive. The MTU of the network between is too small for them, as in a tunnel or a VPN. Lower the MTU of the machines' interfaces, or let the ICMP errors about long packets pass. Until then, messages travel as datagrams, which carry far fewer.";
            member.Notice(new Finding.Warning(SwimHintKind.LongPacketsLost, text));
        }

        if (areLost == wereLost)
        {
            return;
        }

        if (areLost && !_lossyPaths.Contains(path))
        {
            _lossyPaths.Enqueue(path);
        }

        // When a path passes long packets again, the next path is tried at once, because it has probably recovered too.
        if (_lossyPaths.Count > 0)
        {
            _retrialAt = areLost ? Math.Min(_retrialAt, member.Clock.After(RetrialPeriod)) : Now;
            DueAt = Math.Min(DueAt, _retrialAt);
        }

        member.Notice(new Finding.LongPacketsJudged(path.Peer, areLost));

        if (areLost)
        {
            member.Notice(new Finding.StreamFailed(path.Peer, RetryAt: Now));
        }
    }

    private sealed class Trial(PeerPath path)
    {
        public PeerPath Path => path;

        public bool HasBegun { get; set; }

        public long DueAt { get; set; }

        /// <summary>The connection of the controls, once the first is answered.</summary>
        public StreamConnection? Connection { get; set; }

        /// <summary>When the unanswered control was sent; null if no control is unanswered.</summary>
        public long? AskedAt { get; set; }

        /// <summary>How many controls were answered.</summary>
        public int Controls { get; set; }

        /// <summary>The time between an answer and the next control.</summary>
        public long? Gap { get; set; }

        /// <summary>Whether a control took so long that the network may lose packets of any length.</summary>
        public bool WasDelayed { get; set; }
    }
}
