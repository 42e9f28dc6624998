using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Host;

namespace Swim.Yarp;

/// <summary>R29.2: issues the tickets of this process. No ticket needs to be stored, because each secret is derived from the ticket's id.</summary>
internal sealed class TicketIssuer(TimeProvider clock)
{
    private const int RecentSigners = 256;

    private readonly HopSigner?[] _recent = new HopSigner?[RecentSigners];
    private readonly byte[] _key = RandomNumberGenerator.GetBytes(32);
    private readonly long _startedAt = clock.GetTimestamp();

    private long Now => (long)clock.GetElapsedTime(_startedAt).TotalMilliseconds;

    /// <summary>Handles the call with which another instance asks for a ticket.</summary>
    public static ValueTask AnswerAsync(
        IServiceProvider services,
        SwimMessage call,
        CancellationToken cancellationToken
    )
    {
        var listeners = services.GetRequiredService<OwnListeners>();
        var application = services.GetRequiredService<IHostEnvironment>().ApplicationName;
        var ticket = services
            .GetRequiredService<TicketIssuer>()
            .Issue(listeners.ForOthers(), application, listeners.EndPoints());
        call.Reply(ticket, HopTicketJson.Default.HopTicket);
        return ValueTask.CompletedTask;
    }

    public HopTicket Issue(string?[] listeners, string application, string[] endPoints)
    {
        var id = Now;
        return new HopTicket(id, Derive(id), listeners, application, endPoints);
    }

    /// <summary>Returns the signer for a ticket's id; null if the ticket has expired.</summary>
    public HopSigner? SignerOf(long id) =>
        Now - id <= HopTicket.Lifetime.TotalMilliseconds ? Recall(id) : null;

    private HopSigner Recall(long id)
    {
        ref var slot = ref _recent[(ulong)id % RecentSigners];
        var signer = slot is { } recent && recent.Ticket == id ? recent : new HopSigner(id, Derive(id));
        slot = signer;
        return signer;
    }

    private byte[] Derive(long id) => HMACSHA256.HashData(_key, BitConverter.GetBytes(id));
}
