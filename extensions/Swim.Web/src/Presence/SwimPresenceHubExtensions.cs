using Swim.Web;

namespace Microsoft.AspNetCore.SignalR;

/// <summary>Extension methods that give a hub the presence of its caller.</summary>
public static class SwimPresenceHubExtensions
{
    /// <summary>Returns the caller's connection in presence, with which a hub sets its data and its groups.</summary>
    /// <param name="context">The <c>Context</c> of the hub.</param>
    /// <returns>
    /// Null if the connection is not tracked: it has no user id, it exceeds a limit, or the application has not called
    /// <c>AddClusterPresence</c>.
    /// </returns>
    public static ISwimPresenceConnection? GetSwimPresence(this HubCallerContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        return context.Features.Get<ISwimPresenceHandle>();
    }
}
