using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.Web.SignalR;

/// <summary>
/// Connects one hub to Swim's backplane and to the application's former backplane. Each connection is known to both, and each message is sent through
/// both. A client gets a message once, because an instance with both backplanes ignores Swim's copy, which has the
/// <see cref="IFormerBackplane.BridgedId"/>. So no sender needs to know which backplanes another instance has.
/// </summary>
internal sealed class BridgedHubLifetimeManager<THub> : HubLifetimeManager<THub>, IFormerBackplane
    where THub : Hub
{
    private readonly HubLifetimeManager<THub> _former;
    private readonly HubLifetimeManager<THub> _swim;
    private readonly HubBackplane _backplane;
    private readonly LocalHub _hub;

    public BridgedHubLifetimeManager(
        [FromKeyedServices(HubBridge.FormerKey)] HubLifetimeManager<THub> former,
        [FromKeyedServices(HubBridge.SwimKey)] HubLifetimeManager<THub> swim,
        HubBackplane backplane
    )
    {
        _former = former;
        _swim = swim;
        _backplane = backplane;
        _hub = backplane.HubNamed(typeof(THub).ToString());
        _hub.Former = this;
    }

    public override async Task OnConnectedAsync(HubConnectionContext connection)
    {
        await _former.OnConnectedAsync(connection).ConfigureAwait(false);
        await _swim.OnConnectedAsync(connection).ConfigureAwait(false);
    }

    public override async Task OnDisconnectedAsync(HubConnectionContext connection)
    {
        await _swim.OnDisconnectedAsync(connection).ConfigureAwait(false);
        await _former.OnDisconnectedAsync(connection).ConfigureAwait(false);
    }

    /// <summary>
    /// Sends to one connection through both backplanes. Swim's method for several connections is used, because its method for one connection writes
    /// to a local client without checking for <see cref="IFormerBackplane.BridgedId"/>.
    /// </summary>
    public override Task SendConnectionAsync(
        string connectionId,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default
    ) =>
        Task.WhenAll(
            _former.SendConnectionAsync(connectionId, methodName, args, cancellationToken),
            _swim.SendConnectionsAsync([connectionId], methodName, args, cancellationToken)
        );

    public override Task SendAllAsync(
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default
    ) => BothAsync(one => one.SendAllAsync(methodName, args, cancellationToken));

    public override Task SendAllExceptAsync(
        string methodName,
        object?[] args,
        IReadOnlyList<string> excludedConnectionIds,
        CancellationToken cancellationToken = default
    ) => BothAsync(one => one.SendAllExceptAsync(methodName, args, excludedConnectionIds, cancellationToken));

    public override Task SendConnectionsAsync(
        IReadOnlyList<string> connectionIds,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default
    ) => BothAsync(one => one.SendConnectionsAsync(connectionIds, methodName, args, cancellationToken));

    public override Task SendGroupAsync(
        string groupName,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default
    ) => BothAsync(one => one.SendGroupAsync(groupName, methodName, args, cancellationToken));

    public override Task SendGroupExceptAsync(
        string groupName,
        string methodName,
        object?[] args,
        IReadOnlyList<string> excludedConnectionIds,
        CancellationToken cancellationToken = default
    ) =>
        BothAsync(one =>
            one.SendGroupExceptAsync(groupName, methodName, args, excludedConnectionIds, cancellationToken)
        );

    public override Task SendGroupsAsync(
        IReadOnlyList<string> groupNames,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default
    ) => BothAsync(one => one.SendGroupsAsync(groupNames, methodName, args, cancellationToken));

    public override Task SendUserAsync(
        string userId,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default
    ) => BothAsync(one => one.SendUserAsync(userId, methodName, args, cancellationToken));

    public override Task SendUsersAsync(
        IReadOnlyList<string> userIds,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default
    ) => BothAsync(one => one.SendUsersAsync(userIds, methodName, args, cancellationToken));

    public override Task AddToGroupAsync(
        string connectionId,
        string groupName,
        CancellationToken cancellationToken = default
    ) => ChangeAnywhereAsync(connectionId, groupName, isAdded: true, cancellationToken);

    public override Task RemoveFromGroupAsync(
        string connectionId,
        string groupName,
        CancellationToken cancellationToken = default
    ) => ChangeAnywhereAsync(connectionId, groupName, isAdded: false, cancellationToken);

    public override async Task<T> InvokeConnectionAsync<T>(
        string connectionId,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(connectionId);

        // Leaving a group that no client has joined changes nothing, but an instance of any release answers whether it has the connection.
        var probe = new GroupChange(_hub.Name, connectionId, IFormerBackplane.BridgedId, IsAdded: false);
        var isOnSwim =
            _hub.Find(connectionId) is not null
            || await TryAtPeerAsync(probe, CancellationToken.None).ConfigureAwait(false);
        return await (isOnSwim ? _swim : _former)
            .InvokeConnectionAsync<T>(connectionId, methodName, args, cancellationToken)
            .ConfigureAwait(false);
    }

    public override Task SetConnectionResultAsync(string connectionId, CompletionMessage result) =>
        (
            result.InvocationId is { } id && _swim.TryGetReturnType(id, out _) ? _swim : _former
        ).SetConnectionResultAsync(connectionId, result);

    public override bool TryGetReturnType(string invocationId, [NotNullWhen(true)] out Type? type) =>
        _swim.TryGetReturnType(invocationId, out type) || _former.TryGetReturnType(invocationId, out type);

    public Task ChangeGroupAsync(GroupChange change) => ChangeAsync(_former, change, CancellationToken.None);

    private static Task ChangeAsync(
        HubLifetimeManager<THub> manager,
        GroupChange change,
        CancellationToken token
    ) =>
        change.IsAdded
            ? manager.AddToGroupAsync(change.ConnectionId, change.Group, token)
            : manager.RemoveFromGroupAsync(change.ConnectionId, change.Group, token);

    private Task BothAsync(Func<HubLifetimeManager<THub>, Task> send) =>
        Task.WhenAll(send(_former), send(_swim));

    /// <summary>
    /// Changes the group of a connection at any instance. Swim is asked first, because Swim tells at once that no instance has the connection, and
    /// Redis only after a timeout. An instance with both backplanes repeats the change in the former backplane.
    /// </summary>
    private async Task ChangeAnywhereAsync(
        string connectionId,
        string groupName,
        bool isAdded,
        CancellationToken token
    )
    {
        ArgumentNullException.ThrowIfNull(connectionId);
        ArgumentNullException.ThrowIfNull(groupName);
        var change = new GroupChange(_hub.Name, connectionId, groupName, isAdded);

        if (_hub.Find(connectionId) is not null)
        {
            await BothAsync(one => ChangeAsync(one, change, token)).ConfigureAwait(false);
        }
        else if (!await TryAtPeerAsync(change, token).ConfigureAwait(false))
        {
            await ChangeAsync(_former, change, token).ConfigureAwait(false);
        }
    }

    /// <summary>Sends a group change to the instance that has the connection. Returns false if no other instance with Swim has the connection.</summary>
    private async Task<bool> TryAtPeerAsync(GroupChange change, CancellationToken token)
    {
        var reply = await _backplane.AskOwnerAsync(change, timeout: null, token).ConfigureAwait(false);
        return reply.Outcome != ConnectionOutcome.NotHere;
    }
}
