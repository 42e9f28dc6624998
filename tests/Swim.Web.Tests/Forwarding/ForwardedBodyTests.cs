using System.Net.Http.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Swim.Web.Tests.Forwarding.Support;

namespace Swim.Web.Tests.Forwarding;

/// <summary>However the middleware of the first instance reads a body, the owner gets all of it.</summary>
public sealed class ForwardedBodyTests
{
    private static readonly Dictionary<string, Func<HttpRequest, Task>> Readers = new()
    {
        ["copy"] = async request =>
        {
            var copy = new MemoryStream();
            request.HttpContext.Response.RegisterForDispose(copy);
            await request.Body.CopyToAsync(copy);
            copy.Position = 0;
            request.Body = copy;
        },
        ["peek"] = PeekAsync,
        ["peek-and-buffer"] = async request =>
        {
            await PeekAsync(request);
            request.EnableBuffering();
            await request.Body.CopyToAsync(Stream.Null);
            request.Body.Position = 0;
        },
    };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Tier", "Slow")]
    public async Task Middleware_can_copy_a_body_or_look_at_it(bool isBeforeRouting)
    {
        await using var shards = new Shards
        {
            Map = (app, shard) =>
            {
                app.Use(
                    async (context, next) =>
                    {
                        await Readers[$"{context.Request.Query["reader"]}"](context.Request);
                        await next(context);
                    }
                );

                if (isBeforeRouting)
                {
                    app.UseRouting();
                }

                app.MapPost("/text", (HttpRequest request) => shard.EchoAsync(request))
                    .ForwardToOwner(_ => "7");
            },
        };
        var (entry, owner) = await shards.StartPairAsync();

        foreach (var text in new[] { "short", string.Join(' ', Enumerable.Range(0, 20_000)) })
        {
            foreach (var path in Readers.Keys.Select(reader => $"/text?reader={reader}"))
            {
                foreach (var shard in new[] { owner, entry })
                {
                    using var content = new StringContent(text);
                    var answer = await shards.PostAsync(shard, path, content).TextAsync();
                    Assert.Equal($"{path} 200 b:{text}", $"{path} {answer}");
                }
            }
        }
    }

    [Fact]
    public async Task A_callback_can_take_the_key_from_json_that_middleware_has_read()
    {
        await using var shards = new Shards
        {
            Map = (app, shard) =>
            {
                app.Use(
                    async (context, next) =>
                    {
                        context.Items["key"] = await context.Request.ReadFromJsonAsync<string>();
                        await next(context);
                    }
                );
                app.MapPost("/json", string (HttpContext context) => $"{shard.Name}:{context.Items["key"]}")
                    .ForwardToOwner(context => (string?)context.Items["key"]);
            },
        };
        var (entry, _) = await shards.StartPairAsync();
        using var content = JsonContent.Create("tea");

        Assert.Equal("200 b:tea", await shards.PostAsync(entry, "/json", content).TextAsync());
    }

    private static async Task PeekAsync(HttpRequest request)
    {
        var result = await request.BodyReader.ReadAsync();
        request.BodyReader.AdvanceTo(result.Buffer.Start);
    }
}
