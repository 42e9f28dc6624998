using System.Net;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Swim.ServiceDiscovery.Tests;

/// <summary>What a server with several ports announces.</summary>
public sealed class PortTests
{
    [Fact]
    public async Task A_configured_port_for_grpc_is_called_only_by_its_name()
    {
        await using var peers = new Peers();
        await using var server = await StartWithEndpointsAsync(
            peers,
            swim => swim.AnnounceService("catalog"),
            "Http1",
            "Http2"
        );
        var (api, grpc) = (server.App.Urls.First(), server.App.Urls.Last());

        Assert.Equal(
            Peers.ToTags(
                ("service.catalog", api),
                ("service._api.catalog", api),
                ("service._grpc.catalog", grpc)
            ),
            server.Tags
        );
        using var client = new HttpClient();
        Assert.Equal(HttpStatusCode.OK, (await client.GetAsync(api, Deadline.Token)).StatusCode);
        Assert.Equal(HttpStatusCode.BadRequest, (await client.GetAsync(grpc, Deadline.Token)).StatusCode);
    }

    [Fact]
    public async Task A_server_that_speaks_only_grpc_keeps_its_plain_name()
    {
        await using var peers = new Peers();
        await using var server = await Server.StartAsync(peers, (builder, swim) =>
        {
            swim.AnnounceService("catalog");
            builder.Configuration["Kestrel:Endpoints:Grpc:Url"] = "http://127.0.0.1:0";
            builder.Configuration["Kestrel:Endpoints:Grpc:Protocols"] = "Http2";
        });

        Assert.Equal(server.App.Urls.Single(), server.Tags["service.catalog"]);
    }

    [Fact]
    public async Task An_endpoint_that_the_program_announces_keeps_what_it_was_given()
    {
        await using var peers = new Peers();
        await using var server = await StartWithEndpointsAsync(
            peers,
            swim =>
                swim.AnnounceService("_api.catalog", "http://10.0.0.1:80")
                    .AnnounceService("catalog")
                    .AnnounceService("_grpc.stock"),
            "Http1",
            "Http2"
        );

        Assert.Equal("http://10.0.0.1:80", server.Tags["service._api.catalog"]);
        Assert.Equal(server.App.Urls.Last(), server.Tags["service._grpc.stock"]);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Several_ports_whose_purposes_are_not_known_fail_the_start(bool areConfigured)
    {
        await using var peers = new Peers();
        await using var server = Server.Create(peers, (builder, swim) =>
        {
            swim.AnnounceService("catalog");

            if (areConfigured)
            {
                builder.Configuration["Kestrel:Endpoints:Api:Url"] = "http://127.0.0.1:0";
                builder.Configuration["Kestrel:Endpoints:Admin:Url"] = "http://127.0.0.1:0";
                return;
            }

            builder.WebHost.ConfigureKestrel(kestrel =>
            {
                kestrel.Listen(IPAddress.Loopback, 0);
                kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = HttpProtocols.Http2);
            });
        });

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() =>
            server.StartAsync(Deadline.Token)
        );
        Assert.Contains(string.Join(", ", server.App.Urls), error.Message);
    }

    private static Task<Server> StartWithEndpointsAsync(
        Peers peers,
        Action<ISwimBuilder> announce,
        string api,
        string grpc
    ) => Server.StartAsync(peers, (builder, swim) =>
        {
            announce(swim);
            builder.Configuration["Kestrel:Endpoints:Api:Url"] = "http://127.0.0.1:0";
            builder.Configuration["Kestrel:Endpoints:Api:Protocols"] = api;
            builder.Configuration["Kestrel:Endpoints:Grpc:Url"] = "http://127.0.0.1:0";
            builder.Configuration["Kestrel:Endpoints:Grpc:Protocols"] = grpc;
        });
}
