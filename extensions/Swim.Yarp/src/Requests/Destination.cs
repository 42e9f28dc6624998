using Swim.Host;
using Swim.Partitioning;

namespace Swim.Yarp;

/// <summary>Where a request is to run.</summary>
internal closed record Destination
{
    /// <summary>How long the request has waited so far.</summary>
    public RetryState Retries { get; init; } = new();

    /// <summary>Whether the request is the poll, the event stream or the WebSocket of a hub's client.</summary>
    public bool IsOfHub { get; init; }

    /// <summary>The member that owns a key when an attempt is made.</summary>
    public sealed record Owner(KeyHash Key) : Destination;

    /// <summary>The instance that has the state of a client. Once that instance is gone, the request runs at this instance.</summary>
    /// <param name="IsOfSession">Whether that state is a session, and not a connection or a circuit.</param>
    public sealed record Home(NodeIdentity Instance, bool IsOfSession) : Destination
    {
        /// <summary>
        /// Whether the instance is gone. A crash shows seconds before the member is declared down. Clients of hubs must reconnect at the crash, because
        /// presence counts LeaveDelay from then. A session waits for the declaration, because a firewall can look like a crash, and a moved session loses its
        /// data.
        /// </summary>
        public bool IsGone(IMemberContext member)
        {
            var state = member.StateOf(Instance);
            return state.Standing != Standing.Active || (state.HasEnded && !IsOfSession);
        }
    }
}

/// <summary>What one request has spent of its <see cref="OwnerForwardingOptions.RetryTimeout"/>.</summary>
internal sealed class RetryState
{
    /// <summary>When the request's first attempt began; null before that attempt.</summary>
    public long? StartedAt { get; set; }

    /// <summary>How often the request has waited for another attempt.</summary>
    public int Backoffs { get; set; }
}
