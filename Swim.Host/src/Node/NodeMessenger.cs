using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>Brings the operations of users to the <see cref="Messenger"/>. A service makes it before its member, which it gets later.</summary>
internal sealed partial class NodeMessenger : ISwimMessenger, IServiceMessenger
{
    private readonly Lock _activation = new();
    private readonly QueuedLog _queuedLog;
    private readonly TaskCompletionSource _used = new();
    private Action? _activate;
    private SwimInstance<NodeIdentity>? _instance;
    private MessengerFeed? _feed;
    private volatile bool _isUsed;

    public NodeMessenger(
        MessagingOptions options,
        TimeProvider clock,
        IMeterFactory? meters,
        string? nodeName,
        ILogger logger
    )
    {
        options.Validate();
        Options = options with { };
        Clock = clock;
        _queuedLog = new QueuedLog(logger) { NeverWaits = true };
        Logger = new NamingLog(_queuedLog);
        Telemetry = new MessageTelemetry(meters, nodeName);
        Driver = new MessengerDriver(Options, clock, Telemetry, Logger);
    }

    public MessagingOptions Options { get; }
    public TimeProvider Clock { get; }
    public NamingLog Logger { get; }
    public MessageTelemetry Telemetry { get; }
    public MessengerDriver Driver { get; }

    /// <summary>Completes when messages are first used.</summary>
    public Task Used => _used.Task;

    /// <summary>The messenger that a service has put into the options of its node, or else a new one.</summary>
    public static NodeMessenger Of(SwimNodeOptions options) =>
        (NodeMessenger?)options.Messenger
        ?? new(
            options.Messaging,
            options.TimeProvider,
            options.MeterFactory,
            options.NodeName,
            options.CreateLogger()
        );

    /// <summary>Gives it the member that has just started.</summary>
    public void Attach(NodeLoop loop, AssembledMember parts)
    {
        var feed = parts.MessengerFeed;
        var instance = parts.Member.Instance;
        _feed = feed;
        _instance = instance;
        Logger.Names = () => new KnownNames(instance.Snapshot);
        Driver.Attach(
            loop.Streams,
            offer => loop.Post(() => feed.Declare(offer)),
            closure => loop.Post(() => parts.EndWatch.Examine(closure))
        );

        lock (_activation)
        {
            _activate = () => loop.Post(feed.Activate);

            if (_isUsed)
            {
                _activate();
            }
        }
    }

    public Task FlushLogAsync() => _queuedLog.FlushAsync();

    /// <summary>Delivers what was accepted and says farewell, until the token is cancelled at that limit.</summary>
    public async Task StopAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        Task stopped;

        using (var turn = Driver.Enter())
        {
            stopped = turn.Messenger.Stop(limit);
        }

        await stopped.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public void Close()
    {
        lock (_activation)
        {
            // Nothing is activated from now on.
            _isUsed = true;
        }

        using (var turn = Driver.Enter())
        {
            turn.Messenger.Close();
        }

        Telemetry.Dispose();
    }

    public ValueTask SendAsync(
        MessageTarget target,
        string name,
        ReadOnlyMemory<byte> payload,
        CancellationToken cancellationToken = default
    )
    {
        RequireTarget(target);
        RequireMessage(name, nameof(name), payload);
        return WithoutReply(
            TransmitAsync(RecordKind.Sent, target, name, payload, Options.SendTimeout, cancellationToken)
        );
    }

    public ValueTask PublishAsync(
        string topic,
        ReadOnlyMemory<byte> payload,
        CancellationToken cancellationToken = default
    )
    {
        RequireMessage(topic, nameof(topic), payload);
        return WithoutReply(
            TransmitAsync(
                RecordKind.Published,
                default,
                topic,
                payload,
                Options.SendTimeout,
                cancellationToken
            )
        );
    }

    public Task<ReadOnlyMemory<byte>> CallAsync(
        MessageTarget target,
        string name,
        ReadOnlyMemory<byte> payload,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default
    )
    {
        RequireTarget(target);
        RequireMessage(name, nameof(name), payload);
        var limit = timeout ?? Options.CallTimeout;
        Bounds.RequireDuration(limit, nameof(timeout));
        return TransmitAsync(RecordKind.Call, target, name, payload, limit, cancellationToken).AsTask();
    }

    public ISwimSubscription Subscribe(string name)
    {
        MessageBounds.RequireMessageName(name, nameof(name));
        return SubscribeReserved(name);
    }

    public void AddPublication(string topic)
    {
        MessageBounds.RequireMessageName(topic, nameof(topic));
        Activate();
        using var turn = Driver.Enter();

        if (turn.Messenger.TryAddPublication(topic) is { } error)
        {
            throw error;
        }
    }

    public void AddCapability(string name)
    {
        MessageBounds.RequireMessageName(name, nameof(name));
        AddReservedCapability(name);
    }

    public IReadOnlyList<NodeIdentity> GetReceivers(string name)
    {
        MessageBounds.RequireMessageName(name, nameof(name));
        Activate();
        NodeIdentity[] known;

        // Right after its first use, the messenger has not yet been told what the member knows, so a snapshot of the member answers. That must
        // not be newer than the one at the join, because a publish that waits for the join would miss a subscriber that was listed. Both are
        // read before the messenger is asked, because the one at the join is cleared once the messenger has joined.
        var latest = _instance?.Snapshot;
        var snapshot = _feed?.SnapshotAtJoin ?? latest;

        using (var turn = Driver.Enter())
        {
            known = turn.Messenger.ReceiversOf(name);

            if (turn.Messenger.HasJoined || turn.Messenger.IsClosed)
            {
                return known;
            }
        }

        var members = snapshot?.Members.Select(member => member.Identity) ?? [];
        return
        [
            .. members
                .Where(one => snapshot!.GetMetadata(one).Offer.Subscriptions.ContainsKey(name))
                .Union(known),
        ];
    }

    public List<PeerBacklog> ReadBacklogs()
    {
        using var turn = Driver.Enter();
        return turn.Messenger.ReadBacklogs();
    }

    /// <summary>The value of the attribute <c>error.type</c>.</summary>
    public static string? ErrorType(Exception? exception) =>
        exception is SwimMessageException { Error: var error }
            ? AttributeValues.Of(error)
            : exception?.GetType().FullName;

    private static void RequireTarget(MessageTarget target) =>
        Bounds.Require(
            target != default,
            nameof(target),
            "must be a member's identity, or come from MessageTarget.Named"
        );

    private static void RequireMessage(string name, string field, ReadOnlyMemory<byte> payload)
    {
        MessageBounds.RequireMessageName(name, field);
        MessageBounds.RequirePayload(payload.Length, nameof(payload));
    }

    // A message that is accepted at once needs no task.
    private static ValueTask WithoutReply(ValueTask<ReadOnlyMemory<byte>> ending) =>
        ending.IsCompletedSuccessfully ? default : new ValueTask(ending.AsTask());

    /// <summary>A member that never uses messages keeps no second table of members, and publishes no offer.</summary>
    private void Activate()
    {
        if (_isUsed)
        {
            return;
        }

        lock (_activation)
        {
            if (!_isUsed)
            {
                _activate?.Invoke();
                _isUsed = true;
                _used.SetResult();
                Telemetry.Observe(
                    () => Read(one => one.ConnectionCount),
                    () => Read(one => one.BufferedBytes)
                );
            }
        }
    }

    private long Read(Func<Messenger, long> figure)
    {
        using var turn = Driver.Enter();
        return figure(turn.Messenger);
    }
}
