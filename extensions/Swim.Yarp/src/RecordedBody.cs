using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.WebUtilities;

namespace Swim.Yarp;

/// <summary>
/// The body of a client's request. What middleware reads of it is recorded for as long as the request may still be forwarded, because the
/// owner needs the bytes that the client sent. A long record moves to a temporary file, as with <c>EnableBuffering</c>.
/// </summary>
internal sealed class RecordedBody(HttpContext context) : OneWayStream, IRequestBodyPipeFeature
{
    /// <summary>So much is kept in memory.</summary>
    public const int ShortLength = 16 << 10;

    private readonly IRequestBodyPipeFeature? _pipe = context.Features.Get<IRequestBodyPipeFeature>();
    private (PipeReader Reader, Stream Stream)? _form;
    private bool _isReleased;

    /// <summary>The server's stream, which has what has not been read.</summary>
    public Stream Source { get; } = context.Request.Body;

    /// <summary>What has been read; null if nothing has.</summary>
    public Stream? Record { get; private set; }

    /// <summary>Whether a part was read and not recorded.</summary>
    public bool IsLost { get; private set; }

    /// <summary>
    /// Only forms are recorded on this way, because the framework reads them with it. For all else it is the server's own reader, which
    /// copies nothing and lets middleware look at bytes without taking them.
    /// </summary>
    PipeReader IRequestBodyPipeFeature.Reader
    {
        get
        {
            var request = context.Request;

            if (request.Body == this && request.HasFormContentType && MayBeForwarded)
            {
                var reader = PipeReader.Create(this);
                _form = (reader, reader.AsStream());
                request.Body = _form.Value.Stream;
            }
            else if (request.Body == this)
            {
                request.Body = Source;
            }

            return _form is { } form && request.Body == form.Stream ? form.Reader : _pipe!.Reader;
        }
    }

    // Before routing it is not known. Middleware that then reads much of a body without keeping it answers the request itself.
    private bool MayBeForwarded =>
        !_isReleased
        && !IsLost
        && (
            context.GetEndpoint() is { } endpoint
                ? OwnerKey.IsOn(endpoint)
                : context.Request.Body.CanSeek
                    || context.Request.HasFormContentType
                    || (Record?.Length ?? 0) < ShortLength
        );

    public void Install()
    {
        context.Request.Body = this;

        if (_pipe is not null)
        {
            context.Features.Set<IRequestBodyPipeFeature>(this);
        }
    }

    /// <summary>The request runs here, so nothing more is recorded.</summary>
    public void Release() => _isReleased = true;

    /// <summary>Reads and records the rest.</summary>
    public Task RecordAllAsync() => Recorder().DrainAsync(context.RequestAborted);

    public override ValueTask<int> ReadAsync(
        Memory<byte> buffer,
        CancellationToken cancellationToken = default
    ) => Next().ReadAsync(buffer, cancellationToken);

    public override int Read(byte[] buffer, int offset, int count) => Next().Read(buffer, offset, count);

    private Stream Next()
    {
        IsLost = !MayBeForwarded;
        return IsLost ? Source : Recorder();
    }

    private Stream Recorder()
    {
        if (Record is null)
        {
            Record = new FileBufferingReadStream(Source, ShortLength);
            context.Response.RegisterForDisposeAsync(Record);
        }

        return Record;
    }
}
