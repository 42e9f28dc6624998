using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;

namespace Swim.Web.Tests.Lifetime;

/// <summary>A cached value and a client at an instance that stays.</summary>
internal sealed class Witness(FullService service, HubConnection client) : IAsyncDisposable
{
    private readonly TaskCompletionSource _received = new();

    public static async Task<Witness> OfAsync(FullService service)
    {
        var client = new HubConnectionBuilder().WithUrl($"{service.Url}/chat").Build();
        var witness = new Witness(service, client);
        client.On("Receive", () => witness._received.TrySetResult());
        await client.StartAsync(Deadline.Token);

        // The hub has added a connection by the time that it refuses a call of it.
        await Assert.ThrowsAsync<HubException>(() => client.InvokeAsync("Nothing", Deadline.Token));
        await service.GetAsync("price", "old");
        await service.GetAsync("kept", "old");
        return witness;
    }

    public async Task SeesAllAsync(Guid key)
    {
        await _received.Task.Within("the client gets the message");
        await Deadline.PollAsync(
            async () => await service.GetAsync("price", "new") == "new",
            () => "the removal arrives"
        );
        await Deadline.UntilAsync(
            () => service.Keys.GetAllKeys().Any(one => one.KeyId == key),
            () => "the key arrives"
        );
        Assert.True(await service.GetAsync("kept", "new") == "old", $"An entry is lost.\n{service.Log}");
    }

    public ValueTask DisposeAsync() => client.DisposeAsync();
}
