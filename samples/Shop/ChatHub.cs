using Microsoft.AspNetCore.SignalR;

namespace Shop;

/// <summary>The messages that the page receives.</summary>
public interface IChatClient
{
    Task Connected(string instance);

    Task Said(string user, string text, string instance);

    Task Deal(string text, string instance);
}

/// <summary>One chat room for all users who are logged in. Nothing in it depends on the number of instances.</summary>
public sealed class ChatHub(Instance instance, ISwimPresence presence) : Hub<IChatClient>
{
    public const int MaxLength = 200;

    public override Task OnConnectedAsync() => Clients.Caller.Connected(instance.Name);

    /// <summary>Returns the first page of the users who are connected to any instance.</summary>
    public async Task<string> Who() =>
        string.Join(", ", (await presence.ListAsync()).Select(user => user.UserId));

    public Task Say(string? text)
    {
        if (string.IsNullOrWhiteSpace(text) || text.Length > MaxLength)
        {
            throw new HubException($"Write between 1 and {MaxLength} characters.");
        }

        return Clients.All.Said(Context.User!.Identity!.Name!, text, instance.Name);
    }
}
