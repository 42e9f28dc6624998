namespace Swim.Yarp;

/// <summary>
/// The body of a request that may have to be offered to several owners in turn: first what has been recorded, and then the rest.
/// <para>
/// A short body is read into memory. A long one is streamed, and can be read only once. It is therefore sent with
/// <c>Expect: 100-continue</c>, and stays with the client until the owner reads it. That header cannot protect a short body, because .NET
/// sends up to 1,024 bytes even after a refusal.
/// </para>
/// </summary>
internal sealed class ForwardedBody(RecordedBody body, bool isStreamed) : OneWayStream
{
    private volatile bool _wasRead;

    /// <summary>Whether the body comes from the client while it is sent, and can be read only once.</summary>
    public bool IsStreamed => isStreamed;

    /// <summary>The stream to the owner, which is flushed before each wait for the client; null if that is not needed.</summary>
    public Stream? Destination { get; set; }

    /// <summary>Makes the body of a request ready to be forwarded.</summary>
    /// <exception cref="InvalidOperationException">The application has consumed the body.</exception>
    public static async ValueTask<ForwardedBody> PrepareAsync(RecordedBody recorded, long? length)
    {
        if (recorded.IsLost)
        {
            throw new InvalidOperationException(
                "The request cannot be forwarded to its owner, because its body was read before routing chose its endpoint. Call Request.EnableBuffering() before you read it."
            );
        }

        if (length <= RecordedBody.ShortLength)
        {
            await recorded.RecordAllAsync().ConfigureAwait(false);
        }

        return new(recorded, isStreamed: length is null || recorded.Record?.Length != length);
    }

    /// <summary>Returns to the start of the body. Returns false if a part of it is lost.</summary>
    public bool TryRewind()
    {
        body.Record?.Position = 0;
        return !isStreamed || !_wasRead;
    }

    public override async ValueTask<int> ReadAsync(
        Memory<byte> buffer,
        CancellationToken cancellationToken = default
    )
    {
        _wasRead = true;
        var source = body.Record is { } record && record.Position < record.Length ? record : body.Source;
        var reading = source.ReadAsync(buffer, cancellationToken);

        if (!reading.IsCompleted && Destination is { } destination)
        {
            await FlushAsync(destination, cancellationToken).ConfigureAwait(false);
        }

        return await reading.ConfigureAwait(false);
    }

    private static async Task FlushAsync(Stream destination, CancellationToken cancellationToken)
    {
        try
        {
            await destination.FlushAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception)
            when (exception
                    is IOException
                        or HttpRequestException
                        or ObjectDisposedException
                        or OperationCanceledException
            )
        {
            // YARP would blame the client for an exception of a read. The next write, or the response, reports the broken connection.
        }
    }
}
