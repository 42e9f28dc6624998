using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Swim.ServiceDiscovery.Tests;

/// <summary>What a service says of itself with one line.</summary>
public sealed class AnnouncementTests
{
    [Theory, InlineData("http://127.0.0.1:0"), InlineData("http://0.0.0.0:0")]
    public async Task The_addresses_of_the_server_are_those_of_the_service(string url)
    {
        await using var peers = new Peers();
        await using var app = Create(peers, builder => builder.AnnounceService("catalog"), url);
        await app.StartAsync(Deadline.Token);
        var listening = app
            .Services.GetRequiredService<IServer>()
            .Features.Get<IServerAddressesFeature>()!
            .Addresses;

        Assert.Equal(
            string.Join(' ', listening.Select(address => address.Replace("0.0.0.0", "*"))),
            TagsOf(app)["service.catalog"]
        );
        Assert.DoesNotContain(":0", TagsOf(app)["service.catalog"]);
        await app.StopAsync(Deadline.Token);
    }

    [Fact]
    public async Task What_is_announced_stays_when_the_service_changes_its_tags()
    {
        await using var peers = new Peers();
        await using var app = Create(peers, builder =>
            builder
                .Configure(options => options.Tags["zone"] = "eu-1")
                .AnnounceService("catalog", "https://10.0.0.1:8443", "http://*:8080")
                .AnnounceService("_admin.catalog", "http://*:8081")
        );
        await app.StartAsync(Deadline.Token);
        Assert.Equal(3, TagsOf(app).Count);

        await app
            .Services.GetRequiredService<ISwimCluster>()
            .UpdateTagsAsync(Peers.ToTags(("load", "high")), Deadline.Token);

        Assert.Equal(
            Peers.ToTags(
                ("load", "high"),
                ("service.catalog", "https://10.0.0.1:8443 http://*:8080"),
                ("service._admin.catalog", "http://*:8081")
            ),
            TagsOf(app)
        );
        await app.StopAsync(Deadline.Token);
    }

    [Fact]
    public async Task A_service_without_a_server_must_say_where_it_is_called()
    {
        await using var peers = new Peers();
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSwim(peers.Quicken).AnnounceService("catalog");
        using var host = builder.Build();
        var exception = await Assert.ThrowsAsync<InvalidOperationException>(() =>
            host.StartAsync(Deadline.Token)
        );
        Assert.Contains("Give AnnounceService its addresses", exception.Message);
    }

    [Theory]
    [InlineData(null, "00:00:05")]
    [InlineData("00:00:00", "00:00:00")]
    [InlineData("00:00:09", "00:00:09")]
    public void A_service_that_is_announced_drains_for_five_seconds_unless_it_says_otherwise(
        string? configured,
        string expected
    )
    {
        var services = new ServiceCollection();
        services
            .AddSwim()
            .AnnounceService("catalog", "http://*:8080")
            .Configure(options => options.DrainTime = configured is null ? null : TimeSpan.Parse(configured));
        using var provider = services.BuildServiceProvider();
        var options = provider.GetRequiredService<IOptions<SwimOptions>>().Value;
        Assert.Equal(TimeSpan.Parse(expected), options.DrainTime);
    }

    [Theory]
    [InlineData("", "http://*:8080", "lower case letters")]
    [InlineData("Catalog", "http://*:8080", "lower case letters")]
    [InlineData("catalog.example.org", "http://*:8080", "lower case letters")]
    [InlineData("localhost", "http://*:8080", "lower case letters")]
    [InlineData("catalog", "8080", "SCHEME://HOST:PORT")]
    [InlineData("catalog", "http://a:1 http://b:2", "SCHEME://HOST:PORT")]
    [InlineData("catalog", "http://unix:/tmp/catalog.sock", "SCHEME://HOST:PORT")]
    public void A_name_or_an_address_that_no_caller_could_use_is_refused(
        string name,
        string address,
        string expected
    )
    {
        var builder = new ServiceCollection().AddSwim();
        var exception = Assert.Throws<ArgumentException>(() => builder.AnnounceService(name, address));
        Assert.Contains(expected, exception.Message);
    }

    private static IReadOnlyDictionary<string, string> TagsOf(IHost host)
    {
        var cluster = host.Services.GetRequiredService<ISwimCluster>();
        return cluster.GetMetadata(cluster.Identity).Tags;
    }

    private static WebApplication Create(Peers peers, Action<ISwimBuilder> configure, params string[] urls)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        configure(builder.Services.AddSwim(peers.Quicken));
        var app = builder.Build();

        foreach (var url in urls.DefaultIfEmpty("http://127.0.0.1:0"))
        {
            app.Urls.Add(url);
        }

        return app;
    }
}
