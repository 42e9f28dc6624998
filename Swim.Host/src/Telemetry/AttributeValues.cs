using System.Reflection;

namespace Swim.Host;

/// <summary>An event in the course of a suspicion.</summary>
internal enum SuspicionEvent
{
    /// <summary>A member became Suspect because a probe by this one failed.</summary>
    Raised,

    /// <summary>A member became Suspect because other members say so.</summary>
    Learned,

    /// <summary>The suspect refuted the suspicion.</summary>
    Refuted,

    /// <summary>The suspicion expired, and the suspect was declared Down.</summary>
    Expired,
}

/// <summary>A change in this member's part in the cluster.</summary>
internal enum LifecycleEvent
{
    /// <summary>The first active member is known (R4.2), or one accepted a new identity (R12.2).</summary>
    Join,

    /// <summary>This member left.</summary>
    Leave,

    /// <summary>This member was declared Down and continues under a renewed identity.</summary>
    Rejoin,

    /// <summary>
    /// The same, although it had refuted a suspicion under that identity: others did not hear that in time, or follow foca's
    /// rules, where a Down is final (R12.1, R19.3).
    /// </summary>
    RejoinAfterRefutation,

    /// <summary>This member was declared Down, and its identity cannot be renewed.</summary>
    Defunct,

    /// <summary>Another process claims the address of this member (R13.5).</summary>
    AddressConflict,
}

/// <summary>A change of the link between this member and another (R14.5).</summary>
internal enum LinkEvent
{
    /// <summary>Several probes in a row were answered through helpers only.</summary>
    Impaired,

    /// <summary>The other member answered directly again.</summary>
    Restored,
}

/// <summary>What shows that the process of a node runs late (R14.4).</summary>
internal enum HostSign
{
    /// <summary>A timer was due, and nothing ran: the process was paused, or got too little processor time.</summary>
    LateTimer,

    /// <summary>The loop was woken, but did not run: it got no processor, or a broadcast handler is slow.</summary>
    LateLoop,

    /// <summary>Garbage collections paused the process.</summary>
    GarbageCollection,

    /// <summary>Packets were dropped because the receive queue was full.</summary>
    ReceiveQueue,
}

/// <summary>Why a stream or a frame was refused.</summary>
internal enum StreamRefusal
{
    /// <summary>Other members have too many connections to this one.</summary>
    TooManyConnections,

    /// <summary>One IP address has too many connections to this member.</summary>
    TooManyFromAddress,

    /// <summary>The length of a frame is out of bounds: the other end sends junk.</summary>
    FrameSize,

    /// <summary>A frame did not arrive completely in time.</summary>
    SlowFrame,

    /// <summary>The other end did not read a frame in time.</summary>
    SlowReader,

    /// <summary>No frame ever arrived on a connection.</summary>
    Silent,

    /// <summary>Too many bytes wait to be written, or too many connections are open to send a frame.</summary>
    SendQueueFull,
}

/// <summary>Values of attributes: names in lower case, with underscores between words.</summary>
internal static class AttributeValues
{
    /// <summary>The version of this library.</summary>
    public static readonly string? Version = typeof(AttributeValues)
        .Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()
        ?.InformationalVersion.Split('+')[0];

    public static string Of<T>(T value)
        where T : struct, Enum => Table<T>.Names[value];

    private static string Write(string name) =>
        string.Concat(
                name.Select((letter, at) => at > 0 && char.IsUpper(letter) ? $"_{letter}" : $"{letter}")
            )
            .ToLowerInvariant();

    private static class Table<T>
        where T : struct, Enum
    {
        public static readonly Dictionary<T, string> Names = Enum.GetValues<T>()
            .ToDictionary(value => value, value => Write(value.ToString()));
    }
}
