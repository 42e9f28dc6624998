using System.Buffers.Binary;
using System.Diagnostics;

namespace Swim.Benchmarks.Messages;

/// <summary>What carries the messages of one process. Member 0 publishes and calls, and all others subscribe and echo calls.</summary>
internal interface ICarrier : IAsyncDisposable
{
    /// <summary>What the other members need in order to find member 0.</summary>
    string Address { get; }

    /// <summary>Waits until a message of member 0 reaches all others.</summary>
    Task WaitUntilReadyAsync(CancellationToken cancellationToken);

    /// <summary>Tells member 0 which load it is about to send.</summary>
    void Begin(Load load) { }

    /// <summary>Publishes a <see cref="Payload"/>, and waits first if the subscribers are too far behind. It has one caller at a time.</summary>
    ValueTask PublishAsync(long number, int bytes);

    /// <summary>Calls one of the members from 1 on with a <see cref="Payload"/>, and returns the reply.</summary>
    Task<ReadOnlyMemory<byte>> CallAsync(int member, byte[] payload);
}

/// <summary>The bytes of a message: its number, the time of its sending, and at the end its number again.</summary>
internal static class Payload
{
    public const int MinSize = 3 * sizeof(long);

    /// <summary>Writes the number and the current time into a payload. The time is that of the machine's monotonic clock, which all processes share.</summary>
    public static byte[] Fill(byte[] payload, long number)
    {
        BinaryPrimitives.WriteInt64LittleEndian(payload, number);
        BinaryPrimitives.WriteInt64LittleEndian(payload.AsSpan(^sizeof(long)..), number);
        BinaryPrimitives.WriteInt64LittleEndian(payload.AsSpan(sizeof(long)), Stopwatch.GetTimestamp());
        return payload;
    }

    public static long NumberOf(ReadOnlySpan<byte> payload) =>
        BinaryPrimitives.ReadInt64LittleEndian(payload);

    public static double AgeInMilliseconds(ReadOnlySpan<byte> payload) =>
        Stopwatch
            .GetElapsedTime(BinaryPrimitives.ReadInt64LittleEndian(payload[sizeof(long)..]))
            .TotalMilliseconds;

    public static bool Is(ReadOnlySpan<byte> payload, long number, int bytes) =>
        payload.Length == bytes
        && NumberOf(payload) == number
        && NumberOf(payload[^sizeof(long)..]) == number;
}
