using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Options;
using Swim.Partitioning;
using Swim.Web.Tests.Forwarding.Support;

namespace Swim.Web.Tests.Forwarding;

/// <summary>Which endpoints run at the owner, and by which key.</summary>
public sealed class ForwardedEndpointTests
{
    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Each_key_runs_at_its_owner_whichever_instance_is_asked()
    {
        await using var shards = new Shards();
        Shard[] all = [await shards.StartAsync(), await shards.StartAsync(), await shards.StartAsync()];
        await Deadline.UntilAsync(
            () =>
                all.All(shard =>
                    shard.Ownership.Current.Members.Count == 3
                    && shard.Ownership.Current.Fingerprint == all[0].Ownership.Current.Fingerprint
                ),
            () => "all agree"
        );

        foreach (var key in Enumerable.Range(0, 20).Select(number => $"cart-{number}"))
        {
            var owner = all.Single(shard => shard.Ownership.IsMine(key));
            var answers = await Task.WhenAll(all.Select(shard => shards.GetAsync(shard, $"/echo/{key}")));
            Assert.All(answers, answer => Assert.Equal($"{owner.Name}:", answer));
        }

        Assert.Equal(20, all.Sum(shard => shard.Requests("local")));
        Assert.Equal(40, all.Sum(shard => shard.Requests("received")));
        await Deadline.UntilAsync(
            () => all.Sum(shard => shard.Requests("forwarded")) == 40,
            () => "all are counted"
        );
    }

    [Fact]
    public async Task Groups_selectors_and_controllers_forward_the_requests_that_have_a_key()
    {
        await using var shards = new Shards
        {
            Configure = (builder, _) =>
                builder.Services.AddControllers().AddApplicationPart(typeof(ShardedCartsController).Assembly),
            Map = (app, shard) =>
            {
                var group = app.MapGroup("/group").ForwardToOwner("id");
                group.MapGet("/", () => shard.Name);
                group.MapGet("/{id}", () => shard.Name);
                group.MapGet("/{id}/here", () => shard.Name).ForwardToOwner(_ => (string?)null);
                app.MapGet("/text", () => shard.Name)
                    .ForwardToOwner(context => context.Request.Query["user"]);
                app.MapGet("/guid/{id}", () => shard.Name)
                    .ForwardToOwner(context => Guid.Parse($"{context.Request.RouteValues["id"]}"));
                app.MapControllers().ForwardToOwner("order");
            },
        };
        var (entry, _) = await shards.StartPairAsync();
        string[] forwarded =
        [
            "/group/7",
            "/text?user=ann",
            $"/guid/{Guid.NewGuid()}",
            "/sharded/carts/7",
            "/sharded/orders/7",
        ];
        string[] local = ["/group", "/group/7/here", "/text", "/sharded/carts"];

        foreach (var path in forwarded.Concat(local))
        {
            Assert.Equal(
                (path, forwarded.Contains(path) ? "b" : "a"),
                (path, await shards.GetAsync(entry, path))
            );
        }
    }

    [Theory]
    [InlineData("/single/7")]
    [InlineData("/group/7")]
    public async Task A_misspelled_route_value_is_an_error(string path)
    {
        await using var shards = new Shards
        {
            Map = (app, _) =>
            {
                app.UseDeveloperExceptionPage();
                app.MapGet("/single/{cart}", () => "").ForwardToOwner("id");
                app.MapGroup("/group").ForwardToOwner("crat").MapGet("/{cart}", () => "");
            },
        };
        var shard = await shards.StartAsync();

        var answer = await shards.Client.GetAsync(shard.Url + path, Deadline.Token).TextAsync();

        Assert.Matches("^500 .*has none of that name", answer);
    }

    [Fact]
    public async Task A_convention_without_the_services_says_what_to_call()
    {
        await using var app = WebApplication.CreateSlimBuilder().Build();
        app.MapGet("/{id}", () => "").ForwardToOwner("id");

        var missing = Assert.Throws<InvalidOperationException>(() =>
            ((IEndpointRouteBuilder)app).DataSources.Single().Endpoints
        );

        Assert.Contains("AddOwnerForwarding", missing.Message);
    }

    [Fact]
    public async Task An_attribute_without_the_services_says_what_to_call()
    {
        await using var shards = new Shards
        {
            Configure = (builder, _) =>
                builder.Services.AddControllers().AddApplicationPart(typeof(ShardedCartsController).Assembly),
            Map = (app, _) =>
            {
                app.UseDeveloperExceptionPage();
                app.MapControllers();
            },
        };
        var shard = await shards.StartAsync(forwards: false);

        var answer = await shards.Client.GetAsync($"{shard.Url}/sharded/carts/7", Deadline.Token).TextAsync();

        Assert.Matches("^500 .*AddOwnerForwarding", answer);
    }

    [Fact]
    public void Wrong_options_and_a_second_cluster_are_refused()
    {
        var services = new ServiceCollection();
        services
            .AddSwim()
            .AddOwnerForwarding()
            .AddOwnerForwarding(options => options.Address = "10.0.0.5:8080");
        using var provider = services.BuildServiceProvider();

        var invalid = Assert.Throws<OptionsValidationException>(() =>
            provider.GetRequiredService<IOptions<Yarp.OwnerForwardingOptions>>().Value
        );

        Assert.StartsWith("Address must be http://HOST:PORT", invalid.Message);
        Assert.Throws<InvalidOperationException>(() => services.AddSwim("blue").AddOwnerForwarding());
    }
}

[Route("sharded/carts")]
[ForwardToOwner("id")]
public sealed class ShardedCartsController(ISwimCluster cluster) : ControllerBase
{
    [HttpGet]
    [HttpGet("{id}")]
    public string? Get() => cluster.GetMetadata(cluster.Identity).Name;
}

public sealed class ShardedOrdersController(ISwimCluster cluster) : ControllerBase
{
    [HttpGet("sharded/orders/{order}")]
    public string? Get() => cluster.GetMetadata(cluster.Identity).Name;
}
