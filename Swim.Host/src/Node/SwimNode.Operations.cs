namespace Swim.Host;

/// <content>The operations of a running node.</content>
public sealed partial class SwimNode
{
    // A member that has acted alone may fetch the state of a cluster later. A wait that has ended does not begin again for that.
    private readonly Task _fetched;
    private Task? _joined;
    private volatile Task? _rejoined;

    /// <summary>
    /// Waits until the local member knows another active member for the first time. It keeps waiting while
    /// the member is alone.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OperationCanceledException">The wait was cancelled; the node continues to join.</exception>
    /// <exception cref="ObjectDisposedException">The node was disposed before it became active.</exception>
    public Task WaitUntilActiveAsync(CancellationToken cancellationToken = default) =>
        _readers.FirstActive.WaitAsync(cancellationToken);

    /// <summary>
    /// Waits until the local member has finished joining (<see cref="IsJoining"/>), and has the
    /// cluster's tags and shared state.
    /// </summary>
    /// <remarks>
    /// Unlike <see cref="WaitUntilActiveAsync"/>, this also completes for a member that begins a cluster alone.
    /// It does not complete while a cluster that the member cannot join may be running at its seeds. If the rest of the
    /// state cannot come, it completes with a warning in the log. After <see cref="RejoinAsync"/>, it waits for the state again.
    /// </remarks>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task WaitWhileJoiningAsync(CancellationToken cancellationToken = default) =>
        Life.HasArrived
            ? Task.CompletedTask
            : NoteWait((_rejoined ?? _fetched).WaitAsync(cancellationToken), "a wait for the join");

    /// <summary>
    /// Yields membership events, such as a member joining or failing. The first item has no event, and
    /// carries a snapshot of the current members.
    /// </summary>
    /// <remarks>
    /// The sequence ends when the node is disposed. If the reader falls behind by more than
    /// <see cref="SwimNodeOptions.EventQueueCapacity"/>, it gets another such resynchronization item instead
    /// of the events that it missed. The snapshot of a resynchronization may already reflect the events that
    /// follow it.
    /// </remarks>
    /// <param name="cancellationToken">Ends the sequence.</param>
    /// <exception cref="ObjectDisposedException">The node was disposed.</exception>
    /// <example>
    /// <code>
    /// await foreach (var item in cluster.WatchAsync(stoppingToken))
    /// {
    ///     if (item.Event is { Kind: SwimEventKind.MemberDown } down)
    ///     {
    ///         Console.WriteLine($"{down.Identity} is down");
    ///     }
    /// }
    /// </code>
    /// </example>
    public IAsyncEnumerable<WatchedEvent> WatchAsync(CancellationToken cancellationToken = default) =>
        Readers.WatchAsync(Instance, cancellationToken);

    /// <summary>
    /// Passes a custom broadcast to the local broadcast handler, and gossips it to the cluster if the handler
    /// reports it as new.
    /// </summary>
    /// <param name="data">
    /// The broadcast, from 1 to <see cref="SwimInstance{TIdentity}.MaxBroadcastSize"/> bytes, which must not
    /// change before the operation ends.
    /// </param>
    /// <param name="cancellationToken">Cancels the operation if it has not started yet.</param>
    /// <returns>Whether the handler reported the broadcast as new.</returns>
    /// <exception cref="SwimException">
    /// The broadcast is empty, too large, or rejected by the handler.
    /// </exception>
    /// <exception cref="ObjectDisposedException">The node was disposed.</exception>
    public Task<bool> BroadcastAsync(
        ReadOnlyMemory<byte> data,
        CancellationToken cancellationToken = default
    ) => _loop.InvokeAsync(() => Member.Writes.Broadcast(data.Span), cancellationToken);

    /// <summary>
    /// Leaves the cluster gracefully, so that other members do not have to detect a failure.
    /// <see cref="RejoinAsync"/> joins again.
    /// </summary>
    /// <remarks>
    /// The call ends when a member that stays has confirmed the leave, the shared state and the events, or
    /// when none has confirmed anything for <see cref="SwimNodeOptions.LeaveTimeout"/>.
    /// The node keeps running, but only answers pings and announcements, with its own Down record.
    /// </remarks>
    /// <param name="cancellationToken">Cancels the operation if it has not started yet.</param>
    /// <exception cref="ObjectDisposedException">The node was disposed.</exception>
    public async Task LeaveAsync(CancellationToken cancellationToken = default)
    {
        using var span = Tracing.StartLeave();

        try
        {
            await _loop.InvokeAsync(Stop.Leave, cancellationToken).ConfigureAwait(false);
            await Stop.AwaitHandoverAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            span.Fail(exception);
            throw;
        }
    }

    /// <summary>
    /// Joins the cluster again after <see cref="LeaveAsync"/>, or after the member became
    /// <see cref="SwimEventKind.Defunct"/>.
    /// </summary>
    /// <param name="cancellationToken">Cancels the operation if it has not started yet.</param>
    /// <exception cref="SwimException"><see cref="SwimError.NotUndead"/>: the node is not Defunct.</exception>
    /// <exception cref="ObjectDisposedException">The node was disposed.</exception>
    public Task RejoinAsync(CancellationToken cancellationToken = default) =>
        _loop.InvokeAsync(Rejoin, cancellationToken);

    /// <summary>
    /// Changes the protocol parameters of the running node. <see cref="SwimConfig.CanBecome"/> says which
    /// changes are allowed.
    /// </summary>
    /// <param name="config">
    /// The new parameters. <see cref="SwimConfig.MaxPacketSize"/> must not exceed the value with which the
    /// node started.
    /// </param>
    /// <param name="cancellationToken">Cancels the operation if it has not started yet.</param>
    /// <exception cref="ArgumentException">A field is out of bounds; the message names it and its bound.</exception>
    /// <exception cref="SwimException">
    /// <see cref="SwimError.InvalidConfig"/>: the change needs a new node. Nothing changed.
    /// </exception>
    public Task SetConfigAsync(SwimConfig config, CancellationToken cancellationToken = default)
    {
        // The receive buffers were sized when the node started.
        if (config.MaxPacketSize > Member.Options.Config.MaxPacketSize)
        {
            throw new ArgumentException(
                $"MaxPacketSize must be at most {Member.Options.Config.MaxPacketSize}, its value when the node started, but is {config.MaxPacketSize}. Restart the node to raise it.",
                nameof(config)
            );
        }

        if (
            Member.Options.Signing != SwimSigning.None
            && config.MaxPacketSize < SwimNodeOptions.MinSignedPacket
        )
        {
            throw new ArgumentException(
                $"MaxPacketSize must be at least {SwimNodeOptions.MinSignedPacket} where members sign, but is {config.MaxPacketSize}.",
                nameof(config)
            );
        }

        return _loop.InvokeAsync(() => Instance.SetConfig(config), cancellationToken);
    }

    /// <inheritdoc cref="ITestHost.NoteWait"/>
    private T NoteWait<T>(T wait, string what)
        where T : Task
    {
        Context.TestHost?.NoteWait(wait, what, isBrief: false);
        return wait;
    }

    private void Rejoin()
    {
        Member.Rejoin();
        _rejoined = WaitForLifeAsync(life => life.HasArrived);
    }
}
