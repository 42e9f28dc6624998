using System.Runtime.CompilerServices;
using System.Threading.Channels;
using static Swim.Host.Bounds;

namespace Swim.Host;

/// <content>What members say to all others (R17).</content>
public sealed partial class SwimNode
{
    /// <summary>The name and the tags of a member, or of this node itself (R17.1). Cheap enough for each row of a list.</summary>
    /// <param name="member">The identity of the member.</param>
    /// <returns>
    /// What the member says; <see cref="MemberMetadata.None"/> if it is not known, has said nothing yet, or says what this
    /// version cannot read. <see cref="WatchAsync"/> tells of changes, with
    /// <see cref="SwimEventKind.MetadataChanged"/>.
    /// </returns>
    public MemberMetadata GetMetadata(NodeIdentity member) => Snapshot.GetMetadata(member);

    /// <summary>Replaces the tags of this node at all members (R17.1). Its name stays.</summary>
    /// <param name="tags">
    /// All tags. A key has 1 to 80 characters; all together take at most 64 KiB, with the name.
    /// </param>
    /// <param name="cancellationToken">Cancels the operation if the loop has not begun it.</param>
    /// <exception cref="ArgumentException">The tags are out of bounds; the message says which bound.</exception>
    /// <exception cref="SwimException"><see cref="SwimError.NotConnected"/>: this node has left.</exception>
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

    /// <summary>Tells all members, this one included, that something happened: each once (R17.2).</summary>
    /// <param name="name">The name of the event, of 1 to 80 characters, not beginning with <c>swim:</c>.</param>
    /// <param name="payload">
    /// What belongs to it, of at most 65,536 bytes, which must not change before the operation ends.
    /// </param>
    /// <param name="cancellationToken">Cancels the operation if the loop has not begun it.</param>
    /// <exception cref="ArgumentException">The name or the payload is out of bounds.</exception>
    /// <exception cref="SwimException">
    /// <see cref="SwimError.NotConnected"/>: this node has left. <see cref="SwimError.NoRoom"/>: it knows too many events (R17.2).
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
        await _loop
            .InvokeAsync(() => Instance.PublishEvent(name, payload, Member.Runtime), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>
    /// All events that members publish from now on, those of this node included (R17.2). The sequence ends when the node
    /// is disposed.
    /// </summary>
    /// <remarks>
    /// A reader that falls behind by more than <see cref="SwimNodeOptions.EventQueueCapacity"/> misses the oldest, and
    /// learns how many from <see cref="ClusterEvent.Missed"/> of the next event. So it learns of an outage. A sequence is read once.
    /// </remarks>
    /// <param name="name">The name of the events; null for all.</param>
    /// <param name="cancellationToken">Ends the sequence.</param>
    /// <exception cref="ObjectDisposedException">The node was disposed.</exception>
    public IAsyncEnumerable<ClusterEvent> SubscribeAsync(
        string? name = null,
        CancellationToken cancellationToken = default
    ) => Readers.SubscribeAsync(name, withGaps: false, cancellationToken);

    /// <summary>
    /// The same as <see cref="SubscribeAsync"/>, for a reader that cannot wait for the next event to learn that it missed some. At
    /// the end of an outage of half a minute or more, of this member or another, it gets a mark: <see cref="ClusterEvent.IsGap"/>.
    /// </summary>
    /// <inheritdoc cref="SubscribeAsync"/>
    public IAsyncEnumerable<ClusterEvent> SubscribeWithGapsAsync(
        string? name = null,
        CancellationToken cancellationToken = default
    ) => Readers.SubscribeAsync(name, withGaps: true, cancellationToken);

    /// <summary>
    /// Sets the value of a key at all members, those that join later too (R17.2). When several members set one key at the
    /// same time, all keep the same value. A node that just started first waits for the states of its cluster, for a few probe periods at most.
    /// </summary>
    /// <param name="key">The key, of 1 to 80 characters, not beginning with <c>swim:</c>.</param>
    /// <param name="value">
    /// The value, of at most 65,536 bytes, which must not change before the operation ends.
    /// </param>
    /// <param name="cancellationToken">Cancels the operation if the loop has not begun it.</param>
    /// <exception cref="ArgumentException">The key or the value is out of bounds.</exception>
    /// <exception cref="SwimException">
    /// <see cref="SwimError.NotConnected"/>: this node has left. <see cref="SwimError.NoRoom"/>: it knows too many states (R17.2).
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
        await WriteStateAsync(() => Instance.SetState(key, value, Member.Runtime), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>
    /// Finds the value of a key, as far as this node knows (R17.2). <see cref="SwimSnapshot{TIdentity}.States"/> of
    /// <see cref="Snapshot"/> has all keys.
    /// </summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value; empty if there is none.</param>
    /// <returns>Whether a member has set it.</returns>
    public bool TryGetState(string key, out ReadOnlyMemory<byte> value) =>
        Snapshot.TryGetState(key, out value);

    /// <summary>
    /// Asks all members, this one included, or those that the filter chooses (R17.3). The question is sent when the
    /// sequence is read. It ends when all members that this node knows have answered, and at the latest after the timeout.
    /// </summary>
    /// <remarks>
    /// A member answers if <see cref="SwimNodeOptions.QueryHandlers"/> has the name. Every member answers <c>ping</c>, with
    /// an empty payload. An answer can be lost, like any packet.
    /// </remarks>
    /// <param name="name">The name of the query, of 1 to 80 characters.</param>
    /// <param name="payload">
    /// What belongs to it, of at most 64 KiB with the name and the filter. It must not change before the first answer.
    /// </param>
    /// <param name="timeout">
    /// How long to wait for answers, more than zero and at most one day; null for 5 seconds.
    /// </param>
    /// <param name="filter">Who is asked, by names and tags; null for all.</param>
    /// <param name="cancellationToken">Ends the query.</param>
    /// <exception cref="ArgumentException">An argument is out of bounds; the message names it.</exception>
    /// <exception cref="SwimException">
    /// <see cref="SwimError.NotConnected"/>: this node has left. <see cref="SwimError.NoRoom"/>: it knows too many events (R17.2).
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

        // What is too long is refused by this call, and not by the first read.
        return AskAsync(query.Encode(), cancellationToken);
    }

    private Task WriteStateAsync(Action write, CancellationToken cancellationToken) =>
        StateWrites.RunAsync(_loop, _parts, write, cancellationToken);

    private async IAsyncEnumerable<QueryAnswer> AskAsync(
        ReadOnlyMemory<byte> query,
        [EnumeratorCancellation] CancellationToken stop
    )
    {
        var answers = Channel.CreateUnbounded<QueryAnswer?>();
        var number = await _loop
            .InvokeAsync(() => _parts.Asking.Ask(query, answer => answers.Writer.TryWrite(answer)), stop)
            .ConfigureAwait(false);
        using var ending = _loop.Stopping.Register(() => answers.Writer.TryWrite(null));

        try
        {
            while (await answers.Reader.ReadAsync(stop).ConfigureAwait(false) is { } answer)
            {
                yield return answer;
            }
        }
        finally
        {
            _loop.Post(() => _parts.Asking.End(number));
        }
    }
}
