using System.Runtime.CompilerServices;
using System.Threading.Channels;
using static Swim.Host.Bounds;

namespace Swim.Host;

/// <content>What members say to all others.</content>
public sealed partial class SwimNode
{
    /// <summary>
    /// Returns the name and tags of a member, which may be the local one. The call is cheap enough to make
    /// for each row of a list.
    /// </summary>
    /// <param name="member">The identity of the member.</param>
    /// <returns>
    /// The metadata, or <see cref="MemberMetadata.None"/> if the member is unknown, has published none yet,
    /// or uses a format that this version cannot read. <see cref="WatchAsync"/> reports changes as
    /// <see cref="SwimEventKind.MetadataChanged"/>.
    /// </returns>
    public MemberMetadata GetMetadata(NodeIdentity member) => Snapshot.GetMetadata(member);

    /// <summary>
    /// Replaces the local member's tags, and replicates them to all members. The member's name does not
    /// change.
    /// </summary>
    /// <param name="tags">
    /// The complete set of tags. A key has 1 to 80 characters, and all tags and the name together take at
    /// most 64 KiB.
    /// </param>
    /// <param name="cancellationToken">Cancels the operation if it has not started yet.</param>
    /// <exception cref="ArgumentException">The tags are out of bounds; the message says which bound.</exception>
    /// <exception cref="SwimException">
    /// <see cref="SwimError.NotConnected"/>: the local member has left the cluster by <see cref="LeaveAsync"/>.
    /// </exception>
    /// <exception cref="ObjectDisposedException">The node was disposed.</exception>
    public async Task UpdateTagsAsync(
        IReadOnlyDictionary<string, string> tags,
        CancellationToken cancellationToken = default
    )
    {
        Require(tags is not null, nameof(tags), "must be set");
        // The caller may change its own while the loop is busy.
        var copy = new Dictionary<string, string>(tags!, StringComparer.Ordinal);
        await _loop.InvokeAsync(() => Member.Metadata.SetTags(copy), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Publishes an event by gossip. Each member, including the local one, receives it once through
    /// <see cref="SubscribeAsync"/>.
    /// </summary>
    /// <remarks>
    /// Events may arrive in any order, even those of one publisher. <see cref="ISwimMessenger.PublishAsync"/>
    /// keeps each publisher's order.
    /// </remarks>
    /// <param name="name">The name of the event, of 1 to 80 characters, not beginning with <c>swim:</c>.</param>
    /// <param name="payload">
    /// The content, of at most 65,536 bytes, which must not change before the operation ends.
    /// </param>
    /// <param name="cancellationToken">Cancels the event until it is published.</param>
    /// <exception cref="ArgumentException">The name or the payload is out of bounds.</exception>
    /// <exception cref="SwimException">
    /// <see cref="SwimError.NotConnected"/>: the local member has left the cluster by <see cref="LeaveAsync"/>,
    /// or has waited for its admission for two minutes or until its stop.
    /// <see cref="SwimError.NoRoom"/>: it stores too many events.
    /// </exception>
    /// <exception cref="ObjectDisposedException">The node was disposed.</exception>
    public async Task PublishAsync(
        string name,
        ReadOnlyMemory<byte> payload = default,
        CancellationToken cancellationToken = default
    )
    {
        RequireOwnName(name, nameof(name));
        RequireContent(payload, nameof(payload));
        var publishing = _loop.RunAsync(
            _parts.Calls,
            () => Member.Writes.Publish(name, payload),
            cancellationToken
        );
        await NoteWait(publishing, "an event").ConfigureAwait(false);
    }

    /// <summary>
    /// Subscribes to the events that any member, including the local one, publishes with
    /// <see cref="PublishAsync"/> from now on.
    /// </summary>
    /// <remarks>
    /// The sequence can be enumerated once, and ends when the node is disposed. A reader that falls behind by
    /// more than <see cref="SwimNodeOptions.EventQueueCapacity"/> misses the oldest events, and
    /// <see cref="ClusterEvent.Missed"/> of the next event says how many. An outage is reported in the same
    /// way. For membership changes, use <see cref="WatchAsync"/>.
    /// </remarks>
    /// <param name="name">The name of the events; null for all.</param>
    /// <param name="cancellationToken">Ends the sequence.</param>
    /// <exception cref="ObjectDisposedException">The node was disposed.</exception>
    public IAsyncEnumerable<ClusterEvent> SubscribeAsync(
        string? name = null,
        CancellationToken cancellationToken = default
    ) => Readers.SubscribeAsync(name, withGaps: false, cancellationToken);

    /// <summary>
    /// Subscribes to published events like <see cref="SubscribeAsync"/>, and also yields a marker
    /// (<see cref="ClusterEvent.IsGap"/>) as soon as an outage ends in which events may have been missed.
    /// </summary>
    /// <remarks>
    /// The marker follows an outage of half a minute or more, of the local member or of another. Use this
    /// method if the reader cannot wait for the next event to learn that it missed some.
    /// </remarks>
    /// <inheritdoc cref="SubscribeAsync"/>
    public IAsyncEnumerable<ClusterEvent> SubscribeWithGapsAsync(
        string? name = null,
        CancellationToken cancellationToken = default
    ) => Readers.SubscribeAsync(name, withGaps: true, cancellationToken);

    /// <summary>
    /// Sets a key in the cluster's shared state, which is replicated to all members, including those that
    /// join later.
    /// </summary>
    /// <remarks>
    /// If members set the same key concurrently, all members end up with the same one of the values. A node
    /// that has just started first waits for its admission, and for the cluster's state.
    /// </remarks>
    /// <param name="key">The key, of 1 to 80 characters, not beginning with <c>swim:</c>.</param>
    /// <param name="value">
    /// The value, of at most 65,536 bytes, which must not change before the operation ends.
    /// </param>
    /// <param name="cancellationToken">
    /// Cancels a write that waits for the member's admission. If the write waits only for the cluster's state,
    /// a cancellation stores it at once, together with the waiting writes of all other callers.
    /// </param>
    /// <exception cref="ArgumentException">The key or the value is out of bounds.</exception>
    /// <exception cref="SwimException">
    /// <see cref="SwimError.NotConnected"/>: the local member has left the cluster by <see cref="LeaveAsync"/>,
    /// or has waited for its admission for two minutes or until its stop.
    /// <see cref="SwimError.NoRoom"/>: the shared state is full.
    /// </exception>
    /// <exception cref="ObjectDisposedException">The node was disposed.</exception>
    public async Task SetStateAsync(
        string key,
        ReadOnlyMemory<byte> value,
        CancellationToken cancellationToken = default
    )
    {
        RequireOwnName(key, nameof(key));
        RequireContent(value, nameof(value));
        await WriteStateAsync(() => Member.Writes.SetState(key, value), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Gets the value of a key from the local copy of the cluster's shared state.</summary>
    /// <remarks>
    /// To list all keys, read <see cref="SwimSnapshot{TIdentity}.States"/> of <see cref="Snapshot"/>.
    /// </remarks>
    /// <param name="key">The key.</param>
    /// <param name="value">The value; empty if there is none.</param>
    /// <returns>Whether the key has a value.</returns>
    public bool TryGetState(string key, out ReadOnlyMemory<byte> value) =>
        Snapshot.TryGetState(key, out value);

    /// <summary>
    /// Yields the value of a key of the cluster's shared state, if it has one, and then each change, including
    /// its removal and its expiry.
    /// </summary>
    /// <remarks>
    /// A reader that falls more than 32 changes behind skips to the latest value. The sequence ends when the
    /// node is disposed.
    /// </remarks>
    /// <param name="key">The key, of 1 to 80 characters, not beginning with <c>swim:</c>.</param>
    /// <param name="cancellationToken">Ends the sequence.</param>
    /// <exception cref="ArgumentException">The key is out of bounds.</exception>
    /// <exception cref="ObjectDisposedException">The node was disposed.</exception>
    public IAsyncEnumerable<SwimSharedValue> WatchSharedKeyAsync(
        string key,
        CancellationToken cancellationToken = default
    ) => StateWatch.ReadAsync(StateWatch.Of(this, key, isPrefix: false), Readers.States, cancellationToken);

    /// <summary>
    /// Yields the values of all keys of the cluster's shared state that begin with a prefix, and then each
    /// change, including removals and expiry.
    /// </summary>
    /// <remarks>
    /// A reader that falls more than 32 changes behind skips to the latest value of each key. The sequence
    /// ends when the node is disposed.
    /// </remarks>
    /// <param name="prefix">The prefix, of up to 80 characters, not beginning with <c>swim:</c>; empty for all keys.</param>
    /// <param name="cancellationToken">Ends the sequence.</param>
    /// <exception cref="ArgumentException">The prefix is out of bounds.</exception>
    /// <exception cref="ObjectDisposedException">The node was disposed.</exception>
    public IAsyncEnumerable<SwimSharedValue> WatchSharedPrefixAsync(
        string prefix,
        CancellationToken cancellationToken = default
    ) => StateWatch.ReadAsync(StateWatch.Of(this, prefix, isPrefix: true), Readers.States, cancellationToken);

    /// <summary>
    /// Sends a query to all members, including the local one, or to those that match a filter, and yields
    /// their answers as they arrive.
    /// </summary>
    /// <remarks>
    /// The query is sent when enumeration starts. The sequence ends when all known members that were asked
    /// have answered, or at the timeout. A member answers if it has a handler for the name in
    /// <see cref="SwimNodeOptions.QueryHandlers"/>, and every member answers <c>ping</c> with an empty
    /// payload. An answer can be lost, like any packet.
    /// </remarks>
    /// <param name="name">The name of the query, of 1 to 80 characters.</param>
    /// <param name="payload">
    /// The content of the query, of at most 64 KiB together with the name and the filter. It must not change
    /// before the first answer.
    /// </param>
    /// <param name="timeout">
    /// How long to wait for answers, more than zero and at most one day; null for 5 seconds.
    /// </param>
    /// <param name="filter">Selects the members that answer, by names and tags; null for all.</param>
    /// <param name="cancellationToken">Cancels the query.</param>
    /// <exception cref="ArgumentException">An argument is out of bounds; the message names it.</exception>
    /// <exception cref="SwimException">
    /// <see cref="SwimError.NotConnected"/>: the local member has left the cluster by <see cref="LeaveAsync"/>,
    /// or has waited for its admission for two minutes or until its stop.
    /// <see cref="SwimError.NoRoom"/>: it stores too many events.
    /// </exception>
    /// <exception cref="ObjectDisposedException">The node was disposed.</exception>
    public IAsyncEnumerable<QueryAnswer> QueryAsync(
        string name,
        ReadOnlyMemory<byte> payload = default,
        TimeSpan? timeout = null,
        MemberFilter? filter = null,
        CancellationToken cancellationToken = default
    )
    {
        RequireName(name, nameof(name));
        var limit = timeout ?? TimeSpan.FromSeconds(5);
        RequireDuration(limit, nameof(timeout));
        var query = new QueryFormat(name, limit, filter ?? MemberFilter.All, payload);

        // Swim's own queries explain why a member waits, so they must not wait with it.
        var gate = StateWatch.IsReserved(name) ? null : _parts.Calls;

        // What is too long is refused by this call, and not by the first read.
        return AskAsync(query.Encode(), gate, cancellationToken);
    }

    private Task WriteStateAsync(Action write, CancellationToken cancellationToken) =>
        NoteWait(
            StateWrites.RunAsync(_loop, _parts, _parts.Calls, write, cancellationToken),
            "a write to the shared state"
        );

    private async IAsyncEnumerable<QueryAnswer> AskAsync(
        ReadOnlyMemory<byte> query,
        CallGate? gate,
        [EnumeratorCancellation] CancellationToken stop
    )
    {
        var answers = Channel.CreateUnbounded<QueryAnswer?>();
        void Deliver(QueryAnswer? answer) => answers.Writer.TryWrite(answer);

        ulong number = 0;
        void Ask() => number = _parts.Asking.Ask(query, answer => Pool.Guard(Deliver, answer));

        await NoteWait(_loop.RunAsync(gate, Ask, stop), "a query").ConfigureAwait(false);
        using var ending = _loop.Stopping.Register(() => answers.Writer.TryWrite(null));
        var ended = new TaskCompletionSource();
        _ = NoteWait(ended.Task, "a query");

        try
        {
            while (await answers.Reader.ReadAsync(stop).ConfigureAwait(false) is { } answer)
            {
                yield return answer;
            }
        }
        finally
        {
            ended.SetResult();
            _loop.Post(() => _parts.Asking.End(number));
        }
    }
}
