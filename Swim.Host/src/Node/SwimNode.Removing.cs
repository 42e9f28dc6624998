using static Swim.Host.Bounds;

namespace Swim.Host;

/// <content>Keys that are removed or expire.</content>
public sealed partial class SwimNode
{
    /// <summary>
    /// Sets a key in the cluster's shared state to a value that expires after the given lifetime, unless it
    /// is set again.
    /// </summary>
    /// <remarks>
    /// A wrong system clock cannot make the value expire early. It expires late if all members that first
    /// received it have stopped. Its owner in <see cref="SwimSnapshot{TIdentity}.States"/> is a placeholder
    /// and not a real member.
    /// </remarks>
    /// <param name="key">The key, of 1 to 80 characters, not beginning with <c>swim:</c>.</param>
    /// <param name="value">The value, of at most 65,536 bytes, which must not change before the operation ends.</param>
    /// <param name="lifetime">The time until the value expires: more than zero and at most 30 days.</param>
    /// <param name="cancellationToken">
    /// Cancels a write that waits for the member's admission. If the write waits only for the cluster's state,
    /// a cancellation stores it at once, together with the waiting writes of all other callers.
    /// </param>
    /// <exception cref="ArgumentException">An argument is out of bounds; the message names it.</exception>
    /// <exception cref="SwimException">
    /// <see cref="SwimError.NotConnected"/>: the local member has left the cluster,
    /// or has waited for its admission for two minutes or until its stop.
    /// <see cref="SwimError.NoRoom"/>: the shared state is full.
    /// </exception>
    /// <exception cref="ObjectDisposedException">The node was disposed.</exception>
    public async Task SetStateAsync(
        string key,
        ReadOnlyMemory<byte> value,
        TimeSpan lifetime,
        CancellationToken cancellationToken = default
    )
    {
        RequireOwnName(key, nameof(key));
        RequireContent(value, nameof(value));
        Require(
            lifetime > TimeSpan.Zero && lifetime <= StateLifetimes.Longest,
            nameof(lifetime),
            "must be more than zero and at most 30 days",
            lifetime
        );
        await WriteStateAsync(() => _parts.Lifetimes.Set(key, value, lifetime), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>
    /// Removes a key from the cluster's shared state on all members. The key need not exist, and removal
    /// works even if the state is full.
    /// </summary>
    /// <remarks>
    /// The key's space is reclaimed once an hour has passed and 4,096 further keys have been removed, or within
    /// minutes while more than half of the capacity for keys is in use. Only after that can a member that was
    /// cut off restore the key.
    /// </remarks>
    /// <param name="key">The key, of 1 to 80 characters, not beginning with <c>swim:</c>.</param>
    /// <param name="cancellationToken">
    /// Cancels a write that waits for the member's admission. If the write waits only for the cluster's state,
    /// a cancellation stores it at once, together with the waiting writes of all other callers.
    /// </param>
    /// <exception cref="ArgumentException">The key is out of bounds.</exception>
    /// <exception cref="SwimException">
    /// <see cref="SwimError.NotConnected"/>: the local member has left the cluster,
    /// or has waited for its admission for two minutes or until its stop.
    /// </exception>
    /// <exception cref="ObjectDisposedException">The node was disposed.</exception>
    public async Task RemoveStateAsync(string key, CancellationToken cancellationToken = default)
    {
        RequireOwnName(key, nameof(key));
        await WriteStateAsync(() => _parts.Lifetimes.Remove(key), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>How long each key with a lifetime has left.</summary>
    internal Task<Dictionary<string, TimeSpan>> ReadLifetimesAsync(CancellationToken cancellationToken) =>
        _loop.InvokeAsync(_parts.Lifetimes.Remaining, cancellationToken);
}
