using System.Net;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Swim.Host;

namespace Swim.Yarp;

/// <summary>
/// Tests for <c>swim doctor</c> whether this instance reaches the HTTP ports of the other instances of its application. A firewall that opens only
/// the port of the member breaks forwarding, while the cluster looks healthy. Swim answers the test's request before any middleware, so the application does not see it.
/// </summary>
internal sealed class HttpCheckup(IMemberContext member, OwnerDirectory owners, HopClient client)
{
    // Together with the wait for a ticket, this stays within the time that the doctor waits.
    private static readonly TimeSpan AnswerTimeout = Checkup.Duration;

    /// <summary>Handles the call of the doctor.</summary>
    public static async ValueTask AnswerAsync(
        IServiceProvider services,
        SwimMessage call,
        CancellationToken cancellationToken
    )
    {
        var report = await services
            .GetRequiredService<HttpCheckup>()
            .ExamineAsync(cancellationToken)
            .ConfigureAwait(false);
        call.Reply(report.Encode());
    }

    /// <summary>
    /// A sidecar accepts a connection to any port, so only the instance's own answer counts. With TLS the connection is enough, because a handshake
    /// needs the site's name, which only a client's request has.
    /// </summary>
    private static async Task<bool> ReachesAsync(string address, CancellationToken stop)
    {
        using var handler = new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false };
        using var http = new HttpClient(handler) { Timeout = AnswerTimeout };
        using var request = new HttpRequestMessage(HttpMethod.Head, address);
        request.Headers.Add(Hop.HeaderName, Hop.CheckupValue);

        try
        {
            // A port that speaks only HTTP/2 answers with 400.
            using var response = await http.SendAsync(request, stop).ConfigureAwait(false);
            return response.StatusCode is HttpStatusCode.MisdirectedRequest or HttpStatusCode.BadRequest;
        }
        catch (HttpRequestException exception)
        {
            return request.RequestUri!.Scheme == Uri.UriSchemeHttps
                && exception.HttpRequestError
                    is not (HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return false;
        }
    }

    private async Task<CheckupReport> ExamineAsync(CancellationToken stop)
    {
        var snapshot = member.Snapshot!;

        // If the application connects in a way of its own, a direct connection says nothing about forwarding.
        var forwarders =
            from record in snapshot.Members
            where client.ConnectsDirectly
            where snapshot.GetMetadata(record.Identity).Offer.Subscriptions.ContainsKey(HopTicket.CallName)
            select record.Identity;
        var testing = Checkup
            .ChoosePeers(snapshot.Identity, forwarders)
            .Select(peer => TestAsync(peer, stop));
        var tests = (await Task.WhenAll(testing).ConfigureAwait(false)).OfType<PeerTest>().ToList();

        // If only some ports of an instance are closed, those may be ports for management, which are closed on purpose.
        var failed = tests.Where(test => test.Closed.Length > 0).ToLookup(test => test.HasOpenPort);
        return new(tests.Count, [], FindingsOf("http-blocked", [.. failed[false]]))
        {
            Advice = FindingsOf("http-partly-blocked", [.. failed[true]]),
        };
    }

    /// <summary>Returns null if no request is forwarded to the peer, or if its addresses cannot be fetched, which the doctor's other tests explain.</summary>
    private async Task<PeerTest?> TestAsync(NodeIdentity peer, CancellationToken stop)
    {
        HopTicket ticket;

        try
        {
            // The ticket is not kept for requests, because a peer that is still starting does not know its addresses yet.
            ticket = await new RemoteOwner(peer, member).GetTicketAsync().ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is SwimMessageException or JsonException)
        {
            return null;
        }

        if (
            !owners.IsOfThisApplication(peer, ticket)
            || ticket.Listeners.OfType<string>().ToArray() is not [_, ..] addresses
        )
        {
            return null;
        }

        var areOpen = await Task.WhenAll(addresses.Select(address => ReachesAsync(address, stop)))
            .ConfigureAwait(false);
        return new(peer, [.. addresses.Where((_, index) => !areOpen[index])], areOpen.Contains(true));
    }

    private CheckupFinding[] FindingsOf(string id, PeerTest[] failed)
    {
        if (failed is not [var first, .. var others])
        {
            return [];
        }

        var more =
            others.Length > 0 ? $", nor to {PageDocument.Counted(others.Length, "other instance")}" : "";
        var text =
            $"{owners.Describe(member.Snapshot!.Identity)} cannot connect to {owners.Describe(first.Peer)} at {string.Join(" or ", first.Closed)}{more}, "
            + "so the requests that it forwards there fail. Allow TCP to the HTTP port between all instances.";
        return [new(id, IsCause: false, text)];
    }

    private sealed record PeerTest(NodeIdentity Peer, string[] Closed, bool HasOpenPort);
}
