using System.Buffers;

namespace Swim.Host;

/// <summary>The limits of the streams of a node. Tests replace them, the clock and the buffers.</summary>
internal sealed record StreamSettings
{
    /// <summary>The most bytes of one frame, without its length.</summary>
    public const int MaxFrameSize = 256 * 1024;

    /// <summary>The connections that other members may open to this one, in all.</summary>
    public int MaxIncoming { get; init; } = 256;

    /// <summary>The connections that may come from one IP address, and have not brought a member's packet yet.</summary>
    public int MaxIncomingPerAddress { get; init; } = 16;

    /// <summary>The connections that this member opens to others, in all.</summary>
    public int MaxOutgoing { get; init; } = 256;

    /// <summary>The bytes that may wait to be written to one connection.</summary>
    public int MaxQueuedBytes { get; init; } = 1 << 20;

    /// <summary>The bytes that may wait to be written to all connections together.</summary>
    public int MaxQueuedBytesInAll { get; init; } = 16 << 20;

    /// <summary>The received frames that may wait for the loop. A connection that brings one more is paused.</summary>
    public int MaxReceivedFrames { get; init; } = 64;

    /// <summary>The failures that may wait for the loop; further ones are lost.</summary>
    public int MaxFailures { get; init; } = 1024;

    /// <summary>The time for a whole frame to arrive, from its first byte.</summary>
    public TimeSpan FrameTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The time to write a frame, once it is the first in its queue.</summary>
    public TimeSpan WriteTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The time to connect.</summary>
    public TimeSpan ConnectTimeout { get; init; } = ConnectTimeoutOn(OperatingSystem.IsWindows());

    /// <summary>How long a connection from another member stays open without a frame in either direction.</summary>
    public TimeSpan IncomingIdleTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The same for a connection that this member opened. It is shorter, so that the member that writes to a
    /// connection first is also the one that closes it: a frame is not written to a connection that the other end
    /// just closed.
    /// </summary>
    public TimeSpan OutgoingIdleTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>The clock of all these times.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>The pool of the buffers of all frames.</summary>
    public ArrayPool<byte> Buffers { get; init; } = ArrayPool<byte>.Shared;

    /// <summary>
    /// Windows repeats a connection attempt that was refused, and reports the refusal only after about two seconds. The timeout must
    /// come later, because a refusal is the evidence that a process has ended, while a timeout points to a firewall.
    /// </summary>
    public static TimeSpan ConnectTimeoutOn(bool isWindows) => TimeSpan.FromSeconds(isWindows ? 3 : 2);
}
