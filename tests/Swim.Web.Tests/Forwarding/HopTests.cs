using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using Swim.Web.Tests.Forwarding.Support;
using Swim.Yarp;

namespace Swim.Web.Tests.Forwarding;

/// <summary>R29.2, R29.3, R29.7: only an instance with a ticket can forward a request, and only to a listener that it can reach.</summary>
public sealed class HopTests
{
    [Theory]
    [InlineData("yes")]
    [InlineData("0 https 192.0.2.1:1 00ff")]
    [InlineData("9223372036854775807 https - ")]
    [Trait("Tier", "Slow")]
    public async Task R29_3_A_request_with_a_header_that_no_instance_signed_does_not_run(string header)
    {
        await using var shards = new Shards();
        var shard = await shards.StartAsync();
        shards.Client.DefaultRequestHeaders.TryAddWithoutValidation("swim-hop", header);

        Assert.Matches("^421 .*without it", await shards.PostAsync(shard, "/echo/7").TextAsync());
        Assert.Empty(shard.Handled);
        Assert.Equal(1, shard.Requests("unauthenticated"));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("""{"Id":"1","Local":null,"Tls":null,"Certificate":"","Items":null,"Marks":{}} 00ff""")]
    [Trait("Tier", "Slow")]
    public async Task R29_4_A_signed_hop_without_a_signed_connection_does_not_run(string? connection)
    {
        await using var shards = new Shards();
        var shard = await shards.StartAsync();
        var ticket = shard.Services.GetRequiredService<TicketIssuer>().Issue([], "", []);
        var context = new DefaultHttpContext { Request = { Scheme = "http", Path = "/echo/7" } };
        var headers = shards.Client.DefaultRequestHeaders;
        headers.Add(Hop.HeaderName, $"{Hop.Sign(ticket, "POST", new ArrivedRequest(context))}");

        if (connection is not null)
        {
            headers.TryAddWithoutValidation("Swim-Connection", connection);
        }

        Assert.StartsWith("421 ", await shards.PostAsync(shard, "/echo/7").TextAsync());
        Assert.Empty(shard.Handled);
    }

    [Fact]
    public void R29_3_A_signature_holds_only_for_its_own_request_issuer_and_lifetime()
    {
        var clock = new FakeTimeProvider();
        var issuer = new TicketIssuer(clock);
        var ticket = issuer.Issue([], "shop", []);
        var context = new DefaultHttpContext
        {
            Request = { Scheme = "http", Path = "/carts/7" },
            Connection = { RemoteIpAddress = IPAddress.Parse("fe80::1%2") },
        };
        var hop = Hop.Parse($"{Hop.Sign(ticket, "GET", new ArrivedRequest(context))}")!;
        var secret = issuer.SignerOf(hop.Ticket)!;

        Assert.True(hop.IsSigned(secret, "GET", "/carts/7"));
        Assert.False(hop.IsSigned(secret, "DELETE", "/carts/7"));
        Assert.False(hop.IsSigned(secret, "GET", "/carts/8"));
        Assert.False((hop with { Scheme = "https" }).IsSigned(secret, "GET", "/carts/7"));
        Assert.False((hop with { Client = null }).IsSigned(secret, "GET", "/carts/7"));
        Assert.True(hop.IsSigned(secret, "GET", "/carts/7"));
        Assert.False(hop.IsSigned(new TicketIssuer(clock).SignerOf(hop.Ticket)!, "GET", "/carts/7"));

        clock.Advance(HopTicket.Lifetime + TimeSpan.FromSeconds(1));
        Assert.Null(issuer.SignerOf(hop.Ticket));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task R29_2_An_expired_ticket_is_replaced_without_a_failed_request()
    {
        var clock = new FakeTimeProvider();
        await using var shards = new Shards
        {
            Configure = (builder, _) => builder.Services.AddSingleton(new TicketIssuer(clock)),
        };
        var (entry, owner) = await shards.StartPairAsync();
        await shards.GetAsync(entry, "/echo/7");

        clock.Advance(2 * HopTicket.Lifetime);

        Assert.Equal("b:", await shards.GetAsync(entry, "/echo/7"));
        Assert.Equal(1, owner.Requests("unauthenticated"));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task R29_7_A_response_of_the_application_is_never_taken_for_a_refusal()
    {
        await using var shards = new Shards
        {
            Map = (app, shard) =>
                app.MapPost("/mimic/{id}", (HttpContext context) =>
                    {
                        shard.Handled.Enqueue($"{context.Request.Headers["Swim-Hop"]}");
                        context.Response.Headers["Swim-Refused"] = "NotOwner 00ff";
                        return Results.StatusCode(421);
                    })
                    .ForwardToOwner("id"),
        };
        var (entry, owner) = await shards.StartPairAsync();

        Assert.Equal("421 ", await shards.PostAsync(entry, "/mimic/7").TextAsync());
        Assert.Equal([""], owner.Handled);
    }

    [Theory]
    [InlineData("http://[::]:8080", "10.0.0.5", "http://10.0.0.5:8080")]
    [InlineData("https://*:443/shop", "fd00::5", "https://[fd00::5]:443")]
    [InlineData("http://localhost:5000", "127.0.0.1", "http://localhost:5000")]
    [InlineData("http://localhost:5000", "10.0.0.5", null)]
    [InlineData("http://unix:/run/shop.sock", "127.0.0.1", null)]
    public void A_listener_is_offered_only_if_others_can_reach_it(
        string address,
        string member,
        string? expected
    ) => Assert.Equal(expected, OwnListeners.ForOthers(address, IPAddress.Parse(member)));

    [Theory]
    [InlineData(2, "http", "http://b:2")]
    [InlineData(0, "http", "http://b:1")]
    [InlineData(1, "https", "https://b:3")]
    [InlineData(-1, "http", "http://b:1")]
    public void The_counterpart_of_a_listener_is_chosen_or_else_one_with_its_scheme(
        int position,
        string scheme,
        string expected
    ) =>
        Assert.Equal(
            expected,
            OwnListeners.Choose([null, "http://b:1", "http://b:2", "https://b:3"], position, scheme)
        );

    [Theory]
    [InlineData("10.0.0.1:80", "0.0.0.0:9090 0.0.0.0:80", "10.0.0.2:80")]
    [InlineData("10.0.0.1:80", "0.0.0.0:81 0.0.0.0:9091", "10.0.0.2:81")]
    [InlineData("10.0.0.1:9090", "0.0.0.0:81 127.0.0.1:9091", "127.0.0.1:9091")]
    [InlineData("10.0.0.1:80", "0.0.0.0:79 0.0.0.0:80", "10.0.0.2:79")]
    [InlineData("10.0.0.1:80", "0.0.0.0:81", "")]
    [InlineData("10.0.0.1:80", "10.0.0.2:80", "")]
    [InlineData("10.0.0.1:80", "10.0.0.2:80 192.0.2.2:80 0.0.0.0:9090", "")]
    [InlineData("10.0.0.1:80", "10.0.0.2:9000 0.0.0.0:81 0.0.0.0:9091", "")]
    [InlineData("[::ffff:10.0.0.1]:80", "[::]:80", "[::ffff:10.0.0.2]:80")]
    [InlineData("192.0.2.1:80", "0.0.0.0:80", "192.0.2.1:80")]
    public void The_owner_sees_its_counterpart_of_the_address_and_port_at_which_the_client_arrived(
        string arrival,
        string ofOwner,
        string expected
    )
    {
        var first = ServerOf("0.0.0.0:80 0.0.0.0:9090", "10.0.0.1");

        Assert.Equal(
            expected,
            $"{first.CounterpartOf(IPEndPoint.Parse(arrival), ServerOf(ofOwner, "10.0.0.2"))}"
        );

        static ServerEndPoints ServerOf(string listeners, string member) =>
            new(Array.ConvertAll(listeners.Split(' '), IPEndPoint.Parse), IPAddress.Parse(member));
    }

    [Fact]
    public async Task A_server_on_loopback_at_a_member_that_is_not_causes_a_warning()
    {
        // The member has no seeds and listens on loopback, so nothing is sent to the address that it advertises.
        await using var shards = new Shards
        {
            Configure = (_, swim) => swim.Configure(options => options.Advertise = "192.0.2.1"),
        };

        var shard = await shards.StartAsync();

        Assert.Single(await shard.LoggedAsync(5));
        Assert.Empty(await shard.LoggedAsync(6));
    }
}
