namespace Swim;

/// <summary>Tests a codec by writing one header or record and reading it back, and describes each fault.</summary>
/// <param name="typeName">The name of the value's type, for the descriptions of faults.</param>
/// <param name="sizeOf">The codec's method for the size.</param>
/// <param name="encode">The codec's method for writing.</param>
/// <param name="decode">The codec's method for reading.</param>
/// <param name="fields">The fields that must come back unchanged.</param>
internal sealed class RoundTrip<TValue>(
    string typeName,
    Func<TValue, int> sizeOf,
    Action<TValue, byte[]> encode,
    RoundTrip<TValue>.Decoder decode,
    (string Name, Func<TValue, object?> Of)[] fields
)
{
    private const int MaxSize = 65_000;

    // In a packet, further records follow the value.
    private const int FollowingBytes = 16;

    public delegate bool Decoder(ReadOnlySpan<byte> source, out TValue value, out int bytesRead);

    /// <summary>
    /// Returns the faults that this value reveals. Many values reveal the same fault, so the caller keeps only the first fault of each subject.
    /// </summary>
    public IEnumerable<(string Subject, string Text)> FaultsOf(TValue value)
    {
        try
        {
            var size = sizeOf(value);

            if (size is < 1 or > MaxSize)
            {
                return
                [
                    Fault(
                        "size",
                        $"The codec gives the size {size} for the {typeName} '{value}'. A size must be from 1 to {MaxSize}."
                    ),
                ];
            }

            return TryWrite(value, size) is { } bytes
                ? [.. FaultsOfReading(value, bytes, size)]
                :
                [
                    Fault(
                        "size",
                        $"The codec does not write exactly the {size} bytes that it gives as the size of the {typeName} '{value}'."
                    ),
                ];
        }
#pragma warning disable CA1031 // Any exception of the codec is a finding.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            return
            [
                Fault(
                    "exception",
                    $"The codec throws {exception.GetType().Name} for the {typeName} '{value}': {exception.Message}"
                ),
            ];
        }
    }

    /// <summary>
    /// Encodes the value, and returns null unless the codec has written exactly the first <paramref name="size"/> bytes. The value is encoded over zeros and
    /// over ones, so that only the written bytes are equal in both buffers.
    /// </summary>
    private byte[]? TryWrite(TValue value, int size)
    {
        var overZeros = new byte[size + FollowingBytes];
        var overOnes = new byte[size + FollowingBytes];
        Array.Fill(overOnes, byte.MaxValue);
        encode(value, overZeros);
        encode(value, overOnes);

        var hasWrittenAll = overZeros.AsSpan(..size).SequenceEqual(overOnes.AsSpan(..size));
        var hasWrittenMore =
            overZeros.AsSpan(size..).ContainsAnyExcept(byte.MinValue)
            || overOnes.AsSpan(size..).ContainsAnyExcept(byte.MaxValue);
        return hasWrittenAll && !hasWrittenMore ? overOnes : null;
    }

    private IEnumerable<(string Subject, string Text)> FaultsOfReading(TValue value, byte[] bytes, int size)
    {
        if (!decode(bytes, out var read, out var bytesRead))
        {
            yield return Fault(
                "refusal",
                $"The codec refuses the {typeName} '{value}', which it has written itself."
            );
            yield break;
        }

        if (bytesRead != size)
        {
            yield return Fault(
                "length",
                $"The codec reports {bytesRead} bytes as read for the {typeName} '{value}', which has {size}."
            );
        }

        foreach (var (name, of) in fields.Where(field => !Equals(field.Of(value), field.Of(read))))
        {
            yield return Fault(
                name,
                $"The codec loses {typeName}.{name}: it reads {of(value) ?? "null"} back as {of(read) ?? "null"}."
            );
        }

        if (Accepts(bytes.AsSpan(0, size - 1)))
        {
            yield return Fault(
                "truncation",
                $"The codec accepts the {typeName} '{value}' without its last byte."
            );
        }
    }

    private bool Accepts(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return decode(bytes, out _, out _);
        }
#pragma warning disable CA1031 // A codec may refuse bytes with any exception.
        catch (Exception)
#pragma warning restore CA1031
        {
            return false;
        }
    }

    private (string Subject, string Text) Fault(string subject, string text) =>
        ($"{typeName} {subject}", text);
}
