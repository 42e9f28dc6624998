using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using Swim.Host;

namespace Swim.Yarp;

/// <summary>Another instance that owns keys, with its current ticket. Safe for use by any thread.</summary>
[SuppressMessage(
    "Design",
    "CA1001",
    Justification = "Requests hold the token after the owner is removed, and its timer ends by itself."
)]
internal sealed class RemoteOwner(NodeIdentity identity, IMemberContext member)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _gone = new();
    private Task<HopTicket>? _ticket;
    private long _askedAt;

    /// <summary>Is cancelled when the instance is down, or some time after it has left, so that no request waits for a machine that is gone.</summary>
    public CancellationToken Gone => _gone.Token;

    /// <summary>The ticket. Requests that need a new one share one call.</summary>
    /// <exception cref="SwimMessageException">The instance did not answer.</exception>
    /// <exception cref="JsonException">Its answer is no ticket.</exception>
    public Task<HopTicket> GetTicketAsync()
    {
        using var scope = _lock.EnterScope();

        if (
            _ticket is null or { IsFaulted: true } or { IsCanceled: true }
            || member.Clock.GetElapsedTime(_askedAt) > HopTicket.Lifetime / 2
        )
        {
            _askedAt = member.Clock.GetTimestamp();
            _ticket = Pool.Run(AskAsync);
        }

        return _ticket;
    }

    /// <summary>Drops a ticket that the instance has refused, unless another request has replaced it already.</summary>
    public void Discard(HopTicket ticket)
    {
        using var scope = _lock.EnterScope();

        if (_ticket is { IsCompletedSuccessfully: true } && ReferenceEquals(_ticket.Result, ticket))
        {
            _ticket = null;
        }
    }

    public void EndAfter(TimeSpan delay) => _gone.CancelAfter(delay);

    private async Task<HopTicket> AskAsync()
    {
        var reply = await member
            .CallAsync(identity, HopTicket.CallName, default, CallTimeout, CancellationToken.None)
            .ConfigureAwait(false);
        return HopTicket.Read(reply.Span);
    }
}
