using System.Buffers;

namespace Swim.Host.Tests;

/// <summary>Counts the bytes that are rented, and finds buffers that are returned twice.</summary>
internal sealed class CountingPool : ArrayPool<byte>
{
    private readonly Lock _lock = new();
    private readonly HashSet<byte[]> _rented = new(ReferenceEqualityComparer.Instance);

    /// <summary>The bytes that are rented now.</summary>
    public long Rented { get; private set; }

    /// <summary>The most bytes that were rented at one time.</summary>
    public long Peak { get; private set; }

    /// <summary>The buffers that were returned without being rented.</summary>
    public int Faults { get; private set; }

    public override byte[] Rent(int minimumLength)
    {
        var buffer = Shared.Rent(minimumLength);

        lock (_lock)
        {
            _rented.Add(buffer);
            Rented += buffer.Length;
            Peak = Math.Max(Peak, Rented);
        }

        return buffer;
    }

    public override void Return(byte[] array, bool clearArray = false)
    {
        lock (_lock)
        {
            if (!_rented.Remove(array))
            {
                Faults++;
                return;
            }

            Rented -= array.Length;
        }

        // What is read after its return is not what arrived.
        array.AsSpan().Fill(0xEE);
        Shared.Return(array);
    }
}
