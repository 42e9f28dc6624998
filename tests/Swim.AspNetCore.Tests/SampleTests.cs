using System.Net.Http.Json;

namespace Swim.AspNetCore.Tests;

/// <summary>The samples do what the documents say of them.</summary>
[Collection(nameof(Alone))]
[Trait("Tier", "Long")]
public sealed class SampleTests
{
    [Fact]
    public async Task Services_list_their_peers_and_notice_who_is_killed()
    {
        await using var first = new SampleProcess("PeerList", Arguments());
        using var firstClient = await ClientAsync(first);
        var seed = await EndPointAsync(firstClient);

        await using var second = new SampleProcess("PeerList", [.. Arguments(), $"--Swim:Seeds:0={seed}"]);
        using var secondClient = await ClientAsync(second);
        var other = await EndPointAsync(secondClient);

        await PeersAsync(firstClient, other);
        await PeersAsync(secondClient, seed);
        Assert.Equal("Healthy", await firstClient.GetStringAsync("/health", Deadline.Token));
        Assert.Contains("<html", await firstClient.GetStringAsync("/swim", Deadline.Token));

        await second.KillAsync();
        await PeersAsync(firstClient);
        using var health = await firstClient.GetAsync("/health", Deadline.Token);
        Assert.Equal(HttpStatusCode.OK, health.StatusCode);
    }

    private static IEnumerable<string> Arguments() =>
        [
            "--environment=Development",
            "--Urls=http://127.0.0.1:0",
            "--Swim:Bind=127.0.0.1:0",
            "--Swim:Preset=Local",
        ];

    private static async Task<HttpClient> ClientAsync(SampleProcess sample)
    {
        var address = await sample.ListensAsync();
        await sample.LineAsync("Application started");
        return new HttpClient { BaseAddress = address };
    }

    private static async Task<string> EndPointAsync(HttpClient client)
    {
        var status = await client.GetFromJsonAsync<JsonElement>("/swim/status", Deadline.Token);
        return status.Text("endpoint")!;
    }

    private static Task PeersAsync(HttpClient client, params string[] expected) =>
        Deadline.UntilAsync(
            () => expected.SequenceEqual(client.GetFromJsonAsync<string[]>("/peers", Deadline.Token).Result!),
            () => $"the peers are [{string.Join(' ', expected)}]"
        );
}
