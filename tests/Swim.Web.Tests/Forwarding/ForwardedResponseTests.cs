using System.Security.Claims;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Rewrite;
using Swim.Web.Tests.Forwarding.Support;

namespace Swim.Web.Tests.Forwarding;

/// <summary>Responses that end early, that depend on a login, or whose headers are not ASCII.</summary>
[Trait("Tier", "Slow")]
public sealed class ForwardedResponseTests
{
    [Theory]
    [InlineData("utf-8")]
    [InlineData("latin1")]
    public async Task Headers_keep_the_encoding_that_the_server_is_set_to(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        await using var shards = new Shards
        {
            Configure = (builder, _) =>
                builder.WebHost.ConfigureKestrel(kestrel =>
                    kestrel.RequestHeaderEncodingSelector = kestrel.ResponseHeaderEncodingSelector =
                        _ => encoding
                ),
            Map = (app, _) =>
                app.MapGet("/name/{id}", string (HttpContext context) =>
                        $"{context.Response.Headers["X-Name"] = context.Request.Headers["X-Name"]}"
                    )
                    .ForwardToOwner("id"),
        };
        var (entry, _) = await shards.StartPairAsync();
        using var client = new HttpClient(
            new SocketsHttpHandler
            {
                UseProxy = false,
                RequestHeaderEncodingSelector = (_, _) => encoding,
                ResponseHeaderEncodingSelector = (_, _) => encoding,
            }
        );
        client.DefaultRequestHeaders.Add("X-Name", "Zoë");

        using var response = await client.GetAsync($"{entry.Url}/name/7", Deadline.Token);

        Assert.Equal("Zoë", await response.Content.ReadAsStringAsync(Deadline.Token));
        Assert.Equal(["Zoë"], response.Headers.GetValues("X-Name"));
    }

    [Fact]
    public async Task A_user_is_the_key_behind_a_path_base_and_a_rewriter()
    {
        var protection = new EphemeralDataProtectionProvider();
        await using var shards = new Shards
        {
            Configure = (builder, _) =>
                builder
                    .Services.AddAuthorization()
                    .AddAuthentication()
                    .AddCookie(options => options.DataProtectionProvider = protection),
            Map = (app, shard) =>
            {
                app.UsePathBase("/shop").UseRewriter(new RewriteOptions().AddRewrite("^old$", "mine", true));
                app.UseRouting().UseAuthentication().UseAuthorization();
                app.MapGet("/Account/Login", () =>
                    Results.SignIn(new(new ClaimsIdentity([new(ClaimTypes.Name, "me")], "test")))
                );
                app.MapGet("/mine", (HttpRequest request) =>
                        $"{shard.Name} {request.PathBase} {request.Path}"
                    )
                    .RequireAuthorization()
                    .RequireHost("127.0.0.1")
                    .ForwardToOwner(context => context.User.Identity?.Name);
            },
        };
        var (entry, owner) = await shards.StartPairAsync();

        // The first request is redirected to the login, which sets the cookie and redirects it back.
        Assert.Equal("b /shop /mine", await shards.GetAsync(entry, "/shop/old"));
        Assert.Equal("b /shop /mine", await shards.GetAsync(owner, "/shop/old"));
    }

    [Fact]
    public async Task A_client_that_leaves_an_idle_stream_is_no_failure()
    {
        await using var shards = IdleStreams(new TaskCompletionSource().Task);
        var (entry, _) = await shards.StartPairAsync();

        using (
            var client = new HttpClient(new SocketsHttpHandler { UseProxy = false, MaxResponseDrainSize = 0 })
        )
        {
            (await OpenAsync(client, entry)).Dispose();
        }

        await Deadline.UntilAsync(() => entry.Requests("forwarded") == 1, () => "the request is counted");
    }

    [Fact]
    public async Task An_idle_stream_that_the_owner_breaks_is_broken_for_the_client()
    {
        var end = new TaskCompletionSource();
        await using var shards = IdleStreams(end.Task);
        var (entry, _) = await shards.StartPairAsync();
        using var response = await OpenAsync(shards.Client, entry);

        end.SetResult();

        await Assert.ThrowsAsync<HttpRequestException>(() =>
            response.Content.ReadAsStringAsync(Deadline.Token)
        );
        await Deadline.UntilAsync(() => entry.Requests("failed") == 1, () => "the failure is counted");
    }

    private static Task<HttpResponseMessage> OpenAsync(HttpClient client, Shard entry) =>
        client.GetAsync($"{entry.Url}/idle/7", HttpCompletionOption.ResponseHeadersRead, Deadline.Token);

    private static Shards IdleStreams(Task end) =>
        new()
        {
            Map = (app, _) =>
                app.MapGet("/idle/{id}", async context =>
                    {
                        await context.Response.Body.FlushAsync();
                        await end.WaitAsync(context.RequestAborted)
                            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                        context.Abort();
                    })
                    .ForwardToOwner("id"),
        };
}
