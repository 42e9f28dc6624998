namespace Swim.Host;

/// <summary>
/// Implements <see cref="ISwimMessenger"/> by calling the <see cref="Messenger"/> under its lock. A service creates this object before its member,
/// and attaches the member later.
/// </summary>
internal sealed partial class NodeMessenger : ISwimMessenger
{
    private readonly Lock _activation = new();
    private readonly TaskCompletionSource _used = new();
    private Action? _activate;
    private SwimInstance<NodeIdentity>? _instance;
    private MessengerFeed? _feed;
    private volatile bool _isUsed;

    public NodeMessenger(MemberSetup setup, MemberMeter meter, HostStart hostStart)
    {
        setup.Messaging.Validate();
        Options = setup.Messaging with { };
        Clock = setup.Clock;
        Scheduler = setup.Scheduler;
        HostStart = hostStart;
        Logger = new NamingLog(Scheduler.Queue(setup.Logger));
        Telemetry = new MessageTelemetry(meter, Scheduler.Clock);
        Driver = new MessengerDriver(Options, Clock, Scheduler, Telemetry, Logger);
    }

    public MessagingOptions Options { get; }
    public TimeProvider Clock { get; }
    public IScheduler Scheduler { get; }
    public HostStart HostStart { get; }
    public NamingLog Logger { get; }
    public MessageTelemetry Telemetry { get; }
    public MessengerDriver Driver { get; }
    public ITestHost? TestHost { get; set; }

    /// <summary>Completes when messages are first used.</summary>
    public Task Used => _used.Task;

    /// <summary>Attaches the member that has just started.</summary>
    /// <param name="dial">Connects to another member.</param>
    public void Attach(OwnMember member, Dialer dial)
    {
        var parts = member.Parts;
        var post = member.Post;
        var feed = parts.MessengerFeed;
        var instance = parts.Member.Instance;
        _feed = feed;
        _instance = instance;
        Logger.Names = () => new KnownNames(instance.Snapshot);
        Driver.Attach(
            dial,
            offer => post(() => feed.Declare(offer)),
            closure => post(() => parts.Member.Judge.Examine(closure)),
            (other, sign) => post(() => parts.TcpHints.Note(other, sign)),
            (other, end) => post(() => parts.Member.Paths.NoteDial(other, end)),
            (subject, text) => post(() => member.SetHint(SwimHintKind.SlowSubscriber, subject, text)),
            member.SendSegment
        );

        lock (_activation)
        {
            _activate = () => post(feed.Activate);

            if (_isUsed)
            {
                _activate();
            }
        }
    }

    /// <summary>Delivers the accepted messages and says farewell. Waits until that is done, or the token is cancelled.</summary>
    /// <param name="timeout">How long calls and waiting messages may delay the farewell.</param>
    public async Task StopAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var stopped = new TaskCompletionSource();

        using (var scope = Driver.EnterUpToDate())
        {
            scope.Messenger.Stopping.Stop(timeout, () => Scheduler.Post(stopped.SetResult));
        }

        await stopped
            .Task.WaitAsync(cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public void Close()
    {
        lock (_activation)
        {
            // Later calls of Activate must do nothing.
            _isUsed = true;
        }

        using (var scope = Driver.Enter())
        {
            scope.Messenger.Stopping.Close();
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
        var sending = TransmitAsync(
            RecordKind.Sent,
            target,
            name,
            payload,
            Options.SendTimeout,
            cancellationToken
        );
        return WithoutReply(sending, nameof(SendAsync));
    }

    public ValueTask PublishAsync(
        string topic,
        ReadOnlyMemory<byte> payload,
        CancellationToken cancellationToken = default
    )
    {
        RequireMessage(topic, nameof(topic), payload);
        var sending = TransmitAsync(
            RecordKind.Published,
            default,
            topic,
            payload,
            Options.SendTimeout,
            cancellationToken
        );
        return WithoutReply(sending, nameof(PublishAsync));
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
        var call = TransmitAsync(RecordKind.Call, target, name, payload, limit, cancellationToken);
        return HostStart.Explain(call.AsTask(), nameof(CallAsync));
    }

    public ISwimSubscription Subscribe(string name)
    {
        MessageBounds.RequireMessageName(name, nameof(name));
        return SubscribeReserved(name);
    }

    public void AddPublication(string topic)
    {
        MessageBounds.RequireMessageName(topic, nameof(topic));
        AddReservedPublication(topic);
    }

    public void AddCapability(string name)
    {
        MessageBounds.RequireMessageName(name, nameof(name));
        AddReservedCapability(name);
    }

    public IReadOnlyList<NodeIdentity> GetReceivers(string name)
    {
        MessageBounds.RequireMessageName(name, nameof(name));
        return ReceiversOf(name);
    }

    /// <inheritdoc cref="GetReceivers"/>
    public NodeIdentity[] ReceiversOf(string name)
    {
        Activate();
        NodeIdentity[] known;

        // Right after its first use, the messenger has not yet been told what the member knows, so the answer comes from a snapshot of the member.
        // That snapshot must not be newer than the snapshot at the join, because a publish that waits for the join would miss a subscriber that was
        // listed. Both snapshots are read before the messenger is asked, because the snapshot at the join is cleared once the messenger has joined.
        var latest = _instance?.Snapshot;
        var snapshot = _feed?.SnapshotAtJoin ?? latest;

        using (var scope = Driver.Enter())
        {
            known = scope.Messenger.Publications.ReceiversOf(name);

            if (scope.Messenger.HasJoined || scope.Messenger.IsClosed)
            {
                return known;
            }
        }

        var members = snapshot?.Members.Select(member => member.Identity) ?? [];
        var listed = members.Where(one => snapshot!.GetMetadata(one).Offer.Subscriptions.ContainsKey(name));
        return [.. listed.Union(known)];
    }

    public List<PeerBacklog> ReadBacklogs()
    {
        using var scope = Driver.Enter();
        return scope.Messenger.Channels.ReadBacklogs();
    }

    /// <summary>Returns the value of the attribute <c>error.type</c> for an exception.</summary>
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
    private ValueTask WithoutReply(ValueTask<ReadOnlyMemory<byte>> ending, string call) =>
        ending.IsCompletedSuccessfully ? default : new ValueTask(HostStart.Explain(ending.AsTask(), call));

    /// <summary>Starts messaging at its first use. A member that never uses messages thus keeps no second table of members, and publishes no offer.</summary>
    public void Activate()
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
                    () => Read(one => one.Connections.ConnectionCount),
                    () => Read(one => one.Channels.BufferedBytes)
                );
            }
        }
    }

    private long Read(Func<Messenger, long> figure)
    {
        using var scope = Driver.Enter();
        return figure(scope.Messenger);
    }
}
