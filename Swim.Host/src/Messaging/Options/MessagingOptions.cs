using static Swim.Host.Bounds;

namespace Swim.Host;

/// <summary>The limits and timeouts of direct messages, calls and topics. They are read when the member starts.</summary>
public sealed record MessagingOptions
{
    /// <summary>The maximum size of the payload of a message or a reply, in bytes: 4 MiB.</summary>
    public const int MaxPayloadBytes = 4 << 20;

    /// <summary>
    /// The maximum number of names that a member can subscribe to: 256. The same limit applies to the topics
    /// that it publishes, and to its capabilities.
    /// </summary>
    public const int MaxNames = 256;

    internal const int DefaultMaxCallsInFlight = 4096;

    // The lowest value of the byte limits. A receiver acknowledges after half as many bytes, so a smaller buffer would wait for heartbeats.
    private const int MinBytes = 256 << 10;
    private const int MaxBytes = 1 << 30;

    /// <summary>
    /// The size of the send buffer for each other member, in bytes, from 256 KiB to 1 GiB. The default is 4
    /// MiB.
    /// </summary>
    /// <remarks>
    /// Messages stay in the buffer until the receiver acknowledges them. When it is full, senders wait until
    /// half of it is free.
    /// </remarks>
    public int BufferBytes { get; set; } = 4 << 20;

    /// <summary>
    /// The size of the queue of unread messages for each subscription, in bytes, from 256 KiB to 1 GiB. The
    /// default is 4 MiB.
    /// </summary>
    /// <remarks>When the queue is full, senders are asked to wait until half of it has been read.</remarks>
    public int QueueBytes { get; set; } = 4 << 20;

    /// <summary>
    /// The maximum total size of the messages of one name that are waiting for buffer space, in bytes, from
    /// 256 KiB to 1 GiB. The default is 64 MiB.
    /// </summary>
    /// <remarks>
    /// Beyond this limit, a message that would have to wait fails immediately with
    /// <see cref="MessageError.Overloaded"/>. A publish to a topic that may skip subscribers skips them instead.
    /// </remarks>
    public int MaxWaitingBytes { get; set; } = 64 << 20;

    /// <summary>
    /// The maximum number of outgoing calls that may wait for a reply, and of incoming calls that are handled
    /// concurrently, from 1 to 1,048,576. The default is 4,096.
    /// </summary>
    /// <remarks>The calls of Swim's own features, such as jobs and caches, are counted separately.</remarks>
    public int MaxCallsInFlight { get; set; } = DefaultMaxCallsInFlight;

    /// <summary>
    /// The maximum total size of the calls that the handler of one subscription runs concurrently, in bytes,
    /// from 256 KiB to 1 GiB. The default is 64 MiB.
    /// </summary>
    /// <remarks>
    /// Further calls, and the messages behind them, wait in the queue of the subscription. A single call always
    /// fits.
    /// </remarks>
    public int MaxBytesInHandler { get; set; } = 64 << 20;

    /// <summary>
    /// The maximum number of members to which the local member may have messaging connections, from 1 to
    /// 1,048,576. The default is 1,024.
    /// </summary>
    public int MaxConnections { get; set; } = 1024;

    /// <summary>
    /// How long a send or a publish waits for buffer space: more than zero and at most one day. The default
    /// is 10 seconds.
    /// </summary>
    /// <remarks>While the local member is joining, a message waits for at least two minutes.</remarks>
    public TimeSpan SendTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long a call waits for its reply if it specifies no timeout: more than zero and at most one day.
    /// The default is 30 seconds.
    /// </summary>
    public TimeSpan CallTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long a publish to a topic in <see cref="SkipSlowSubscribers"/> waits for a slow subscriber: more
    /// than zero and at most one day. The default is 1 second.
    /// </summary>
    /// <remarks>
    /// The publish waits for half of the subscriber's full buffer or queue to drain. A subscriber that is
    /// skipped gets no messages until it has space again, and then gets a <see cref="SwimMessageKind.Gap"/>.
    /// The topics of Swim's own features use this time too.
    /// </remarks>
    public TimeSpan MaxPublishWait { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The topics whose publishes skip a slow subscriber after <see cref="MaxPublishWait"/>, and succeed. The
    /// default is none, so a publish waits for up to <see cref="SendTimeout"/>. Set it at the publisher.
    /// </summary>
    public IReadOnlyCollection<string> SkipSlowSubscribers { get; set; } = [];

    /// <summary>
    /// The topics whose publishes wait for every subscriber that keeps reading, and still succeed if they skip
    /// a subscriber that reads nothing. The default is none. Set it at the publisher.
    /// </summary>
    /// <remarks>
    /// The publishes of other topics wait at most <see cref="SendTimeout"/>, and then fail.
    /// This list takes precedence over <see cref="SkipSlowSubscribers"/>.
    /// </remarks>
    public IReadOnlyCollection<string> WaitForSlowSubscribers { get; set; } = [];

    /// <summary>
    /// How long messages are kept for a member that is Down, in case it comes back: more than zero and at
    /// most one day. The default is 30 seconds.
    /// </summary>
    public TimeSpan ResumeTime { get; set; } = TimeSpan.FromSeconds(30);

    internal void Validate()
    {
        RequireBytes(BufferBytes, nameof(BufferBytes));
        RequireBytes(QueueBytes, nameof(QueueBytes));
        RequireBytes(MaxWaitingBytes, nameof(MaxWaitingBytes));
        RequireBytes(MaxBytesInHandler, nameof(MaxBytesInHandler));
        RequireCapacity(MaxCallsInFlight, nameof(MaxCallsInFlight));
        RequireCapacity(MaxConnections, nameof(MaxConnections));
        RequireDuration(SendTimeout, nameof(SendTimeout));
        RequireDuration(CallTimeout, nameof(CallTimeout));
        RequireDuration(MaxPublishWait, nameof(MaxPublishWait));
        RequireDuration(ResumeTime, nameof(ResumeTime));
        RequireTopics(SkipSlowSubscribers, nameof(SkipSlowSubscribers));
        RequireTopics(WaitForSlowSubscribers, nameof(WaitForSlowSubscribers));
    }

    private static void RequireTopics(IReadOnlyCollection<string>? topics, string field) =>
        Require(topics is not null, field, "must be a list of topics, which may be empty");

    private static void RequireBytes(int value, string field) =>
        Require(
            value is >= MinBytes and <= MaxBytes,
            field,
            $"must be from {MinBytes} to {MaxBytes} bytes",
            value
        );
}
