using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Swim.Yarp;

/// <summary>
/// Wraps the server's response, and passes everything on until the gate is closed. From then on nothing that the application writes reaches the client, and
/// the application's <c>OnStarting</c> callbacks do not run, because another instance will supply the response.
/// </summary>
internal sealed class ResponseGate(IFeatureCollection features)
    : IHttpResponseFeature,
        IHttpResponseBodyFeature
{
    private readonly IHttpResponseFeature _response = features.GetRequiredFeature<IHttpResponseFeature>();
    private readonly IHttpResponseBodyFeature _body = features.GetRequiredFeature<IHttpResponseBodyFeature>();

    // It is null while the gate is open.
    private IHttpResponseBodyFeature? _discarding;

    public int StatusCode
    {
        get => _response.StatusCode;
        set => _response.StatusCode = value;
    }

    public string? ReasonPhrase
    {
        get => _response.ReasonPhrase;
        set => _response.ReasonPhrase = value;
    }

    public IHeaderDictionary Headers
    {
        get => _response.Headers;
        set => _response.Headers = value;
    }

    [Obsolete("The interface has replaced it by IHttpResponseBodyFeature.Stream.")]
    public Stream Body
    {
        get => _response.Body;
        set => _response.Body = value;
    }

    public bool HasStarted => _response.HasStarted;

    public Stream Stream => field ??= new GatedStream(this);

    public PipeWriter Writer => field ??= new GatedWriter(this);

    private IHttpResponseBodyFeature Target => _discarding ?? _body;

    public void Install()
    {
        features.Set<IHttpResponseFeature>(this);
        features.Set<IHttpResponseBodyFeature>(this);
    }

    public void Close() => _discarding ??= new StreamResponseBodyFeature(Stream.Null);

    /// <summary>Restores the server's own response features, bypassing any wrappers of middleware.</summary>
    public void Remove()
    {
        features.Set(_response);
        features.Set(_body);
    }

    public void OnStarting(Func<object, Task> callback, object state) =>
        _response.OnStarting(given => _discarding is null ? callback(given) : Task.CompletedTask, state);

    public void OnCompleted(Func<object, Task> callback, object state) =>
        _response.OnCompleted(callback, state);

    public void DisableBuffering() => Target.DisableBuffering();

    public Task StartAsync(CancellationToken cancellationToken = default) =>
        Target.StartAsync(cancellationToken);

    public Task SendFileAsync(
        string path,
        long offset,
        long? count,
        CancellationToken cancellationToken = default
    ) => Target.SendFileAsync(path, offset, count, cancellationToken);

    public Task CompleteAsync() => Target.CompleteAsync();

    private sealed class GatedWriter(ResponseGate gate) : PipeWriter
    {
        public override bool CanGetUnflushedBytes => Target.CanGetUnflushedBytes;

        public override long UnflushedBytes => Target.UnflushedBytes;

        private PipeWriter Target => gate.Target.Writer;

        public override Memory<byte> GetMemory(int sizeHint = 0) => Target.GetMemory(sizeHint);

        public override Span<byte> GetSpan(int sizeHint = 0) => Target.GetSpan(sizeHint);

        public override void Advance(int bytes) => Target.Advance(bytes);

        public override ValueTask<FlushResult> WriteAsync(
            ReadOnlyMemory<byte> source,
            CancellationToken cancellationToken = default
        ) => Target.WriteAsync(source, cancellationToken);

        public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) =>
            Target.FlushAsync(cancellationToken);

        public override void CancelPendingFlush() => Target.CancelPendingFlush();

        public override void Complete(Exception? exception = null) => Target.Complete(exception);

        public override ValueTask CompleteAsync(Exception? exception = null) =>
            Target.CompleteAsync(exception);
    }

    private sealed class GatedStream(ResponseGate gate) : OneWayStream
    {
        public override bool CanWrite => true;

        private Stream Target => gate.Target.Stream;

        public override void Write(byte[] buffer, int offset, int count) =>
            Target.Write(buffer, offset, count);

        public override ValueTask WriteAsync(
            ReadOnlyMemory<byte> buffer,
            CancellationToken cancellationToken = default
        ) => Target.WriteAsync(buffer, cancellationToken);

        public override void Flush() => Target.Flush();

        public override Task FlushAsync(CancellationToken cancellationToken) =>
            Target.FlushAsync(cancellationToken);
    }
}
