using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Options;
using Swim.Host;
using Swim.Partitioning;
using Yarp.ReverseProxy.Forwarder;

namespace Swim.Yarp;

/// <summary>
/// Brings a request to the owner of its key.
/// <para>
/// A request takes at most one hop, so it cannot loop. An instance that gets a forwarded request either runs it, or refuses because it names
/// another owner. The first instance then tries again until both agree. It does so only while the request is known not to have run: after a
/// refusal, or when nothing of it was sent.
/// </para>
/// </summary>
internal sealed class OwnerForwarder(
    IServiceProvider services,
    OwnerDirectory directory,
    OwnListeners listeners,
    HopClient client,
    ForwardingTelemetry telemetry,
    TimeProvider clock,
    IOptions<OwnerForwardingOptions> options
)
{
    private const int MaxWaitingRequests = 10_000;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(1);

    // The key in HttpContext.Items of the first endpoint for which a request came here.
    private static readonly object FirstEndpoint = new();

    private readonly IOwnership _ownership = ForwardingCluster.Get<IOwnership>(services);
    private readonly IMemberContext _member = services.GetMemberContext(ForwardingCluster.Of(services).Name);
    private NetworkSet? _networks;
    private int _waiting;

    /// <summary>Runs the request with the endpoint's own delegate if this instance owns the key, and forwards or refuses it otherwise.</summary>
    public Task HandleAsync(HttpContext context, KeyHash key, RequestDelegate local)
    {
        if (IsRoutedAgain(context, local))
        {
            return local(context);
        }

        context.Items[FirstEndpoint] = local;
        var hop = context.Features.Get<Hop>();

        if (_ownership.IsMine(key))
        {
            telemetry.Ended(hop is null ? Outcome.Local : Outcome.Received);
            return local(context);
        }

        if (hop is null)
        {
            return ForwardAsync(context, key, local);
        }

        telemetry.Refused(Refusal.NotOwner, context.Connection.RemoteIpAddress);
        return Hop.RefuseAsync(context.Response, hop, Refusal.NotOwner);
    }

    /// <summary>
    /// Whether middleware has sent the request to a second endpoint, such as an error page. The first endpoint may have run, so both
    /// forwarding the request and refusing it would make it run again.
    /// </summary>
    private static bool IsRoutedAgain(HttpContext context, RequestDelegate local) =>
        (context.Items.TryGetValue(FirstEndpoint, out var first) && !local.Equals(first))
        || context.Features.Get<IStatusCodeReExecuteFeature>() is not null
        || context.Features.Get<IExceptionHandlerFeature>() is not null;

    private static void ResetResponse(HttpContext context)
    {
        context.Response.StatusCode = StatusCodes.Status200OK;
        context.Features.GetRequiredFeature<IHttpResponseFeature>().ReasonPhrase = null;
        context.Features.Set<IForwarderErrorFeature>(null);
    }

    /// <summary>Another attempt cannot repair a certificate, or a request that YARP cannot write.</summary>
    private static bool IsLasting(ForwarderError error, Exception? cause) =>
        error == ForwarderError.RequestCreation
        || cause
            is HttpRequestException
            {
                HttpRequestError: HttpRequestError.SecureConnectionError,
                InnerException: not IOException
            };

    private async Task ForwardAsync(HttpContext context, KeyHash key, RequestDelegate local)
    {
        var body = await ForwardedBody.PrepareAsync(context).ConfigureAwait(false);
        var startedAt = clock.GetTimestamp();
        var pause = FirstPause;

        for (var map = _ownership.Current; !map.IsMine(key); map = _ownership.Current)
        {
            var obstacle = map.OwnerOf(key) is { } owner
                ? await TryAsync(context, owner, body).ConfigureAwait(false)
                : new Obstacle(RetryReason.NoOwner, "no member owns keys, or this one is still joining");

            if (obstacle is null)
            {
                return;
            }

            ResetResponse(context);
            var remaining = options.Value.RetryTimeout - clock.GetElapsedTime(startedAt);

            if (remaining <= TimeSpan.Zero || _waiting >= MaxWaitingRequests || body?.TryRewind() == false)
            {
                await GiveUpAsync(context, obstacle, clock.GetElapsedTime(startedAt)).ConfigureAwait(false);
                return;
            }

            telemetry.Retrying(context, obstacle);
            await WaitForChangeAsync(map, pause < remaining ? pause : remaining, context.RequestAborted)
                .ConfigureAwait(false);
            pause = 2 * pause < MaxPause ? 2 * pause : MaxPause;
        }

        telemetry.Ended(Outcome.Local);
        await local(context).ConfigureAwait(false);
    }

    /// <summary>Offers the request to one owner. Returns null if the client has its answer, and otherwise why the request has not run.</summary>
    private async Task<Obstacle?> TryAsync(HttpContext context, NodeIdentity identity, ForwardedBody? body)
    {
        var owner = directory.Get(identity);
        HopTicket ticket;

        try
        {
            ticket = await owner.GetTicketAsync().WaitAsync(context.RequestAborted).ConfigureAwait(false);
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
            );
        }

        return await SendAsync(context, identity, owner, ticket, body).ConfigureAwait(false);
    }

    /// <summary>Sends the request to an owner that has given its ticket. The result is that of <see cref="TryAsync"/>.</summary>
    private async Task<Obstacle?> SendAsync(
        HttpContext context,
        NodeIdentity identity,
        RemoteOwner owner,
        HopTicket ticket,
        ForwardedBody? body
    )
    {
        var scheme = context.Features.GetRequiredFeature<ArrivedRequest>().Scheme;

        if (
            OwnListeners.Choose(ticket.Listeners, listeners.PositionOf(context.Connection.LocalPort), scheme)
            is not { } address
        )
        {
            await FailAsync(context, identity, "its server listens at no address that others can reach")
                .ConfigureAwait(false);
            return null;
        }

        if (!MaySendTo(address))
        {
            var reason =
                $"its address {address} is not within AllowedNetworks, and it has not proved that it has the cluster's key";
            await FailAsync(context, identity, reason).ConfigureAwait(false);
            return null;
        }

        var attempt = new HopAttempt(ticket, body);
        var error = await client.SendAsync(context, address, attempt, owner.Gone).ConfigureAwait(false);
        var cause = context.GetForwarderErrorFeature()?.Exception;

        if (attempt.Refusal == Refusal.NotOwner)
        {
            return Blame(
                identity,
                RetryReason.NotOwner,
                "names another owner. If that lasts, compare the options of the ownership at both"
            );
        }

        if (attempt.Refusal == Refusal.Ticket)
        {
            owner.Discard(ticket);
            return Blame(
                identity,
                RetryReason.NoTicket,
                $"refused its own ticket at {address}, or another instance listens there"
            );
        }

        if (error != ForwarderError.None && !attempt.WasSent && !IsLasting(error, cause))
        {
            return Blame(
                identity,
                RetryReason.Unreachable,
                $"cannot be reached at {address}. {cause?.Message}"
            );
        }

        await FinishAsync(context, identity, error, cause).ConfigureAwait(false);
        return null;
    }

    /// <summary>
    /// The owner names the address that gets the client's cookies. Unless only members with the key can be owners, that address must be
    /// within AllowedNetworks. A host name could stand for any address, so it is not.
    /// </summary>
    private bool MaySendTo(string address)
    {
        if (
            _member.Options is not { AllowedNetworks.Count: > 0 } node
            || node is { HasKeys: true, Encryption: SwimEncryption.Required }
        )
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

    private Task FinishAsync(HttpContext context, NodeIdentity owner, ForwarderError error, Exception? cause)
    {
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

        if (error == ForwarderError.None || isByClient)
        {
            telemetry.Ended(Outcome.Forwarded);
            return Task.CompletedTask;
        }

        return FailAsync(context, owner, $"{error}. {cause?.GetBaseException().Message}");
    }

    private Task FailAsync(HttpContext context, NodeIdentity owner, string reason)
    {
        telemetry.Failed(context, directory.Describe(owner), reason);

        if (context.Response.HasStarted)
        {
            return Task.CompletedTask;
        }

        context.Response.StatusCode = StatusCodes.Status502BadGateway;
        context.Response.ContentType = "text/plain";
        return context.Response.WriteAsync(
            "The instance that owns this resource did not answer. It may have run the request.\n"
        );
    }

    private Task GiveUpAsync(HttpContext context, Obstacle obstacle, TimeSpan waited)
    {
        telemetry.GaveUp(context, obstacle, waited);
        context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        context.Response.ContentType = "text/plain";
        context.Response.Headers.RetryAfter = "1";
        return context.Response.WriteAsync(
            "No instance accepts requests for this resource now. The request has not run.\n"
        );
    }

    /// <summary>Waits until this instance has other owners, or for the pause, because the other instance may be the one that is behind.</summary>
    private async Task WaitForChangeAsync(OwnershipMap map, TimeSpan pause, CancellationToken aborted)
    {
        using var timeout = new CancellationTokenSource(pause, clock);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, aborted);
        Interlocked.Increment(ref _waiting);

        try
        {
            await foreach (var change in _ownership.WatchAsync(ending.Token).ConfigureAwait(false))
            {
                if (change.After != map)
                {
                    return;
                }
            }

            // The member has stopped, so its map no longer changes.
            await Task.Delay(Timeout.Infinite, ending.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!aborted.IsCancellationRequested)
        {
            // The pause is over.
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }
}
