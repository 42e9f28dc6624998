using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Web.SignalR;

/// <summary>
/// The operations that an application's hubs call on the backplane. Any thread may use this class, and no caller waits for the extension's lock.
/// </summary>
internal sealed class HubBackplane
{
    private readonly HubBackplaneTelemetry _telemetry;
    private readonly HubExtension _parts;

    /// <summary>Attaches the backplane to a member, with which it starts and stops.</summary>
    public HubBackplane(IMemberContext member, string topic, ILogger logger, SwimSignalROptions options)
    {
        _telemetry = new HubBackplaneTelemetry(member, logger);
        Backlogs = new ClientBacklogs(options, member.Clock, _telemetry);
        var use = new TopicUse(topic) { Publishes = true };
        Driver = member.Attach(effects => new HubExtension(effects, Backlogs, _telemetry), use);
        _parts = Driver.Shared;
    }

    public ExtensionDriver<HubExtension> Driver { get; }

    public ClientBacklogs Backlogs { get; }

    public LocalHub HubNamed(string name) => _parts.Hubs.GetOrAdd(name);

    /// <summary>Whether a lifetime manager of Swim has been created for this hub.</summary>
    public bool HasHub(string name) => _parts.Hubs.All.Any(hub => hub.Name == name);

    /// <summary>Completes when the other instances know this instance, or when the wait for that has timed out.</summary>
    public Task WaitUntilReadyAsync() => _parts.Start.WaitAsync();

    /// <summary>Registers a new connection, and completes when a message from any instance would reach the connection.</summary>
    public async Task ConnectAsync(LocalHub hub, HubConnectionContext context)
    {
        var connection = new LocalConnection(context, Backlogs, _telemetry);
        Backlogs.Connected();
        context.Features.Set(connection);
        var version = hub.Add(connection);
        await WaitUntilReadyAsync().ConfigureAwait(false);
        await _parts.Confirmations.ConfirmAsync(version).ConfigureAwait(false);

        if (_parts.Start.MayBeUnknown)
        {
            _telemetry.ConnectedEarly();
        }
    }

    /// <inheritdoc cref="HubSender.SendAsync"/>
    /// <param name="token">
    /// Cancels a send that waits for the member's admission. Later it ends only the caller's wait, because some clients may have the message by then.
    /// </param>
    public Task SendAsync(
        LocalHub hub,
        IHubProtocol[] protocols,
        Delivery address,
        HubMessage message,
        CancellationToken token
    )
    {
        if (Driver.Member.HoldsCalls || hub.HasWaitingSends)
        {
            return SendWhenServingAsync(hub, _parts.Sender.Prepare(hub, protocols, address, message), token);
        }

        var sending = _parts.Sender.TryHoldBack(hub, protocols, address, message)
            ? WaitUnlessHostStartsAsync()
            : _parts.Sender.SendAsync(hub, protocols, address, message);
        return sending.WaitAsync(token);
    }

    /// <summary>Adds a connection of any instance to a group, or removes it. It does nothing if no instance has the connection.</summary>
    /// <exception cref="IOException">An instance that may have the connection did not acknowledge the change.</exception>
    public async Task ChangeGroupAsync(LocalHub hub, GroupChange change, CancellationToken token)
    {
        if (hub.ChangeGroup(change.ConnectionId, change.Group, change.IsAdded) is { } version)
        {
            await _parts.Confirmations.ConfirmAsync(version).WaitAsync(token).ConfigureAwait(false);
        }
        else
        {
            await AskOwnerAsync(change, null, token).ConfigureAwait(false);
        }
    }

    /// <summary>Calls the instance that has a connection. While the peers' route tables are unknown, each peer is called.</summary>
    /// <exception cref="IOException">No instance said that it has the connection, and one did not reply.</exception>
    public async Task<ConnectionReply> AskOwnerAsync(
        ConnectionRequest request,
        TimeSpan? timeout,
        CancellationToken token
    )
    {
        var frame = HubSender.WriteWithinLimit(request);
        await Driver.Member.WaitUntilServingAsync(token).ConfigureAwait(false);
        await WaitUnlessHostStartsAsync().WaitAsync(token).ConfigureAwait(false);
        var route = new Audience(AudienceKind.Connection, request.ConnectionId).RouteIn(request.Hub);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(token);
        var calls = _parts
            .Peers.With(route)
            .Select(peer => CallAsync(peer, frame, timeout, ended.Token))
            .ToList();
        Exception? failure = null;

        while (calls.Count > 0)
        {
            var call = await Task.WhenAny(calls).ConfigureAwait(false);
            calls.Remove(call);
            var (reply, error) = await call.ConfigureAwait(false);
            failure ??= error;

            if (reply is { Outcome: not ConnectionOutcome.NotHere })
            {
#pragma warning disable CA1849 // Only the messenger listens to this token, and its callbacks do not block.
                ended.Cancel();
#pragma warning restore CA1849
                return reply;
            }
        }

        return failure is null
            ? new ConnectionReply(ConnectionOutcome.NotHere)
            : throw new IOException(
                $"An instance that may have connection '{request.ConnectionId}' did not reply. {failure.Message}",
                failure
            );
    }

    /// <summary>R17.13: sends a message once the member may serve. The extension's queue keeps the order in which the member lets the sends pass.</summary>
    private async Task SendWhenServingAsync(LocalHub hub, Delivery delivery, CancellationToken token)
    {
        var begun = new TaskCompletionSource<Task>();
        hub.CountWaitingSends(1);
        Driver.Member.WhenServing(refusal => Driver.Post(() => Begin(refusal)), token);
        Driver.Member.TestHost?.NoteWait(begun.Task, "a send to a hub's clients", isBrief: false);
        var sending = await begun.Task.ConfigureAwait(false);
        await (sending.IsCompleted ? sending : sending.WaitAsync(token)).ConfigureAwait(false);
        await WaitUntilReadyAsync().WaitAsync(token).ConfigureAwait(false);

        void Begin(Exception? refusal)
        {
            var outcome = refusal is null ? SendAsync() : Task.FromException(refusal);
            _parts.EndWaitingSend(hub);
            Driver.Defer(() => begun.SetResult(outcome));
        }

        // An exception belongs to the caller, and must not end the extension.
        async Task SendAsync() => await _parts.Sender.SendPreparedAsync(hub, delivery).ConfigureAwait(false);
    }

    /// <summary>
    /// Waits until the backplane is ready, except during the host's start. The member starts last, so a hosted service that sends in its own start
    /// would otherwise wait for itself.
    /// </summary>
    private Task WaitUnlessHostStartsAsync() =>
        Driver.Member.Started.IsCompleted ? WaitUntilReadyAsync() : Task.CompletedTask;

    private async Task<(ConnectionReply? Reply, Exception? Error)> CallAsync(
        HubPeer peer,
        byte[] frame,
        TimeSpan? timeout,
        CancellationToken token
    )
    {
        try
        {
            var reply = await Driver
                .Topic.CallAsync(peer.Identity, frame, timeout, token)
                .ConfigureAwait(false);
            return HubFrameCodec.Read(reply) is ConnectionReply known
                ? (known, null)
                : (null, new InvalidDataException($"The reply of {peer.Identity} cannot be read."));
        }
        catch (Exception exception) when (exception is SwimMessageException or ObjectDisposedException)
        {
            return (null, exception);
        }
    }
}
