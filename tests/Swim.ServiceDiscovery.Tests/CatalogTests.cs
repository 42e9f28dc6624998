using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;

namespace Swim.ServiceDiscovery.Tests;

/// <summary>The rest of this file is the code of docs/testing.md.</summary>
public sealed class TestingPageTests
{
    [Fact]
    public void The_page_on_testing_shows_the_tests_that_run()
    {
        var code = RepositoryFiles.Read("docs", "testing.md").Split("```cs\n")[1].Split("```")[0];
        Assert.EndsWith(
            code[code.IndexOf("public ", StringComparison.Ordinal)..],
            RepositoryFiles.Read("tests", "Swim.ServiceDiscovery.Tests", "CatalogTests.cs")
        );
    }

    [Fact]
    public async Task The_host_of_a_factory_can_crash_and_is_then_disposed_as_usual()
    {
        var cluster = new SwimTestCluster();
        await using var first = new Catalog(cluster);
        await using var second = new Catalog(cluster);
        var survivor = first.Services.GetRequiredService<ISwimCluster>();
        var crashed = second.Services.GetRequiredService<ISwimCluster>().Identity;
        await cluster.WaitUntilFormedAsync(Deadline.Token);

        await cluster.CrashAsync(second.Services, Deadline.Token);
        await second.DisposeAsync();

        Assert.True(survivor.Snapshot.TryGetMember(crashed, out var record));
        Assert.False(record.HasLeft);
    }

    [Fact]
    public async Task Two_instances_form_a_cluster()
    {
        var cluster = new SwimTestCluster();
        await using var first = new Catalog(cluster);
        await using var second = new Catalog(cluster);

        // A factory starts its host when it is first used.
        var one = first.Services.GetRequiredService<ISwimCluster>();
        var other = second.Services.GetRequiredService<ISwimCluster>();

        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        await cluster.WaitUntilFormedAsync(limit.Token);
        Assert.Equal(one.Identity, Assert.Single(other.Members).Identity);
    }
}

public sealed class Catalog(SwimTestCluster? cluster = null) : WebApplicationFactory<Program>
{
    protected override void ConfigureWebHost(IWebHostBuilder builder) =>
        builder.ConfigureServices(services => services.IsolateSwim(cluster));
}

public sealed class CatalogTests
{
    [Fact]
    public async Task One_instance_answers()
    {
        await using var catalog = new Catalog();
        using var client = catalog.CreateClient();
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var response = await client.GetAsync("/", limit.Token);
        response.EnsureSuccessStatusCode();
    }
}
