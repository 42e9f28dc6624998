namespace Swim.Host;

/// <summary>
/// R16.11: moves this member's stream to one peer from TCP to datagrams, and back.
/// <para>
/// A TCP connection can hang without an error, as behind a tunnel that drops long packets. So the frames are kept until the peer has answered a Ping that
/// follows them. If TCP fails, or stays silent although the peer accepts a stream of datagrams, they are sent again over that stream. Each exchange may be
/// repeated without harm. A long Ping then tries TCP from time to time.
/// </para>
/// </summary>
internal sealed class PeerCarrier(HostedMember member, Carriers carriers, NodeIdentity peer)
{
    /// <summary>The number of the Pings that check a stream. They belong to no probe.</summary>
    public const uint PingNumber = 1;

    // The length of a long Ping, which exceeds a jumbo frame.
    private const int LongBytes = 9100;

    // As much as a stream can queue. A frame beyond it is not kept.
    private const int MaxKeptBytes = 1 << 20;

    // TCP needs several round trips to connect and to carry a long frame.
    private const int RoundTripsOfGrace = 8;
    private const int MaxDoublings = 5;

    // These three add up to the delay before datagrams take over. A leaving member has less than a second for that.
    private static readonly TimeSpan PingDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan AnswerTime = TimeSpan.FromMilliseconds(150);
    private static readonly TimeSpan MinGrace = TimeSpan.FromMilliseconds(200);

    // How long TCP has to answer while datagrams are in use. By then a connection that cannot be opened has failed.
    private static readonly TimeSpan RetryTime = TimeSpan.FromSeconds(5);

    // The frames that TCP has not confirmed. Just after a switch, those that only datagrams have carried.
    private readonly List<byte[]> _kept = [];
    private Stage _stage;
    private StreamConnection? _connection;
    private int _beforePing;
    private int _doublings;
    private long _enteredAt;
    private long _checkAt;
    private uint? _readAtEntry;
    private bool _hasTcpFailed;

    private enum Stage
    {
        /// <summary>TCP has confirmed all frames.</summary>
        Confirmed,
        Sent,
        Pinged,

        /// <summary>TCP has failed or is silent, and a stream of datagrams is being opened.</summary>
        Opening,

        /// <summary>The peer has accepted that stream, so it runs. TCP gets a last chance.</summary>
        Grace,

        /// <summary>Datagrams carry the frames, here and in the later stages. The TCP connection may still answer.</summary>
        Switched,
        Resting,

        /// <summary>A long Ping is under way on a new TCP connection.</summary>
        Retrying,
    }

    public long DueAt { get; private set; }

    public bool UsesDatagrams => _stage >= Stage.Switched;

    public bool WaitsForTcp => !UsesDatagrams && !_hasTcpFailed;

    /// <summary>Whether the peer's channel should use datagrams too, because TCP connects and then hangs.</summary>
    public bool AvoidsTcp
    {
        get;
        set
        {
            if (field != value)
            {
                field = value;
                member.Notice(new Finding.CarrierChosen(peer, value));
            }
        }
    }

    private bool IsTcpOpen => _connection is { IsClosed: false };

    public void Send(ReadOnlySpan<byte> packet)
    {
        if (_stage <= Stage.Switched && _kept.Sum(frame => frame.Length) + packet.Length <= MaxKeptBytes)
        {
            _kept.Add(packet.ToArray());
        }

        if (UsesDatagrams)
        {
            carriers.Datagrams.Send(peer, packet);
            return;
        }

        _connection = member.SendFrame(peer, packet, null, StreamPurpose.Exchange);

        if (_stage == Stage.Confirmed)
        {
            Enter(Stage.Sent, PingDelay);
        }

        if (member.Paths.FailsToDial(peer))
        {
            TryFallBack();
        }
    }

    /// <summary>Sends a long Ping, unless TCP is being checked already or has just been.</summary>
    public void Check()
    {
        if (_stage <= Stage.Sent && member.Clock.Now >= _checkAt)
        {
            _checkAt = member.Clock.After(RetryTime);
            Ping(LongBytes, Stage.Pinged, AnswerTime);
        }
    }

    /// <summary>Notes that TCP has failed. Returns whether datagrams carry the frames, or may yet do so.</summary>
    public bool TryFallBack()
    {
        if (_stage is > Stage.Confirmed and < Stage.Switched && !_hasTcpFailed)
        {
            _hasTcpFailed = true;
            OpenDatagrams();
        }

        return _stage != Stage.Confirmed;
    }

    public void OnDatagramsOpened()
    {
        if (_stage == Stage.Opening && _hasTcpFailed)
        {
            Switch();
        }
        else if (_stage == Stage.Opening)
        {
            var ticks = Math.Max(MinGrace.Ticks, RoundTripsOfGrace * (member.Clock.Now - _enteredAt));
            Enter(Stage.Grace, TimeSpan.FromTicks(ticks << _doublings));
        }
    }

    public void OnTcpAnswer(bool isConfirmation)
    {
        if (UsesDatagrams)
        {
            ReturnToTcp();
            return;
        }

        if (_stage >= Stage.Opening)
        {
            carriers.Datagrams.Close(peer);
        }

        if (isConfirmation || _hasTcpFailed)
        {
            _kept.RemoveRange(0, isConfirmation ? _beforePing : 0);
            (_beforePing, _hasTcpFailed) = (0, false);
            Enter(_kept is [] ? Stage.Confirmed : Stage.Sent, _kept is [] ? RetryTime : PingDelay);
        }
        else if (_stage >= Stage.Pinged)
        {
            Enter(Stage.Pinged, AnswerTime);
        }
    }

    public void CloseTcp()
    {
        if (IsTcpOpen)
        {
            member.Close(_connection!);
        }
    }

    public void RetrySoon()
    {
        if (_stage == Stage.Resting)
        {
            Enter(Stage.Resting, TimeSpan.Zero);
        }
    }

    /// <summary>Does what is due. Returns false if nothing is left to remember of the peer.</summary>
    public bool TryAdvance()
    {
        switch (_stage)
        {
            case Stage.Pinged or Stage.Grace when _connection?.ReadBytes > _readAtEntry:
                OnTcpAnswer(isConfirmation: false);
                return true;
            case Stage.Sent:
                Ping(0, Stage.Pinged, AnswerTime);
                return true;
            case Stage.Pinged:
                OpenDatagrams();
                return true;
            case Stage.Grace:
                Switch();
                return true;
            case Stage.Switched or Stage.Retrying:
                JudgeTcp();
                return AvoidsTcp || carriers.Datagrams.IsOpen(peer);
            case Stage.Resting:
                Ping(LongBytes, Stage.Retrying, RetryTime);
                return true;
            default:
                return false;
        }
    }

    private void Ping(int length, Stage next, TimeSpan timeout)
    {
        var ping = new PathPacket(member, peer)
        {
            Number = PingNumber,
            MinLength = length,
            Purpose = StreamPurpose.Exchange,
        };
        ping.Send();
        (_connection, _beforePing) = (ping.Connection, _kept.Count);
        Enter(next, timeout);
    }

    private void OpenDatagrams()
    {
        Enter(Stage.Opening, null);

        if (carriers.Datagrams.IsOpen(peer))
        {
            OnDatagramsOpened();
        }
        else
        {
            carriers.Datagrams.Open(peer);
        }
    }

    private void Switch()
    {
        _kept.ForEach(frame => carriers.Datagrams.Send(peer, frame));
        _kept.Clear();
        (_beforePing, AvoidsTcp) = (0, IsTcpOpen && !_hasTcpFailed);
        Enter(Stage.Switched, RetryTime);
    }

    private void ReturnToTcp()
    {
        var wasOnlySlow = _stage == Stage.Switched && IsTcpOpen;
        byte[][] sinceSwitch = [.. _kept];
        _kept.Clear();
        (_beforePing, _hasTcpFailed, AvoidsTcp) = (0, false, false);
        Enter(Stage.Confirmed, RetryTime);

        // The connection still has the earlier frames, and their copies would only make a slow link slower.
        if (wasOnlySlow)
        {
            _doublings = Math.Min(_doublings + 1, MaxDoublings);
            carriers.Datagrams.Close(peer);
            Array.ForEach(sinceSwitch, frame => Send(frame));
        }
    }

    /// <summary>A connection that is open and still silent hangs. The operator is told only if that repeats, because a firewall can also cut an open connection.</summary>
    private void JudgeTcp()
    {
        AvoidsTcp = IsTcpOpen;

        if (AvoidsTcp && _stage == Stage.Retrying)
        {
            var text =
                $"Long TCP packets to {peer.EndPoint} get lost, while short ones arrive. The MTU of the network between is too small for them, as in a tunnel or a VPN. Lower the MTU of the machines' interfaces, or let the ICMP errors about long packets pass. Until then, messages and shared data travel as datagrams, which carry far fewer.";
            member.Notice(new Finding.Warning(SwimHintKind.LongPacketsLost, text));
        }

        CloseTcp();
        _kept.Clear();

        // The peers take turns, so that the retries do not grow with the cluster.
        Enter(
            Stage.Resting,
            _stage == Stage.Switched ? TimeSpan.Zero : RetryTime * (carriers.OnDatagrams - 1)
        );
    }

    private void Enter(Stage stage, TimeSpan? time)
    {
        (_stage, _enteredAt, DueAt) = (stage, member.Clock.Now, member.Clock.After(time));
        _readAtEntry = _connection?.ReadBytes;
        carriers.DueAt = Math.Min(carriers.DueAt, DueAt);
    }
}
