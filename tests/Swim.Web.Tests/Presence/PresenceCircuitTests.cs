using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Swim.Web.Tests.SignalR;

namespace Swim.Web.Tests.Presence;

/// <summary>Real circuits of Blazor Server, which a SignalR client opens with the calls that a browser makes.</summary>
public sealed class PresenceCircuitTests : HubFarm
{
    [Fact]
    public async Task R28_1_A_circuit_has_its_groups_and_data_while_it_is_connected_and_again_after_a_reconnection()
    {
        var site = await Own(new PresenceSite()).StartedAsync();
        var browser = await ConnectAsync(site);
        var circuit = await StartCircuitAsync(site, browser);
        await ShowsCircuitAsync();

        await browser.StopAsync(Deadline.Token);
        await site.ShowsAsync("ann", null);
        await site.ShowsAsync("ann", null, "document");

        browser = await ConnectAsync(site);
        Assert.True(await browser.InvokeAsync<bool>("ConnectCircuit", circuit, Deadline.Token));
        await ShowsCircuitAsync();

        // The server has not noticed that the previous connection is broken.
        browser = await ConnectAsync(site);
        Assert.True(await browser.InvokeAsync<bool>("ConnectCircuit", circuit, Deadline.Token));
        await ShowsCircuitAsync(connections: 2);

        Assert.Equal(2, await site.Presence.DisconnectAsync("ann", Deadline.Token));
        await site.ShowsAsync("ann", null, "document");

        async Task ShowsCircuitAsync(int connections = 1)
        {
            await site.ShowsAsync("ann", connections, data: "writing");
            await site.ShowsAsync("ann", 1, "document", "page 1");
            await site.ShowsAsync("ann", null, "lobby");
        }
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task R28_4_A_circuit_keeps_its_data_when_it_moves_to_a_new_connection_and_when_it_ends()
    {
        var site = await Own(new PresenceSite()).StartedAsync();
        var first = await ConnectAsync(site);
        var circuit = await StartCircuitAsync(site, first);
        await site.ShowsAsync("ann", 1, data: "writing");
        await using var changes = site
            .Presence.WatchAsync(null, Deadline.Token)
            .GetAsyncEnumerator(Deadline.Token);
        await changes.MoveNextAsync();

        var second = await ConnectAsync(site);
        Assert.True(await second.InvokeAsync<bool>("ConnectCircuit", circuit, Deadline.Token));
        await first.StopAsync(Deadline.Token);
        await site.ShowsAsync("ann", 1, data: "writing");

        // A browser posts this when its tab is closed.
        using var client = new HttpClient();
        using var form = new FormUrlEncodedContent([new("circuitId", circuit)]);
        using var response = await client.PostAsync($"{site.Url}/_blazor/disconnect", form, Deadline.Token);
        await site.ShowsAsync("ann", null, "document");
        await second.StopAsync(Deadline.Token);

        await changes.MoveNextAsync();
        Assert.Equal((SwimPresenceChangeKind.Left, "writing"), (changes.Current.Kind, changes.Current.Data));
    }

    private static async Task<string> StartCircuitAsync(PresenceSite site, HubConnection browser)
    {
        var circuit = await browser.InvokeAsync<string>(
            "StartCircuit",
            $"{site.Url}/",
            $"{site.Url}/",
            "[]",
            "",
            Deadline.Token
        );
        await browser.InvokeAsync(
            "UpdateRootComponents",
            """{"batchId":1,"operations":[]}""",
            "",
            Deadline.Token
        );
        return circuit;
    }

    private async Task<HubConnection> ConnectAsync(PresenceSite site)
    {
        var builder = new HubConnectionBuilder().WithUrl($"{site.Url}/_blazor?user=ann");
        builder.Services.RemoveAll<IHubProtocol>().AddSingleton<IHubProtocol, BlazorPack>();
        var connection = Own(builder.Build());
        await connection.StartAsync(Deadline.Token);
        return connection;
    }

    /// <summary>Blazor's protocol is MessagePack under another name.</summary>
    private sealed class BlazorPack : IHubProtocol
    {
        private readonly MessagePackHubProtocol _inner = new();

        public string Name => "blazorpack";

        public int Version => 1;

        public TransferFormat TransferFormat => TransferFormat.Binary;

        public bool IsVersionSupported(int version) => true;

        public ReadOnlyMemory<byte> GetMessageBytes(HubMessage message) => _inner.GetMessageBytes(message);

        public void WriteMessage(HubMessage message, IBufferWriter<byte> output) =>
            _inner.WriteMessage(message, output);

        public bool TryParseMessage(
            ref ReadOnlySequence<byte> input,
            IInvocationBinder binder,
            [NotNullWhen(true)] out HubMessage? message
        ) => _inner.TryParseMessage(ref input, binder, out message);
    }
}
