using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;

namespace Swim.ServiceDiscovery.Tests;

/// <summary>The rest of this file is the code of docs/testing.md.</summary>
public sealed class TestingPageTests
{
    [Fact]
    public void The_page_on_testing_shows_the_tests_that_run()
    {
        var code = RepositoryFiles.Read("docs", "testing.md").Split("```")[^2];
        Assert.EndsWith(
            code[code.IndexOf("public ", StringComparison.Ordinal)..],
            RepositoryFiles.Read("tests", "Swim.ServiceDiscovery.Tests", "CatalogTests.cs")
        );
    }
}

public sealed class Catalog(Catalog? seed = null) : WebApplicationFactory<Program>
{
    private static readonly string Key = SwimKey.Create().Reveal();

    public ISwimCluster Cluster => Services.GetRequiredService<ISwimCluster>();

    protected override void ConfigureWebHost(IWebHostBuilder builder) =>
        builder.ConfigureServices(services => services.PostConfigure<SwimOptions>(Isolate));

    private void Isolate(SwimOptions options)
    {
        options.Bind = "127.0.0.1:0";
        options.Advertise = options.SeedsFile = options.MembersFile = null;
        options.KeysFile = options.RecordingPath = null;
        options.Keys.Clear();
        options.Keys.Add(Key);
        options.JoinTimeout = null;
        options.DrainTime = TimeSpan.Zero;
        options.Seeds.Clear();

        if (seed is not null)
        {
            options.Seeds.Add(seed.Cluster.LocalEndPoint.ToString());
        }
    }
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

    [Fact]
    public async Task Two_instances_form_a_cluster()
    {
        await using var first = new Catalog();
        await using var second = new Catalog(seed: first);
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        await second.Cluster.WaitUntilActiveAsync(limit.Token);
        Assert.Equal(first.Cluster.Identity, Assert.Single(second.Cluster.Members).Identity);
    }
}
