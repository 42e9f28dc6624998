using System.Net.Http.Json;
using Aspire.Hosting.Testing;

namespace Swim.Aspire.Tests;

/// <summary>The sample, started by Aspire's orchestrator. It needs no containers.</summary>
public sealed class SampleTests
{
    private static readonly TimeSpan Start = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task The_replicas_of_a_project_find_each_other()
    {
        await using var builder = await DistributedApplicationTestingBuilder
            .CreateAsync<Projects.AspireCluster>(Deadline.Token)
            .Within("the AppHost is there", Start);
        await using var app = await builder.BuildAsync(Deadline.Token).Within("the AppHost is built", Start);
        await app.StartAsync(Deadline.Token).Within("the AppHost starts", Start);
        await app
            .ResourceNotifications.WaitForResourceHealthyAsync("service", Deadline.Token)
            .Within("the replicas are healthy", Start);

        using var client = app.CreateHttpClient("service");
        await AllAreKnownAsync(client).Within("one of three knows the others", Start);
        Assert.Contains("127.0.0.1", await client.GetStringAsync("/swim/members", Deadline.Token));
    }

    private static async Task AllAreKnownAsync(HttpClient client)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));

        while (await CountPeersAsync(client) < 2)
        {
            await pace.WaitForNextTickAsync(Deadline.Token);
        }
    }

    private static async Task<int> CountPeersAsync(HttpClient client)
    {
        try
        {
            return (await client.GetFromJsonAsync<string[]>("/peers", Deadline.Token))!.Length;
        }
        catch (HttpRequestException exception) when (exception.StatusCode is null)
        {
            // One healthy replica ends the wait, and the proxy may choose another that does not listen yet.
            return 0;
        }
    }
}
