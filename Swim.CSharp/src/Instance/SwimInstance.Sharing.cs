using System.Runtime.CompilerServices;
using System.Text;
using Swim.Core;

namespace Swim;

/// <content>What this member says to all others.</content>
public sealed partial class SwimInstance<TIdentity>
{
    /// <summary>Replaces the local member's metadata, and replicates it to all members.</summary>
    /// <remarks>A member that misses the gossip receives the metadata with a later sync.</remarks>
    /// <param name="content">The content, of at most 65,536 bytes. Without streams it must fit into one packet, which by default leaves about 1,000 bytes.</param>
    /// <param name="runtime">The runtime that sends packets, schedules timers and receives events.</param>
    /// <exception cref="ArgumentException">The content is too long.</exception>
    /// <exception cref="SwimException">
    /// <see cref="SwimError.NotConnected"/>: the local member has left the cluster.
    /// </exception>
    public void SetMetadata(ReadOnlyMemory<byte> content, ISwimRuntime<TIdentity> runtime) =>
        Share(SharedItemKind.Metadata, "", Copied(content), runtime);

    /// <summary>
    /// Sets a key in the cluster's shared state, which is replicated to all members, including those that
    /// join later.
    /// </summary>
    /// <remarks>
    /// If members set the same key concurrently, all members end up with the same one of the values.
    /// </remarks>
    /// <param name="key">The key, of 1 to 80 characters.</param>
    /// <param name="value">The value, of at most 65,536 bytes. Without streams it must fit into one packet, which by default leaves about 1,000 bytes.</param>
    /// <param name="runtime">The runtime that sends packets, schedules timers and receives events.</param>
    /// <exception cref="ArgumentException">The key or the value is out of bounds.</exception>
    /// <exception cref="SwimException">
    /// <see cref="SwimError.NotConnected"/>: the local member has left the cluster.
    /// <see cref="SwimError.NoRoom"/>: the shared state is full.
    /// </exception>
    public void SetState(string key, ReadOnlyMemory<byte> value, ISwimRuntime<TIdentity> runtime) =>
        Share(SharedItemKind.State, Checked(key), Copied(value), runtime);

    /// <summary>
    /// Publishes an event by gossip. Each member, including the local one, receives it once.
    /// </summary>
    /// <param name="name">The name of the event, of 1 to 80 characters.</param>
    /// <param name="payload">The content, of at most 65,536 bytes. Without streams it must fit into one packet, which by default leaves about 1,000 bytes.</param>
    /// <param name="runtime">The runtime that sends packets, schedules timers and receives events.</param>
    /// <exception cref="ArgumentException">The name or the payload is out of bounds.</exception>
    /// <exception cref="SwimException">
    /// <see cref="SwimError.NotConnected"/>: the local member has left the cluster.
    /// <see cref="SwimError.NoRoom"/>: it stores too many events.
    /// </exception>
    public void PublishEvent(string name, ReadOnlyMemory<byte> payload, ISwimRuntime<TIdentity> runtime)
    {
        // Only a host knows the time that an age needs. A member that has left refuses a Share.
        if (_protocol.Host is null || _driver.State.HasLeft)
        {
            Share(SharedItemKind.Event, Checked(name), Copied(payload), runtime);
        }
        else
        {
            PublishWithAge(name, payload, runtime);
        }
    }

    /// <summary>Sends an answer to an event. Only the member that published the event receives it.</summary>
    /// <param name="asked">The event, as <see cref="ISwimRuntime{TIdentity}.Deliver"/> was given it.</param>
    /// <param name="answer">The answer, of at most 65,536 bytes. Without streams it must fit into one packet, which by default leaves about 1,000 bytes.</param>
    /// <param name="runtime">The runtime that sends packets, schedules timers and receives events.</param>
    /// <exception cref="ArgumentException">The item is not an event, or the answer is too long.</exception>
    /// <exception cref="SwimException">
    /// <see cref="SwimError.NotConnected"/>: the local member has left the cluster.
    /// <see cref="SwimError.NoRoom"/>: it stores too many events.
    /// </exception>
    public void AnswerEvent(
        SharedItem<TIdentity> asked,
        ReadOnlyMemory<byte> answer,
        ISwimRuntime<TIdentity> runtime
    )
    {
        ArgumentNullException.ThrowIfNull(asked);

        if (asked.Kind != SharedItemKind.Event)
        {
            throw new ArgumentException($"Only an event can be answered, and not {asked}.", nameof(asked));
        }

        ThrowIfDefault(asked.Owner, nameof(asked));
        Checked(asked.Key, nameof(asked));

        Ask(Event<TIdentity>.NewAnswerEvent(asked, Copied(answer)), runtime);
    }

    /// <summary>R17.4: takes a state and passes it on, if it is newer than the known one and has room.</summary>
    internal void Restate(SharedItem<TIdentity> state, ISwimRuntime<TIdentity> runtime) =>
        Change(StateChange.Restate, state, runtime);

    /// <summary>R17.4: a removal is not shared any more, but still keeps older values out.</summary>
    internal void SpendState(SharedItem<TIdentity> removal, ISwimRuntime<TIdentity> runtime) =>
        Change(StateChange.Spend, removal, runtime);

    /// <summary>R17.4: a spent removal gives up its room.</summary>
    internal void DropState(SharedItem<TIdentity> removal, ISwimRuntime<TIdentity> runtime) =>
        Change(StateChange.Drop, removal, runtime);

    private void Change(StateChange change, SharedItem<TIdentity> state, ISwimRuntime<TIdentity> runtime) =>
        Share(Event<TIdentity>.NewChangeState(change, state), runtime);

    private void Share(SharedItemKind kind, string key, byte[] content, ISwimRuntime<TIdentity> runtime) =>
        Share(Event<TIdentity>.NewShare(kind, key, content), runtime);

    private void Share(in Event<TIdentity> request, ISwimRuntime<TIdentity> runtime)
    {
        if (!_protocol.HasSharedItems)
        {
            throw new NotSupportedException(
                "The wire protocol of this member has no metadata, states and events. Use custom broadcasts."
            );
        }

        Ask(request, runtime);
    }

    private static string Checked(string key, [CallerArgumentExpression(nameof(key))] string? name = null)
    {
        ArgumentNullException.ThrowIfNull(key, name);

        if (key.Length is < 1 or > SharedItem.MaxKeyLength)
        {
            throw new ArgumentException(
                $"A key or name must have from 1 to {SharedItem.MaxKeyLength} characters, and not {key.Length}.",
                name
            );
        }

        // Half of a surrogate pair would arrive as another character.
        return Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(key)) == key
            ? key
            : throw new ArgumentException("A key or name must be valid Unicode text.", name);
    }

    // The caller may use its memory again.
    private static byte[] Copied(
        ReadOnlyMemory<byte> content,
        [CallerArgumentExpression(nameof(content))] string? name = null
    ) =>
        content.Length <= SharedItem.MaxLength
            ? content.ToArray()
            : throw new ArgumentException(
                $"The content must have at most {SharedItem.MaxLength} bytes, and not {content.Length}.",
                name
            );
}
