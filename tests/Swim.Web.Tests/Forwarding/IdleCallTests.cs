using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Swim.Web.Tests.Forwarding.Support;

namespace Swim.Web.Tests.Forwarding;

/// <summary>A duplex call whose client waits for the headers of the response before it sends anything.</summary>
[Trait("Tier", "Slow")]
public sealed class IdleCallTests
{
    [Fact]
    public async Task The_headers_of_both_directions_pass_before_the_first_message()
    {
        await using var shards = new Shards
        {
            Configure = (builder, _) =>
                builder.WebHost.ConfigureKestrel(kestrel =>
                    kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = HttpProtocols.Http2)
                ),
            Map = (app, _) =>
                app.MapPost("/call/{id}", async context =>
                    {
                        await context.Response.Body.FlushAsync();
                        await context.Request.BodyReader.CopyToAsync(context.Response.BodyWriter);
                    })
                    .ForwardToOwner("id"),
        };
        var (entry, _) = await shards.StartPairAsync();
        var pipe = new Pipe();
        using var request = new HttpRequestMessage(HttpMethod.Post, $"{entry.Url}/call/7")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new IdleContent(pipe.Reader) { Headers = { ContentType = new("application/grpc") } },
        };

        using var response = await shards
            .Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Deadline.Token)
            .Within("the headers arrive");
        await pipe.Writer.WriteAsync("one"u8.ToArray(), Deadline.Token);
        await pipe.Writer.CompleteAsync();

        Assert.Equal("one", await response.Content.ReadAsStringAsync(Deadline.Token));
    }

    private sealed class IdleContent(PipeReader source) : HttpContent
    {
        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            await stream.FlushAsync();
            await source.CopyToAsync(stream);
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
