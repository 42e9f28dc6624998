using System.Reflection;
using System.Text.Json;

namespace Swim.Host;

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

    /// <summary>The loop was late because the runtime compiled its code, which happens once, when that code first runs.</summary>
    Compilation,
}

/// <summary>Why a stream or a frame was refused.</summary>
internal enum StreamRefusal
{
    /// <summary>Other members have too many connections to this one.</summary>
    TooManyConnections,

    /// <summary>One IP address has too many connections that have brought no member's packet.</summary>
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

    /// <summary>The connection comes from an address outside the allowed networks (R18.6).</summary>
    OutsideNetworks,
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

    private static class Table<T>
        where T : struct, Enum
    {
        public static readonly Dictionary<T, string> Names = Enum.GetValues<T>()
            .ToDictionary(
                value => value,
                value => JsonNamingPolicy.SnakeCaseLower.ConvertName(value.ToString())
            );
    }
}
