namespace Swim.Host;

/// <summary>The socket of a <see cref="ChannelConnection"/>. No method blocks, or calls the messenger back synchronously.</summary>
internal interface IChannelSocket
{
    /// <summary>Asks the socket to call <see cref="RecordWriter.DequeueOutput"/> and write the frames, until no frame is left.</summary>
    void Flush();

    void Close();
}

/// <summary>The side effects that a <see cref="Messenger"/> needs. No method blocks, or calls the messenger back synchronously.</summary>
internal interface IMessengerEffects
{
    /// <summary>Begins to connect. The result comes in <see cref="Handshakes.Connected"/> or <see cref="Closures.Disconnected"/>.</summary>
    IChannelSocket Connect(ChannelConnection connection, NodeIdentity to);

    /// <summary>Asks the member to publish this offer, the list of its message names, in its metadata.</summary>
    void Declare(MemberOffer offer);

    /// <summary>Asks the member to find out whether a process has ended. The verdict comes in <see cref="Closures.Examined"/>.</summary>
    void Examine(Closure closure);

    /// <summary>Tells the member whether TCP to another member connects, is blocked or is stuck.</summary>
    void NoteTcp(NodeIdentity to, TcpObservation sign);

    /// <summary>Tells the member that a dial was refused or rejected.</summary>
    void NoteDial(NodeIdentity to, DialEnd end);

    /// <summary>Sets the hint about a slow subscriber, or removes it if the text is null.</summary>
    void SetHint(string subject, string? text);

    /// <summary>Asks the member to send a segment in a datagram.</summary>
    void SendSegment(NodeIdentity to, ChannelSegment segment);

    /// <summary>Runs an action in a later call of the messenger, after all actions that have been posted so far.</summary>
    void Later(Action action);
}

/// <summary>How a socket has ended.</summary>
internal enum SocketEnd
{
    /// <summary>The other end has closed the connection gracefully.</summary>
    Closed,
    Reset,

    /// <summary>The other machine has answered the attempt to connect with a reset.</summary>
    Refused,

    /// <summary>A firewall has rejected the attempt to connect, which says nothing about the other process.</summary>
    Rejected,

    /// <summary>Any other error, such as an unreachable machine. Such an error says nothing about the other process.</summary>
    Failed,
}

/// <summary>The steps of the handshake (R20.2).</summary>
internal enum ConnectionStage
{
    /// <summary>The connection waits for the greeting of the other end.</summary>
    Greeting,

    /// <summary>The connection waits for the Resume record, which proves that the other end has the key.</summary>
    Resuming,
    Open,
    Closed,
}

/// <summary>One connection of a channel, without its socket.</summary>
internal sealed class ChannelConnection(bool isOwn, long createdAt)
{
    /// <summary>Whether this process opened the connection.</summary>
    public bool IsOwn => isOwn;

    public long CreatedAt { get; } = createdAt;

    /// <summary>When the handshake ended; null until then.</summary>
    public long? OpenedAt { get; set; }

    public IChannelSocket Socket { get; set; } = null!;
    public bool UsesDatagrams => Socket is DatagramSocket;
    public ConnectionStage Stage { get; set; }

    /// <summary>The channel of the connection. For an incoming connection, it is null until the other process has completed the handshake.</summary>
    public PeerChannel? Channel { get; set; }

    public ChannelGreeting OwnGreeting { get; set; }

    /// <summary>The cluster key from which the connection's keys are derived; null if the connection is not encrypted.</summary>
    public SwimKey? Key { get; set; }

    public ChannelFrames Frames { get; } = new();

    /// <summary>The frames of the handshake that wait to be written.</summary>
    public Queue<byte[]> Handshake { get; } = [];

    public long HeardAt { get; set; } = createdAt;

    /// <summary>The oldest unacknowledged record at the last heartbeat, and for how many heartbeats that record has been the oldest.</summary>
    public (long Record, int Heartbeats) Oldest { get; set; }

    /// <summary>Whether this end has sent a heartbeat together with an echo since its regular heartbeat was last due.</summary>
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
