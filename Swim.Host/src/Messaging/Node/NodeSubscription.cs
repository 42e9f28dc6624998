namespace Swim.Host;

/// <summary>Hands the queue of a <see cref="Subscriber"/> to its reader, on the reader's thread.</summary>
internal sealed class NodeSubscription : ISwimSubscription
{
    private readonly NodeMessenger _messenger;
    private readonly TaskCompletionSource<Exception?> _ready = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private readonly Subscriber _subscriber;
    private readonly ReplySender _replySender;

    // Created under the driver's lock when the queue is empty, and completed under that lock by the next message.
    private TaskCompletionSource? _arrival;
    private int _readers;

    /// <param name="name">The name or topic.</param>
    /// <param name="owner">Who uses the name.</param>
    /// <param name="wake">Wakes a reader that uses <see cref="Read()"/>; null for a reader that enumerates.</param>
    public NodeSubscription(NodeMessenger messenger, string name, NameOwner owner, Action? wake = null)
    {
        _messenger = messenger;
        _replySender = Reply;
        using var scope = messenger.Driver.Enter();
        _subscriber = scope.Messenger.Subscriptions.Subscribe(
            name,
            owner,
            wake ?? (() => Pool.Complete(_arrival))
        );

        // A second task is needed, because the messenger must neither run the application's code, nor get an exception from the thread pool.
        _ = _subscriber.Ready.Task.ContinueWith(
            ready => Pool.Complete(_ready, ready.Result),
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default
        );
    }

    public bool IsReady => _subscriber.Ready.Task is { IsCompletedSuccessfully: true, Result: null };

    /// <inheritdoc cref="Subscriber.Returns"/>
    public int Returns => _subscriber.Returns;

    /// <inheritdoc cref="Inbox.IsBehind"/>
    public bool IsBehind
    {
        get
        {
            using var scope = _messenger.Driver.Enter();
            return _subscriber.Inbox.IsBehind;
        }
    }

    public TimeSpan UnconfirmedTime
    {
        get
        {
            using var scope = _messenger.Driver.EnterUpToDate();
            return scope.Messenger.Subscriptions.UnconfirmedTime(_subscriber);
        }
    }

    /// <inheritdoc cref="Subscriptions.RequestConfirmation"/>
    public void RequestConfirmation(TimeSpan olderThan)
    {
        using var scope = _messenger.Driver.Enter();
        scope.Messenger.Subscriptions.RequestConfirmation(_subscriber, olderThan);
    }

    public async Task WaitUntilReadyAsync(CancellationToken cancellationToken = default)
    {
        var ready = _ready.Task.WaitAsync(cancellationToken);
        _messenger.TestHost?.NoteWait(ready, "a wait for a subscription to be ready", isBrief: false);

        if (
            await _messenger.HostStart.Explain(ready, nameof(WaitUntilReadyAsync)).ConfigureAwait(false) is
            { } failure
        )
        {
            throw failure;
        }
    }

    public Task RunAsync(IMessageHandler handler, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(handler);
        return new HandlerRun(_messenger, handler).RunAsync(this, cancellationToken);
    }

    public async IAsyncEnumerator<SwimMessage> GetAsyncEnumerator(
        CancellationToken cancellationToken = default
    )
    {
        if (Interlocked.Exchange(ref _readers, 1) != 0)
        {
            throw new InvalidOperationException(
                "A subscription has one reader at a time. Subscribe again for a second reader."
            );
        }

        try
        {
            while (true)
            {
                cancellationToken.ThrowIfCancellationRequested();

                if (ReadOrWait(out var arrival) is { } message)
                {
                    yield return message;
                }
                else if (arrival is null)
                {
                    yield break;
                }
                else
                {
                    await _messenger
                        .HostStart.Explain(arrival.WaitAsync(cancellationToken), "A subscription")
                        .ConfigureAwait(false);
                }
            }
        }
        finally
        {
            Volatile.Write(ref _readers, 0);
        }
    }

    public int CountUnread()
    {
        using var scope = _messenger.Driver.Enter();
        return _subscriber.UnreadMessages;
    }

    /// <summary>Ends a subscription whose handler ran out of time, and reports the messages that it has not read.</summary>
    public void Abandon()
    {
        using var scope = _messenger.Driver.Enter();

        if (_subscriber.UnreadMessages is > 0 and var count)
        {
            Log.MessagesUnhandled(_messenger.Logger, _subscriber.Inbox.Name, count);
            _messenger.Telemetry.Dropped(_subscriber.Inbox.Name, count);
        }

        scope.Messenger.Subscriptions.Unsubscribe(_subscriber);
    }

    public void Dispose()
    {
        using var scope = _messenger.Driver.Enter();
        scope.Messenger.Subscriptions.Unsubscribe(_subscriber);
    }

    /// <summary>Returns the next message, or null if the queue is empty.</summary>
    public SwimMessage? Read()
    {
        SwimMessage? message;

        using (var scope = _messenger.Driver.EnterForMessage())
        {
            message = ReadFrom(scope.Messenger);
        }

        Count(message);
        return message;
    }

    /// <summary>Returns the next message, or else gives a task for its arrival. Both are null when the subscription has ended.</summary>
    private SwimMessage? ReadOrWait(out Task? arrival)
    {
        SwimMessage? message;
        arrival = null;

        using (var scope = _messenger.Driver.EnterForMessage())
        {
            message = ReadFrom(scope.Messenger);

            if (message is null && !_subscriber.HasEnded)
            {
                _arrival = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                arrival = _arrival.Task;
            }
        }

        Count(message);
        return message;
    }

    private SwimMessage? ReadFrom(Messenger messenger)
    {
        var message = messenger.Subscriptions.Read(_subscriber);
        return message?.Call is { } call ? Accept(message, call) : message;
    }

    private SwimMessage Accept(SwimMessage message, IncomingCall call)
    {
        // The source needs no disposal, because it has no timer and no wait handle. Its callbacks are the user's code, and run outside the lock.
        var aborted = new CancellationTokenSource();
        message.CallAborted = aborted.Token;
        call.Aborted = () => _messenger.Scheduler.Cancel(aborted);
        call.Sender = _replySender;
        return message;
    }

    private void Reply(IncomingCall call, byte[] record)
    {
        using var scope = _messenger.Driver.EnterForMessage();
        scope.Messenger.Calls.Reply(call, record);
    }

    private void Count(SwimMessage? message)
    {
        if (message is { IsMark: true })
        {
            _messenger.Telemetry.Marked(message.Name, AttributeValues.Of(message.Kind));
        }
        else if (message is not null)
        {
            _messenger.Telemetry.Consumed(message.Name);
        }
    }
}
