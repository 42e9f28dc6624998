using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.Options;
using Swim.Host;

namespace Swim.Web.SignalR;

/// <summary>Connects one hub to the <see cref="HubBackplane"/>. Its errors have the types that SignalR uses on a single server.</summary>
internal sealed class SwimHubLifetimeManager<THub> : HubLifetimeManager<THub>
    where THub : Hub
{
    private static readonly string[] NoName = [Audience.All.Name];

    // The timeout of a call for a client's result. The caller's token usually ends the wait sooner.
    private static readonly TimeSpan ResultTimeout = TimeSpan.FromDays(1);

    private readonly HubBackplane _backplane;
    private readonly LocalHub _hub;
    private readonly IHubProtocol[] _protocols;

    public SwimHubLifetimeManager(
        HubBackplane backplane,
        IHubProtocolResolver resolver,
        IOptions<HubOptions> allHubs,
        IOptions<HubOptions<THub>> thisHub
    )
    {
        _backplane = backplane;

        // FullName would include the assembly versions of a generic hub's arguments, which change in a deployment.
        _hub = backplane.HubNamed(typeof(THub).ToString());
        var supported = thisHub.Value.SupportedProtocols ?? allHubs.Value.SupportedProtocols;
        _protocols =
        [
            .. resolver.AllProtocols.Where(protocol =>
                supported?.Contains(protocol.Name, StringComparer.OrdinalIgnoreCase) ?? true
            ),
        ];
    }

    public override Task OnConnectedAsync(HubConnectionContext connection) =>
        _backplane.ConnectAsync(_hub, connection);

    public override Task OnDisconnectedAsync(HubConnectionContext connection)
    {
        if (connection.Features.Get<LocalConnection>() is { } local)
        {
            _hub.Remove(local);
        }

        return Task.CompletedTask;
    }

    public override Task SendAllAsync(
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default
    ) => SendAsync(AudienceKind.All, NoName, [], methodName, args, cancellationToken);

    public override Task SendAllExceptAsync(
        string methodName,
        object?[] args,
        IReadOnlyList<string> excludedConnectionIds,
        CancellationToken cancellationToken = default
    ) => SendAsync(AudienceKind.All, NoName, excludedConnectionIds, methodName, args, cancellationToken);

    /// <summary>A sender to one client of this instance waits while that client's transport is full, as on a single server.</summary>
    public override Task SendConnectionAsync(
        string connectionId,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(connectionId);

        if (_hub.HasWaitingSends || _hub.Find(connectionId) is not { } connection)
        {
            return SendAsync(
                AudienceKind.Connection,
                [connectionId],
                [],
                methodName,
                args,
                cancellationToken
            );
        }

        var message = new SharedMessage(new InvocationMessage(methodName, args), connection.Context.Protocol);
        return connection.Write(message, message.Bytes, isAwaited: true).WaitAsync(cancellationToken);
    }

    public override Task SendConnectionsAsync(
        IReadOnlyList<string> connectionIds,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(connectionIds);
        return SendAsync(
            AudienceKind.Connection,
            [.. NotEmpty(connectionIds).Distinct()],
            [],
            methodName,
            args,
            cancellationToken
        );
    }

    public override Task SendGroupAsync(
        string groupName,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default
    ) => SendGroupExceptAsync(groupName, methodName, args, [], cancellationToken);

    public override Task SendGroupExceptAsync(
        string groupName,
        string methodName,
        object?[] args,
        IReadOnlyList<string> excludedConnectionIds,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(groupName);
        return SendAsync(
            AudienceKind.Group,
            [groupName],
            excludedConnectionIds,
            methodName,
            args,
            cancellationToken
        );
    }

    /// <summary>A connection gets the message once for each of its groups, as on a single server.</summary>
    public override Task SendGroupsAsync(
        IReadOnlyList<string> groupNames,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(groupNames);
        return SendAsync(
            AudienceKind.Group,
            [.. NotEmpty(groupNames)],
            [],
            methodName,
            args,
            cancellationToken
        );
    }

    public override Task SendUserAsync(
        string userId,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default
    ) =>
        SendAsync(
            AudienceKind.User,
            string.IsNullOrEmpty(userId) ? [] : [userId],
            [],
            methodName,
            args,
            cancellationToken
        );

    public override Task SendUsersAsync(
        IReadOnlyList<string> userIds,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(userIds);
        return SendAsync(
            AudienceKind.User,
            [.. NotEmpty(userIds).Distinct()],
            [],
            methodName,
            args,
            cancellationToken
        );
    }

    public override Task AddToGroupAsync(
        string connectionId,
        string groupName,
        CancellationToken cancellationToken = default
    ) => ChangeGroupAsync(connectionId, groupName, isAdded: true, cancellationToken);

    public override Task RemoveFromGroupAsync(
        string connectionId,
        string groupName,
        CancellationToken cancellationToken = default
    ) => ChangeGroupAsync(connectionId, groupName, isAdded: false, cancellationToken);

    public override async Task<T> InvokeConnectionAsync<T>(
        string connectionId,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(connectionId);
        var invocation = new InvocationMessage($"s{Guid.NewGuid():N}", methodName, args);
        CompletionMessage? completion;

        try
        {
            var invoking = _hub.Find(connectionId) is { } connection
                ? InvokeHereAsync(connection, invocation, typeof(T), cancellationToken)
                : InvokeElsewhereAsync(connectionId, invocation, typeof(T), cancellationToken);
            completion = await invoking.ConfigureAwait(false);
        }
        catch (OperationCanceledException exception) when (cancellationToken.IsCancellationRequested)
        {
            throw new HubException("Invocation canceled by the server.", exception);
        }

        return completion switch
        {
            null => throw new IOException($"Connection '{connectionId}' disconnected."),
            { HasResult: true } => (T)completion.Result!,
            _ => throw new HubException(completion.Error ?? "The client returned no result."),
        };
    }

    public override Task SetConnectionResultAsync(string connectionId, CompletionMessage result)
    {
        _hub.Results.Complete(connectionId, result);
        return Task.CompletedTask;
    }

    public override bool TryGetReturnType(string invocationId, [NotNullWhen(true)] out Type? type)
    {
        type = _hub.Results.ResultTypeOf(invocationId);
        return type is not null;
    }

    private static IEnumerable<string> NotEmpty(IReadOnlyList<string> names) =>
        names.Where(name => !string.IsNullOrEmpty(name));

    private Task SendAsync(
        AudienceKind kind,
        string[] names,
        IReadOnlyList<string>? excluded,
        string method,
        object?[] args,
        CancellationToken token
    )
    {
        string[] excludedIds = excluded is { Count: > 0 } ? [.. NotEmpty(excluded)] : [];
        excludedIds = _hub.Former is null ? excludedIds : [.. excludedIds, IFormerBackplane.BridgedId];
        var address = new Delivery(_hub.Name, kind, names, excludedIds, []);
        return _backplane.SendAsync(_hub, _protocols, address, new InvocationMessage(method, args), token);
    }

    private Task ChangeGroupAsync(
        string connectionId,
        string groupName,
        bool isAdded,
        CancellationToken token
    )
    {
        ArgumentNullException.ThrowIfNull(connectionId);
        ArgumentNullException.ThrowIfNull(groupName);
        return _backplane.ChangeGroupAsync(
            _hub,
            new GroupChange(_hub.Name, connectionId, groupName, isAdded),
            token
        );
    }

    private Task<CompletionMessage?> InvokeHereAsync(
        LocalConnection connection,
        InvocationMessage invocation,
        Type resultType,
        CancellationToken token
    )
    {
        var forms = HubForms.Of(invocation, [connection.Context.Protocol], _ => true).Forms;
        return _hub.Results.InvokeAsync(connection, invocation.InvocationId!, forms, resultType, token);
    }

    private async Task<CompletionMessage?> InvokeElsewhereAsync(
        string connectionId,
        InvocationMessage invocation,
        Type resultType,
        CancellationToken token
    )
    {
        var forms = HubForms.Of(invocation, _protocols, _ => true);
        var request = new ResultRequest(_hub.Name, connectionId, invocation.InvocationId!, forms.Forms);
        var reply = await _backplane.AskOwnerAsync(request, ResultTimeout, token).ConfigureAwait(false);
        forms.ThrowIfUnreadable(protocol => protocol == reply.Protocol);

        return reply.Outcome switch
        {
            ConnectionOutcome.Done => Parse(reply, resultType),
            ConnectionOutcome.Disconnected => null,
            ConnectionOutcome.ProtocolMissing => throw new IOException(
                $"Connection '{connectionId}' uses the hub protocol '{reply.Protocol}'. Add that protocol to this instance too."
            ),
            ConnectionOutcome.ResultTooLong => throw new IOException(
                $"The result of connection '{connectionId}' exceeds the {MessagingOptions.MaxPayloadBytes} bytes that another instance can forward."
            ),
            _ => throw new IOException($"Connection '{connectionId}' does not exist."),
        };
    }

    private CompletionMessage Parse(ConnectionReply reply, Type resultType)
    {
        var protocol = Array.Find(_protocols, one => one.Name == reply.Protocol);
        var input = new ReadOnlySequence<byte>(reply.Completion);
        HubMessage? message = null;

        try
        {
            protocol?.TryParseMessage(ref input, new ResultBinder(resultType), out message);
        }
        catch (InvalidDataException exception)
        {
            throw new HubException($"The client's result cannot be read as {resultType.Name}.", exception);
        }

        return message as CompletionMessage
            ?? throw new IOException("Another instance forwarded a result that cannot be read.");
    }

    /// <summary>Tells a protocol the type of the one result that it is to parse.</summary>
    private sealed class ResultBinder(Type resultType) : IInvocationBinder
    {
        public Type GetReturnType(string invocationId) => resultType;

        public IReadOnlyList<Type> GetParameterTypes(string methodName) => [];

        public Type GetStreamItemType(string streamId) => typeof(object);
    }
}
