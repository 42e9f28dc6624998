using System.Buffers;

namespace Swim.Host;

/// <summary>A frame that arrived, in a rented buffer.</summary>
/// <param name="Buffer">The buffer; the frame begins at its start.</param>
/// <param name="Length">The bytes of the frame.</param>
/// <param name="Connection">The connection that it came from, to answer on.</param>
/// <param name="Buffers">The pool of the buffer.</param>
internal readonly record struct StreamFrame(
    byte[] Buffer,
    int Length,
    StreamConnection Connection,
    ArrayPool<byte> Buffers
)
{
    public ReadOnlySpan<byte> Data => Buffer.AsSpan(0, Length);

    public void Return() => Buffers.Return(Buffer);
}
