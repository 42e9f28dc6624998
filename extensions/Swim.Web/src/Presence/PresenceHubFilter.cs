using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.Web.Presence;

/// <summary>Tracks each connection that has a user, in all hubs and with any backplane. Blazor Server's connections are those of a hub too.</summary>
internal sealed class PresenceHubFilter : IHubFilter
{
    // The hub is recognized by its name, because its class is not public.
    private const string BlazorHub = "Microsoft.AspNetCore.Components.Server.ComponentHub";

    private static readonly AsyncLocal<ISwimPresenceConnection?> BlazorCaller = new();

    /// <summary>The connection whose call of Blazor's hub is running. Blazor tells a circuit's handlers nothing about their connection.</summary>
    public static ISwimPresenceConnection? CurrentOfBlazor => BlazorCaller.Value;

    public async Task OnConnectedAsync(HubLifetimeContext context, Func<HubLifetimeContext, Task> next)
    {
        var handle = Track(context);

        try
        {
            await next(context).ConfigureAwait(false);
        }
        catch
        {
            // SignalR does not call OnDisconnectedAsync after a failed start.
            handle?.Dispose();
            throw;
        }
    }

    public Task OnDisconnectedAsync(
        HubLifetimeContext context,
        Exception? exception,
        Func<HubLifetimeContext, Exception?, Task> next
    )
    {
        context.Context.Features.Get<ISwimPresenceHandle>()?.Dispose();
        return next(context, exception);
    }

    public ValueTask<object?> InvokeMethodAsync(
        HubInvocationContext invocationContext,
        Func<HubInvocationContext, ValueTask<object?>> next
    ) =>
        invocationContext.Hub.GetType().FullName == BlazorHub
            ? InvokeBlazorAsync(invocationContext, next)
            : next(invocationContext);

    private static async ValueTask<object?> InvokeBlazorAsync(
        HubInvocationContext context,
        Func<HubInvocationContext, ValueTask<object?>> next
    )
    {
        BlazorCaller.Value = context.Context.GetSwimPresence();
        return await next(context).ConfigureAwait(false);
    }

    /// <summary>
    /// R28.8: tracks a connection that has a user. Returns null instead of throwing if the connection exceeds a limit, so that the connection still
    /// works.
    /// </summary>
    private static ISwimPresenceHandle? Track(HubLifetimeContext context)
    {
        var caller = context.Context;

        if (string.IsNullOrEmpty(caller.UserIdentifier))
        {
            return null;
        }

        var tracker = context.ServiceProvider.GetRequiredService<ClusterPresence>();

        try
        {
            var handle = tracker.Track(caller.UserIdentifier, close: caller.Abort);
            caller.Features.Set(handle);

            // SignalR skips OnDisconnectedAsync if it cannot create the hub for that call, and an outer filter may not pass the call on.
            caller.ConnectionAborted.UnsafeRegister(state => ((IDisposable)state!).Dispose(), handle);
            return handle;
        }
        catch (Exception exception) when (exception is ArgumentException or InvalidOperationException)
        {
            tracker.Telemetry.NotTracked(exception.Message);
            return null;
        }
    }
}
