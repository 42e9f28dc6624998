using System.IO.Pipelines;
using System.Runtime.CompilerServices;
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
    /// <summary>The maximum bytes of a record that are kept in memory. A body up to this length counts as short.</summary>
    public const int ShortLength = 16 << 10;

    private readonly IRequestBodyPipeFeature? _pipe = context.Features.Get<IRequestBodyPipeFeature>();
    private (PipeReader Reader, Stream Stream)? _piped;
    private bool _isReleased;
    private long _taken;

    /// <summary>The server's stream, which has what has not been read.</summary>
    public Stream Source { get; } = context.Request.Body;

    /// <summary>What has been read; null if nothing has.</summary>
    public Stream? Record { get; private set; }

    /// <summary>Whether a part was read and not recorded.</summary>
    public bool IsLost { get; private set; }

    /// <summary>
    /// Returns a recording reader for an endpoint that may forward, and before routing only for a form. Otherwise returns the server's own reader, which
    /// copies nothing and lets middleware look at any number of bytes without consuming them.
    /// </summary>
    PipeReader IRequestBodyPipeFeature.Reader
    {
        get
        {
            var request = context.Request;

            if (request.Body != this)
            {
                return _piped is { } piped && request.Body == piped.Stream ? piped.Reader : _pipe!.Reader;
            }

            if (
                HasUntakenRecord
                || (MayBeForwarded && (request.HasFormContentType || context.GetEndpoint() is not null))
            )
            {
                var recording = PipeReader.Create(this);
                _piped = (recording, recording.AsStream(leaveOpen: true));
                request.Body = _piped.Value.Stream;
                return recording;
            }

            // The server gives its own reader only while the request has its own stream.
            request.Body = Source;
            var reader = _pipe!.Reader;
            request.Body = this;
            return reader;
        }
    }

    // An attempt to forward the request has recorded more than middleware has read.
    private bool HasUntakenRecord => _taken < Record?.Length;

    // Before routing the endpoint is unknown. Middleware that then reads much of a body without keeping it is assumed to answer the request itself.
    private bool MayBeForwarded =>
        !_isReleased
        && !IsLost
        && (
            context.GetEndpoint() is { } endpoint
                ? OwnerKey.IsOn(endpoint) || context.Features.Get<Diversion>()?.Home is not null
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

    /// <summary>Stops recording, because the request runs here.</summary>
    public void Release() => _isReleased = true;

    /// <summary>Reads and records the rest.</summary>
    public Task RecordAllAsync() => Recorder().DrainAsync(context.RequestAborted);

    /// <summary>
    /// Records the body from a seekable copy that middleware has put in its place, if a part was read unrecorded. Must be called before the middleware
    /// returns and disposes of its copy. A copy of another length is ignored, because it is not what the client sent.
    /// </summary>
    public async Task RecoverAsync()
    {
        if (IsLost && context.Request.Body is { CanSeek: true } copy && copy.Length == _taken)
        {
            copy.Position = 0;
            var record = RecordOf(copy);
            await record.DrainAsync(context.RequestAborted).ConfigureAwait(false);
            (Record, IsLost) = (record, false);
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReadAsync(
        Memory<byte> buffer,
        CancellationToken cancellationToken = default
    ) => Count(await Next().ReadAsync(buffer, cancellationToken).ConfigureAwait(false));

    public override int Read(byte[] buffer, int offset, int count) =>
        Count(Next().Read(buffer, offset, count));

    private int Count(int bytes)
    {
        _taken += bytes;
        return bytes;
    }

    private Stream Next()
    {
        // An attempt to forward the request reads the same record, and leaves it at another position.
        if (_taken <= Record?.Length)
        {
            Record.Position = _taken;
        }

        if (HasUntakenRecord)
        {
            return Record!;
        }

        IsLost = !MayBeForwarded;
        return IsLost ? Source : Recorder();
    }

    private Stream Recorder() => Record ??= RecordOf(Source);

    private FileBufferingReadStream RecordOf(Stream stream)
    {
        var record = new FileBufferingReadStream(stream, ShortLength);
        context.Response.RegisterForDisposeAsync(record);
        return record;
    }
}
