using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Swim.Web.Tests.Forwarding.Support;

namespace Swim.Web.Tests.Forwarding;

/// <summary>Forwarding wraps the bodies of a request and its response, and the rarer ways to use them must still work.</summary>
public sealed class BodyAccessTests
{
    private static readonly Dictionary<string, Func<HttpContext, byte[], Task>> Copiers = new()
    {
        ["arrays"] = async (context, buffer) =>
        {
#pragma warning disable CA1835 // The overloads for arrays are the subject.
            var count = await context.Request.Body.ReadAsync(buffer, 1, buffer.Length - 1);
            await context.Response.Body.WriteAsync(buffer, 1, count);
#pragma warning restore CA1835
        },
        ["begin-and-end"] = async (context, buffer) =>
        {
            var (request, response) = (context.Request.Body, context.Response.Body);
            var count = await Task.Factory.FromAsync(
                request.BeginRead(buffer, 1, buffer.Length - 1, null, null),
                request.EndRead
            );
            await Task.Factory.FromAsync(
                response.BeginWrite(buffer, 1, count, null, null),
                response.EndWrite
            );
        },
        ["writer"] = async (context, buffer) =>
        {
            var count = await context.Request.Body.ReadAsync(buffer);
            await context.Response.BodyWriter.WriteAsync(buffer.AsMemory(0, count));
            await context.Response.BodyWriter.CompleteAsync();
        },
    };

    [Fact]
    public async Task Each_way_to_read_and_write_a_body_works_at_the_instance_that_the_client_has_reached()
    {
        await using var shards = new Shards
        {
            Map = (app, _) =>
                app.MapPost("/copy/{way}", (HttpContext context, string way) =>
                        Copiers[way](context, new byte[100])
                    )
                    .ForwardToOwner("way"),
        };
        var shard = await shards.StartAsync();
        await shards.AssignAsync(shard, shard);

        foreach (var way in Copiers.Keys)
        {
            using var content = new StringContent("t");
            var answer = await shards.PostAsync(shard, $"/copy/{way}", content).TextAsync();
            Assert.Equal($"{way} 200 t", $"{way} {answer}");
        }
    }

    [Fact]
    public async Task A_response_that_its_endpoint_completes_reaches_the_client_before_the_endpoint_ends()
    {
        var answered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var shards = new Shards
        {
            Map = (app, _) =>
                app.MapGet("/early/{id}", async context =>
                    {
                        await context.Response.WriteAsync("done");
                        await context.Response.CompleteAsync();
                        await answered.Task.WaitAsync(Deadline.Token);
                    })
                    .ForwardToOwner("id"),
        };
        var shard = await shards.StartAsync();
        await shards.AssignAsync(shard, shard);

        Assert.Equal("done", await shards.GetAsync(shard, "/early/7").Within("the response ends"));
        answered.SetResult();
    }

    [Fact]
    public async Task What_middleware_reads_synchronously_still_reaches_the_owner()
    {
        await using var shards = new Shards
        {
            Map = (app, shard) =>
            {
                app.Use(
                    (context, next) =>
                    {
                        context.Features.GetRequiredFeature<IHttpBodyControlFeature>().AllowSynchronousIO =
                            true;
                        var head = new byte[3];
                        context.Request.Body.ReadExactly(head, 0, head.Length);
                        context.Items["head"] = Encoding.UTF8.GetString(head);
                        return next(context);
                    }
                );
                app.MapPost("/rest", async Task<string> (HttpRequest request) =>
                        $"{request.HttpContext.Items["head"]} {await shard.EchoAsync(request)}"
                    )
                    .ForwardToOwner(context => (string?)context.Items["head"]);
            },
        };
        var (entry, _) = await shards.StartPairAsync();
        using var content = new StringContent("teapot");

        Assert.Equal("200 tea b:pot", await shards.PostAsync(entry, "/rest", content).TextAsync());
    }
}
