namespace Swim.Host;

/// <summary>The socket of a <see cref="ChannelConnection"/>. No call waits, and none calls the messenger back at once.</summary>
internal interface IChannelSocket
{
    /// <summary>Asks to call <see cref="RecordWriter.DequeueOutput"/> and write its bytes, until it returns none.</summary>
    void Flush();

    void Close();
}

/// <summary>All that a <see cref="Messenger"/> needs of the world. No call waits, and none calls the messenger back at once.</summary>
internal interface IMessengerEffects
{
    /// <summary>Begins to connect. The result comes in <see cref="Handshakes.Connected"/> or <see cref="EndEvidence.Disconnected"/>.</summary>
    IChannelSocket Connect(ChannelConnection connection, NodeIdentity to);

    /// <summary>Has the member publish this offer in its metadata.</summary>
    void Declare(MemberOffer offer);

    /// <summary>Has the member find out whether a process has ended. The verdict comes in <see cref="EndEvidence.Examined"/>.</summary>
    void Examine(Closure closure);

    /// <summary>Tells the member what a channel has seen of TCP to another one.</summary>
    void NoteTcp(NodeIdentity to, TcpSign sign);

    /// <summary>Has the member send a segment in a datagram.</summary>
    void SendSegment(NodeIdentity to, ChannelSegment segment);

    /// <summary>Runs something in a later call of the messenger, after what has been posted to it so far.</summary>
    void Later(Action action);
}

/// <summary>How a socket has ended.</summary>
internal enum SocketEnd
{
    /// <summary>The other end has closed the connection in order.</summary>
    Closed,
    Reset,

    /// <summary>The other machine has refused to connect.</summary>
    Refused,

    /// <summary>Any other error, such as an unreachable machine. It says nothing about the other process.</summary>
    Failed,
}

/// <summary>The steps of the handshake (R20.2).</summary>
internal enum ConnectionStage
{
    /// <summary>It waits for the greeting of the other end.</summary>
    Greeting,

    /// <summary>It waits for the Resume record, which proves that the other end has the key.</summary>
    Resuming,
    Open,
    Closed,
}

/// <summary>One connection of a channel, without its socket.</summary>
internal sealed class ChannelConnection(bool isOwn, long createdAt)
{
    /// <summary>Whether this process opened it.</summary>
    public bool IsOwn => isOwn;

    public long CreatedAt { get; } = createdAt;

    /// <summary>When its handshake ended; null until then.</summary>
    public long? OpenedAt { get; set; }

    public IChannelSocket Socket { get; set; } = null!;
    public bool UsesDatagrams => Socket is DatagramSocket;
    public ConnectionStage Stage { get; set; }

    /// <summary>Null for a connection of another process until that has proved itself.</summary>
    public PeerChannel? Channel { get; set; }

    public ChannelGreeting OwnGreeting { get; set; }

    /// <summary>The key of the cluster from which its keys are derived; null if it is plain.</summary>
    public SwimKey? Key { get; set; }

    public ChannelFrames Frames { get; } = new();

    /// <summary>The frames of the handshake that wait to be written.</summary>
    public Queue<byte[]> Handshake { get; } = [];

    public long HeardAt { get; set; } = createdAt;

    /// <summary>The oldest unacknowledged record at the last heartbeat, and for how many heartbeats it has been that.</summary>
    public (long Record, int Heartbeats) Oldest { get; set; }

    /// <summary>Whether this end has sent a heartbeat with an echo since its own was last due.</summary>
    public bool HasAnsweredWithHeartbeat { get; set; }

    /// <summary>Whether the socket was asked to write, and has not run out of bytes since.</summary>
    public bool IsWriting { get; set; }

    public void Flush()
    {
        if (!IsWriting)
        {
            IsWriting = true;
            Socket.Flush();
        }
    }

    public void SendInHandshake(ReadOnlySpan<byte> content)
    {
        Handshake.Enqueue(Frames.FrameOf(content));
        Flush();
    }
}
