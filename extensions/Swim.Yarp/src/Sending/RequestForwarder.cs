using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Hosting;
using Swim.Host;
using Swim.Partitioning;
using Yarp.ReverseProxy.Forwarder;

namespace Swim.Yarp;

/// <summary>
/// Sends a request to its <see cref="Destination"/>, which is the owner of its key or the instance that has its client's state.
/// <see cref="ArrivalFilter"/> calls it outside the application's pipeline. With <see cref="OwnerForwardingOptions.ForwardAfterMiddleware"/>,
/// <see cref="OwnerGate"/> and <see cref="HomePolicy"/> call it in place of the endpoint. <c>spec/forwarding.md</c> says what each side trusts.
/// <para>Each attempt has these stages:</para>
/// <list type="number">
/// <item>The destination is resolved to an instance, which may by now be this one. A request that is still in the pipeline then runs here.
/// A request that has left the pipeline is sent to this instance's own server.</item>
/// <item><see cref="OwnerDirectory"/> supplies the <see cref="HopTicket"/> of another instance, and <see cref="TicketIssuer"/> that of this one.</item>
/// <item><see cref="OwnListeners"/> chooses one of the ticket's addresses. If there is none, or it is not allowed, the client gets 502.</item>
/// <item><see cref="HopAttempt"/> writes and signs the request. <see cref="HopClient"/> sends it, and copies any response but a refusal to the client.</item>
/// <item>After an <see cref="Obstacle"/>, such as a refusal or a failed connection, <see cref="RetryWaits"/> waits for a backoff. Only the first correction
/// of the destination skips the backoff. The client gets 503 if the request may not wait, or its body cannot be read again.</item>
/// </list>
/// <para>These invariants hold:</para>
/// <list type="bullet">
/// <item>A request is sent again only if it has certainly not run, because none of it was written or the receiver has refused it (R29.7).
/// Any other failure of the receiver gives the client 502 or a broken response.</item>
/// <item>Each attempt sends the <see cref="ArrivedRequest"/>, whatever this instance's middleware has changed since (R29.1).</item>
/// <item>No request goes to an instance of another application (R29.6).</item>
/// </list>
/// </summary>
internal sealed class RequestForwarder(
    IServiceProvider services,
    OwnerDirectory directory,
    OwnListeners listeners,
    TicketIssuer issuer,
    HopClient client,
    RetryWaits waits,
    ForwardingTelemetry telemetry,
    IHostApplicationLifetime lifetime
)
{
    private readonly IMemberContext _member = services.GetMemberContext(ForwardingCluster.Of(services).Name);
    private NetworkSet? _networks;

    private IOwnership Ownership => field ??= ForwardingCluster.Get<IOwnership>(services);

    private NodeIdentity Self => _member.Snapshot!.Identity;

    /// <summary>
    /// Whether the owner can authorize a request by its client's connection. The owner must have a counterpart of
    /// the listener at which the request arrived. The first request for an owner waits for the owner's ticket.
    /// </summary>
    public async ValueTask<bool> CanJudgeAsync(NodeIdentity owner, ArrivedRequest arrived)
    {
        var asking = directory.Get(owner).GetTicketAsync();
        await ((Task)asking).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return asking is { IsCompletedSuccessfully: true, Result: var ticket }
            && (arrived.Local is null || CounterpartOf(arrived, owner, ticket) is not null);
    }

    /// <summary>Forwards a request that is outside the application's pipeline.</summary>
    public Task ForwardAsync(HttpContext context, ArrivedRequest arrived, Destination destination) =>
        TryForwardAsync(new(context, arrived, destination.IsOfHub, IsInPipeline: false), destination);

    /// <summary>Forwards a request in place of its endpoint. Returns false if the request is to run here after all.</summary>
    public async Task<bool> TryForwardFromEndpointAsync(HttpContext context, Destination destination)
    {
        var diversion = context.Features.GetRequiredFeature<Diversion>();
        var body = context.Request.Body;
        diversion.HasPassedMiddleware = true;

        if (diversion.Request.Body is { } recorded)
        {
            await recorded.RecoverAsync().ConfigureAwait(false);
        }

        var request = new HopRequest(context, diversion.Request, destination.IsOfHub, IsInPipeline: true);
        var isAnswered = await TryForwardAsync(request, destination).ConfigureAwait(false);
        context.Request.Body = body;
        return isAnswered;
    }

    private async Task<bool> TryForwardAsync(HopRequest request, Destination destination)
    {
        var context = request.Context;

        if (request.Arrived.Target is null)
        {
            await OwnAnswer.BadTarget.WriteAsync(context).ConfigureAwait(false);
            return true;
        }

        var retries = destination.Retries;
        var wasCorrected = false;
        waits.Begin(retries);
        ResetResponse(context);

        while (true)
        {
            var map = destination is Destination.Owner ? Ownership.Current : null;
            var target = Resolve(destination, map);

            if (request.IsInPipeline && target == Self)
            {
                return false;
            }

            var obstacle = target is { } identity
                ? await TryAsync(request, identity).ConfigureAwait(false)
                : Obstacle.NoOwner;

            if (obstacle is null)
            {
                return true;
            }

            ResetResponse(context);

            // This instance refuses a negotiation only while it stops, so another attempt would be refused too.
            var isRefusedHere = target == Self && IsRefusedNegotiation(destination, obstacle);

            if (isRefusedHere || request.Body?.TryRewind() == false)
            {
                await waits.GiveUpAsync(context, retries, obstacle).ConfigureAwait(false);
                return true;
            }

            // A first correction needs no backoff, because it is no sign of a change that has to settle.
            var corrected = Correct(destination, obstacle);
            var isNews = corrected != destination && !wasCorrected;
            wasCorrected |= isNews;
            destination = corrected;

            if (!isNews && !await waits.TryWaitAsync(context, retries, obstacle, map).ConfigureAwait(false))
            {
                return true;
            }
        }
    }

    private static void ResetResponse(HttpContext context)
    {
        context.Response.StatusCode = StatusCodes.Status200OK;
        context.Features.GetRequiredFeature<IHttpResponseFeature>().ReasonPhrase = null;
        context.Features.Set<IForwarderErrorFeature>(null);
    }

    /// <summary>Whether another attempt would fail in the same way, as with a certificate that is not trusted.</summary>
    private static bool IsLasting(ForwarderError error, Exception? cause) =>
        error == ForwarderError.RequestCreation
        || cause
            is HttpRequestException
            {
                HttpRequestError: HttpRequestError.SecureConnectionError,
                InnerException: not IOException
            };

    /// <summary>R29.8: whether a home has refused the request because it is stopping. The refusal of an owner names a key.</summary>
    private static bool IsRefusedNegotiation(Destination destination, Obstacle obstacle) =>
        destination is Destination.Home && obstacle is { Reason: RetryReason.NotOwner, Key: null };

    private NodeIdentity? Resolve(Destination destination, OwnershipMap? map) =>
        destination switch
        {
            Destination.Owner owner => map!.OwnerOf(owner.Key),
            Destination.Home home => home.IsGone(_member) ? Self : home.Instance,
        };

    /// <summary>
    /// Returns the destination for the next attempt. The middleware of a refusing instance may have found another key than routing did here, and a client's
    /// token may name an instance of another application, or an instance that is stopping and refuses a negotiation.
    /// </summary>
    private Destination Correct(Destination destination, Obstacle obstacle) =>
        (destination, obstacle) switch
        {
            (_, { Key: { } key }) when ForwardingCluster.Of(services).HasOwners => new Destination.Owner(key)
            {
                Retries = destination.Retries,
            },
            (Destination.Home home, { IsOtherApplication: true }) => home with { Instance = Self },
            (Destination.Home home, _) when IsRefusedNegotiation(home, obstacle) => home with
            {
                Instance = Self,
            },
            _ => destination,
        };

    /// <summary>Makes one attempt. Returns the obstacle, or null if the request has been answered.</summary>
    private async Task<Obstacle?> TryAsync(HopRequest request, NodeIdentity identity)
    {
        if (identity == Self)
        {
            return await SendToSelfAsync(request).ConfigureAwait(false);
        }

        var owner = directory.Get(identity);
        HopTicket ticket;

        try
        {
            ticket = await owner
                .GetTicketAsync()
                .WaitAsync(request.Context.RequestAborted)
                .ConfigureAwait(false);
        }
        catch (SwimMessageException exception) when (exception.Error == MessageError.NoReceiver)
        {
            return Blame(
                identity,
                RetryReason.NoTicket,
                "does not accept forwarded requests. It needs AddOwnerForwarding, or Swim:InstanceOf must keep it from owning keys"
            );
        }
        catch (Exception exception)
            when (exception is SwimMessageException or JsonException or ObjectDisposedException)
        {
            return Blame(identity, RetryReason.NoTicket, $"gave no ticket. {exception.Message}");
        }

        // Another application would get the client's credentials, and would run any endpoint that it has at this path.
        if (!directory.IsOfThisApplication(identity, ticket))
        {
            return Blame(
                identity,
                RetryReason.NoTicket,
                "is another application. Set Swim:InstanceOf at both"
            ) with
            {
                IsOtherApplication = true,
            };
        }

        var local = CounterpartOf(request.Arrived, identity, ticket) ?? request.Arrived.Local;
        return await SendAsync(request, identity, owner, ticket, request.Arrived.ConnectionAt(local))
            .ConfigureAwait(false);
    }

    private Task<Obstacle?> SendToSelfAsync(HopRequest request)
    {
        var ticket = issuer.Issue([listeners.OfArrival(request.Context, request.Arrived.Scheme)], "", []);
        var connection = request.Arrived.ConnectionAt(request.Arrived.Local);
        return SendAsync(request, Self, owner: null, ticket, connection);
    }

    private async Task<Obstacle?> SendAsync(
        HopRequest request,
        NodeIdentity identity,
        RemoteOwner? owner,
        HopTicket ticket,
        ClientConnection connection
    )
    {
        var context = request.Context;
        var position = ticket.Listeners.Length > 1 ? listeners.PositionOf(context.Connection.LocalPort) : 0;

        if (OwnListeners.Choose(ticket.Listeners, position, request.Arrived.Scheme) is not { } address)
        {
            await FailAsync(context, identity, "its server listens at no address that others can reach")
                .ConfigureAwait(false);
            return null;
        }

        if (owner is not null && !MaySendTo(address))
        {
            var reason =
                $"its address {address} is not within AllowedNetworks, and it has not proved that it has the cluster's key";
            await FailAsync(context, identity, reason).ConfigureAwait(false);
            return null;
        }

        await request.PrepareBodyAsync().ConfigureAwait(false);
        var attempt = new HopAttempt(ticket, request, connection);
        var error = await client.SendAsync(address, attempt, owner?.Gone ?? default).ConfigureAwait(false);
        var cause = context.GetForwarderErrorFeature()?.Exception;

        if (attempt.Refusal == Refusal.NotOwner)
        {
            const string Text =
                "names another owner. If that lasts, compare the options of the ownership at both";
            return Blame(identity, RetryReason.NotOwner, Text) with { Key = attempt.RefusedKey };
        }

        if (attempt.Refusal == Refusal.Ticket)
        {
            owner?.Discard(ticket);
            return Blame(
                identity,
                RetryReason.NoTicket,
                $"refused its own ticket at {address}, or another instance listens there"
            );
        }

        if (
            error != ForwarderError.None
            && !attempt.WasSent
            && !IsLasting(error, cause)
            && !IsEndedByStop(request)
        )
        {
            return Blame(
                identity,
                RetryReason.Unreachable,
                $"cannot be reached at {address}. {cause?.Message}"
            );
        }

        await FinishAsync(request, identity, error, cause).ConfigureAwait(false);
        return null;
    }

    private IPEndPoint? CounterpartOf(ArrivedRequest arrived, NodeIdentity owner, HopTicket ticket) =>
        arrived.Local is { } local
            ? listeners.CounterpartOf(local, ticket.EndPoints, owner.EndPoint.Address)
            : null;

    /// <summary>
    /// R29.6: whether the address that an owner has named may get the client's cookies. Unless only members with the key can be owners, the address must be
    /// within AllowedNetworks. A host name is then refused, because it could stand for any address.
    /// </summary>
    private bool MaySendTo(string address)
    {
        if (_member.Options is not { AllowedNetworks.Count: > 0, RequiresKey: false } node)
        {
            return true;
        }

        _networks ??= new NetworkSet(node.AllowedNetworks);
        return Uri.TryCreate(address, UriKind.Absolute, out var uri)
            && IPAddress.TryParse(uri.Host, out var host)
            && _networks.Allows(host);
    }

    private Obstacle Blame(NodeIdentity owner, RetryReason reason, string text) =>
        new(reason, $"the owner {directory.Describe(owner)} {text}");

    private bool IsEndedByStop(HopRequest request) =>
        request.IsEndless && request.StopOf(lifetime).IsCancellationRequested;

    private Task FinishAsync(HopRequest request, NodeIdentity owner, ForwarderError error, Exception? cause)
    {
        var context = request.Context;

        // A client that disconnects or sends a broken body is no failure of the owner.
        var isByClient =
            error
                is ForwarderError.RequestBodyClient
                    or ForwarderError.ResponseBodyClient
                    or ForwarderError.UpgradeRequestClient
                    or ForwarderError.UpgradeResponseClient
            || (
                context.RequestAborted.IsCancellationRequested
                && cause is OperationCanceledException or AggregateException
            );

        // A hub whose instance stops may reset its connections, and their clients then connect anew.
        var isEndOfHub = request.IsOfHub && context.Response.HasStarted;

        if (error == ForwarderError.None || isByClient || isEndOfHub || IsEndedByStop(request))
        {
            telemetry.Ended(Outcome.Forwarded);

            // After an error, YARP has set a status of its own.
            return error == ForwarderError.None ? Task.CompletedTask : CorsPreflight.AddHeadersAsync(context);
        }

        return FailAsync(context, owner, $"{error}. {cause?.GetBaseException().Message}");
    }

    private Task FailAsync(HttpContext context, NodeIdentity owner, string reason)
    {
        telemetry.Failed(context, directory.Describe(owner), reason);
        return context.Response.HasStarted ? Task.CompletedTask : OwnAnswer.Failed.WriteAsync(context);
    }
}
