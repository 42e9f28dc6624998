using System.Runtime.CompilerServices;

namespace Swim.Host;

/// <content>What members say to all others (R17). All that changes or asks something waits for the start.</content>
internal sealed partial class SwimService
{
    public ISwimKeys Keys => Node.Keys;

    public MemberMetadata GetMetadata(NodeIdentity member) => Node.GetMetadata(member);

    public Task UpdateTagsAsync(
        IReadOnlyDictionary<string, string> tags,
        CancellationToken cancellationToken = default
    ) => WhenStartedAsync(node => _tags.ReplaceAsync(node, tags, cancellationToken), cancellationToken);

    /// <inheritdoc cref="LastingTags.EditAsync"/>
    public Task EditTagsAsync(TagEditor editor, CancellationToken cancellationToken) =>
        WhenStartedAsync(node => _tags.EditAsync(node, editor, cancellationToken), cancellationToken);

    public Task PublishAsync(
        string name,
        ReadOnlyMemory<byte> payload = default,
        CancellationToken cancellationToken = default
    ) => WhenStartedAsync(node => node.PublishAsync(name, payload, cancellationToken), cancellationToken);

    public IAsyncEnumerable<ClusterEvent> SubscribeAsync(
        string? name = null,
        CancellationToken cancellationToken = default
    ) => AfterStartAsync(node => node.SubscribeAsync(name, CancellationToken.None), cancellationToken);

    public IAsyncEnumerable<ClusterEvent> SubscribeWithGapsAsync(
        string? name = null,
        CancellationToken cancellationToken = default
    ) =>
        AfterStartAsync(node => node.SubscribeWithGapsAsync(name, CancellationToken.None), cancellationToken);

    public Task SetStateAsync(
        string key,
        ReadOnlyMemory<byte> value,
        CancellationToken cancellationToken = default
    ) => WhenStartedAsync(node => node.SetStateAsync(key, value, cancellationToken), cancellationToken);

    public Task SetStateAsync(
        string key,
        ReadOnlyMemory<byte> value,
        TimeSpan lifetime,
        CancellationToken cancellationToken = default
    ) =>
        WhenStartedAsync(
            node => node.SetStateAsync(key, value, lifetime, cancellationToken),
            cancellationToken
        );

    public Task RemoveStateAsync(string key, CancellationToken cancellationToken = default) =>
        WhenStartedAsync(node => node.RemoveStateAsync(key, cancellationToken), cancellationToken);

    public bool TryGetState(string key, out ReadOnlyMemory<byte> value) => Node.TryGetState(key, out value);

    public IAsyncEnumerable<SwimSharedValue> WatchSharedKeyAsync(
        string key,
        CancellationToken cancellationToken = default
    ) => AfterStartAsync(node => node.WatchSharedKeyAsync(key, CancellationToken.None), cancellationToken);

    public IAsyncEnumerable<SwimSharedValue> WatchSharedPrefixAsync(
        string prefix,
        CancellationToken cancellationToken = default
    ) =>
        AfterStartAsync(
            node => node.WatchSharedPrefixAsync(prefix, CancellationToken.None),
            cancellationToken
        );

    public IAsyncEnumerable<QueryAnswer> QueryAsync(
        string name,
        ReadOnlyMemory<byte> payload = default,
        TimeSpan? timeout = null,
        MemberFilter? filter = null,
        CancellationToken cancellationToken = default
    ) =>
        AfterStartAsync(
            node => node.QueryAsync(name, payload, timeout, filter, CancellationToken.None),
            cancellationToken
        );

    private async Task WhenStartedAsync(
        Func<SwimNode, Task> operation,
        CancellationToken cancellationToken,
        [CallerMemberName] string call = ""
    ) =>
        await operation(await NodeAsync(cancellationToken, call).ConfigureAwait(false)).ConfigureAwait(false);

    /// <summary>A sequence of the node. If the node runs, it begins with this call and not with the first read.</summary>
    private IAsyncEnumerable<T> AfterStartAsync<T>(
        Func<SwimNode, IAsyncEnumerable<T>> begin,
        CancellationToken cancellationToken,
        [CallerMemberName] string call = ""
    )
    {
        var begun = _started.Task.IsCompletedSuccessfully ? Task.FromResult(begin(Node)) : BeginAsync();
        return ReadAsync(begun, call, cancellationToken);

        async Task<IAsyncEnumerable<T>> BeginAsync() => begin(await _started.Task.ConfigureAwait(false));
    }

    private async IAsyncEnumerable<T> ReadAsync<T>(
        Task<IAsyncEnumerable<T>> begun,
        string call,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var sequence = await HostStart
            .Explain(begun.WaitAsync(cancellationToken), call)
            .ConfigureAwait(false);

        await foreach (var next in sequence.WithCancellation(cancellationToken).ConfigureAwait(false))
        {
            yield return next;
        }
    }
}
