using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging.Abstractions;

namespace Swim.Aspire.Tests;

/// <summary>What an AppHost gives to the members of a cluster, as the options of the member read it.</summary>
public sealed class ClusterTests
{
    private readonly IDistributedApplicationBuilder _builder = CreateBuilder();

    [Fact]
    public async Task Members_get_an_address_of_their_own_and_the_same_seeds_cluster_and_key()
    {
        var cluster = _builder.AddSwimCluster("shop");
        var catalog = await OptionsOf(Member("catalog").WithReference(cluster), 5001);
        var orders = await OptionsOf(Member("orders").WithReference(cluster), 5002);

        Assert.Equal(["127.0.0.1:5001", "127.0.0.1:5002"], [catalog.Bind, orders.Bind]);
        Assert.Equal(["shop", "shop"], [catalog.ClusterName, orders.ClusterName]);
        Assert.Equal(cluster.Resource.SeedsFile, catalog.SeedsFile);
        Assert.Equal(cluster.Resource.SeedsFile, orders.SeedsFile);
        Assert.True(
            Directory.Exists(Path.GetDirectoryName(catalog.SeedsFile)),
            "the member watches the folder"
        );
        Assert.Equal(
            SwimKey.Parse(Assert.Single(catalog.Keys)).Id,
            SwimKey.Parse(Assert.Single(orders.Keys)).Id
        );

        cluster.Resource.DeleteSeeds();
        Assert.False(Directory.Exists(Path.GetDirectoryName(catalog.SeedsFile)));
    }

    [Fact]
    public async Task A_published_member_gets_the_name_and_the_key_but_no_address_of_this_machine()
    {
        var builder = CreateBuilder("--operation", "publish");
        var cluster = builder.AddSwimCluster("shop");
        var member = builder.AddExecutable("catalog", "dotnet", ".").WithReference(cluster);

        Assert.Equal(
            new() { ["Swim__ClusterName"] = "shop", ["Swim__Keys__0"] = "{shop-key.value}" },
            await VariablesOf(member)
        );
    }

    [Fact]
    public async Task A_deployment_never_generates_a_key()
    {
        var key = CreateBuilder("--operation", "publish").AddSwimCluster("shop").Resource.Key!;

        Assert.True(key is { Secret: true, Default: null });
        var missing = await Assert.ThrowsAsync<MissingParameterValueException>(() =>
            key.GetValueAsync(Deadline.Token).AsTask()
        );
        Assert.Matches("'shop-key'.*openssl rand.*Swim__Encryption=Accepted", missing.Message);
    }

    [Theory]
    [InlineData("run", "shop-key")]
    [InlineData("publish", "shop-key")]
    [InlineData("publish", "shop_key")]
    public async Task The_key_is_the_value_of_the_parameter(string operation, string name)
    {
        var value = SwimKey.Create().Reveal();
        var cluster = CreateBuilder("--operation", operation, $"--Parameters:{name}={value}")
            .AddSwimCluster("shop");

        Assert.Equal(value, await cluster.Resource.Key!.GetValueAsync(Deadline.Token));
    }

    [Fact]
    public async Task An_own_parameter_replaces_the_key_even_under_the_same_name()
    {
        var cluster = _builder.AddSwimCluster("shop");
        var member = Member("catalog").WithReference(cluster);
        cluster.WithEncryption(_builder.AddParameter("shop-key", "own", secret: true));

        Assert.Equal(["own"], (await OptionsOf(member, 5001)).Keys);
        cluster.Resource.DeleteSeeds();
    }

    [Fact]
    public void What_cannot_be_a_member_or_a_key_is_refused()
    {
        var cluster = _builder.AddSwimCluster("shop");
        var container = _builder.AddContainer("cache", "redis");
        var member = Member("catalog").WithReference(cluster);
        var other = _builder.AddSwimCluster("other");
        var known = _builder.AddParameter("known", "value");

        Refuses("'cache' is a container", () => container.WithReference(cluster));
        Refuses("'catalog' is in 'shop' already", () => member.WithReference(other));
        Refuses("'known' is shown to all", () => cluster.WithEncryption(known));
        cluster.Resource.DeleteSeeds();
    }

    private static void Refuses(string reason, Action action) =>
        Assert.Contains(reason, Assert.Throws<ArgumentException>(action).Message);

    private static IDistributedApplicationBuilder CreateBuilder(params string[] arguments) =>
        DistributedApplication.CreateBuilder(
            new DistributedApplicationOptions { Args = arguments, DisableDashboard = true }
        );

    private IResourceBuilder<ExecutableResource> Member(string name) =>
        _builder.AddExecutable(name, "dotnet", ".");

    // The orchestrator chooses the port.
    private static async Task<SwimOptions> OptionsOf(IResourceBuilder<ExecutableResource> member, int port)
    {
        var endpoint = member.Resource.Annotations.OfType<EndpointAnnotation>().Single();
        endpoint.AllocatedEndpoint = new AllocatedEndpoint(endpoint, "localhost", 6000, $"{port}");

        var settings = (await VariablesOf(member)).Select(variable =>
            KeyValuePair.Create(variable.Key.Replace("__", ":"), (string?)variable.Value)
        );
        var options = new SwimOptions();
        new ConfigurationBuilder()
            .AddInMemoryCollection(settings)
            .Build()
            .Bind(SwimOptions.SectionName, options);
        return options;
    }

    private static async Task<Dictionary<string, string>> VariablesOf(
        IResourceBuilder<ExecutableResource> member
    )
    {
        var configuration = await ExecutionConfigurationBuilder
            .Create(member.Resource)
            .WithEnvironmentVariablesConfig()
            .BuildAsync(member.ApplicationBuilder.ExecutionContext, NullLogger.Instance);
        Assert.Null(configuration.Exception);
        return configuration
            .EnvironmentVariables.Where(variable =>
                variable.Key.StartsWith("Swim__", StringComparison.Ordinal)
            )
            .ToDictionary();
    }
}
