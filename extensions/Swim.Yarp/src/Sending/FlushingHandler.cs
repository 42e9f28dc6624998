using System.Net;

namespace Swim.Yarp;

/// <summary>
/// Tells a streamed <see cref="ForwardedBody"/> which stream it is copied to, so that it can flush that stream. YARP flushes only for gRPC.
/// The parts of any other slow upload would wait in the connection's buffer until it is full.
/// </summary>
internal sealed class FlushingHandler(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request,
        CancellationToken cancellationToken
    )
    {
        if (
            request.Content is { } content
            && HopAttempt.Of(request)?.Request.Body is { IsStreamed: true } body
        )
        {
            request.Content = new ObservedContent(content, body);
        }

        return base.SendAsync(request, cancellationToken);
    }

    private sealed class ObservedContent : HttpContent
    {
        private readonly HttpContent _content;
        private readonly ForwardedBody _body;

        public ObservedContent(HttpContent content, ForwardedBody body)
        {
            _content = content;
            _body = body;

            foreach (var (name, values) in content.Headers.NonValidated)
            {
                Headers.TryAddWithoutValidation(name, values);
            }
        }

        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            SerializeToStreamAsync(stream, context, CancellationToken.None);

        protected override Task SerializeToStreamAsync(
            Stream stream,
            TransportContext? context,
            CancellationToken cancellationToken
        )
        {
            _body.Destination = stream;
            return _content.CopyToAsync(stream, context, cancellationToken);
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
