using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Swim.Web.Tests.Forwarding.Support;
using Swim.Yarp;

namespace Swim.Web.Tests.Forwarding;

/// <summary>A request that cannot reach its owner as the client has sent it fails at once, and runs nowhere.</summary>
public sealed class UnforwardableRequestTests
{
    [Fact]
    public async Task A_long_body_that_middleware_has_consumed_before_routing_is_not_forwarded()
    {
        await using var shards = new Shards
        {
            Map = (app, _) =>
            {
                app.Use(
                    async (context, next) =>
                    {
                        await context.Request.Body.CopyToAsync(Stream.Null);
                        await next(context);
                    }
                );
                app.UseRouting();
            },
        };
        var (entry, owner) = await shards.StartPairAsync();
        using var content = new StringContent(new string('x', 200_000));

        Assert.Equal("500 ", await shards.PostAsync(entry, "/echo/7", content).TextAsync());

        await Deadline.UntilAsync(
            () => entry.Log.GetSnapshot().Any(one => $"{one.Exception}".Contains("EnableBuffering()")),
            () => $"the log says what to call. {entry.Log}"
        );
        Assert.Empty(owner.Handled.Concat(entry.Handled));
    }

    [Fact]
    public async Task An_owner_that_listens_only_at_a_Unix_socket_gives_502_and_a_log_entry()
    {
        await using var shards = new Shards();
        var entry = await shards.StartAsync();
        var owner = await shards.StartAsync();
        owner
            .Services.GetRequiredService<IServer>()
            .Features.Set<IServerAddressesFeature>(
                new ServerAddressesFeature { Addresses = { "http://unix:/run/shop.sock" } }
            );
        await shards.AssignAsync(owner, entry, owner);

        Assert.StartsWith("502 ", await shards.PostAsync(entry, "/echo/7").TextAsync());

        await entry.Log.SaysAsync("listens at no address that others can reach");
        Assert.Empty(owner.Handled.Concat(entry.Handled));
    }

    [Theory]
    [InlineData("/a b/100%", "?q=ü 😀&r=%20", "/a%20b/100%25?q=%C3%BC%20%F0%9F%98%80&r=%20")]
    [InlineData("/a/../b", "", null)]
    [InlineData("/a/.", "", null)]
    public void A_target_without_a_raw_form_is_escaped_unless_the_owner_would_read_another_path(
        string path,
        string query,
        string? target
    )
    {
        var context = new DefaultHttpContext { Request = { Path = new(path), QueryString = new(query) } };

        Assert.Equal(target, RequestTarget.Of(context));
    }
}
