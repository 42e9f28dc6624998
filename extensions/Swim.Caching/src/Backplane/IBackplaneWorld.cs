using Swim.Host;

namespace Swim.Caching;

/// <summary>How a call to another instance has ended.</summary>
/// <param name="Reply">The reply, or null if there is none.</param>
/// <param name="HasStopped">Whether the instance is known to have stopped, so that it serves nothing any more.</param>
internal readonly record struct CallResult(ReadOnlyMemory<byte>? Reply, bool HasStopped = false)
{
    public static CallResult Of(Exception failure) =>
        new(
            Reply: null,
            failure
                is SwimMessageException { HasReceiverEnded: true }
                    or SwimMessageException { Error: MessageError.NoReceiver }
        );
}

/// <summary>All that a <see cref="Backplane"/> needs of its member. Every message goes under the topic of the cache. Nothing here throws.</summary>
internal interface IBackplaneWorld
{
    /// <summary>What the member knows; null before it has started.</summary>
    SwimSnapshot<NodeIdentity>? Snapshot { get; }

    /// <summary>Whether the member can exchange direct messages. Otherwise all removals travel as events.</summary>
    bool HasChannels { get; }

    /// <summary>Whether the member hears no other, although others may be running.</summary>
    bool MayBeCutOff { get; }

    /// <summary>That of the subscription. Without channels it is zero once the member has joined and has the tags of the others.</summary>
    TimeSpan UnconfirmedTime { get; }

    /// <summary>How long ago the last probe began that another member has answered.</summary>
    TimeSpan SinceAnsweredProbe { get; }

    /// <summary>The other instances that messages can be sent to.</summary>
    IReadOnlyList<NodeIdentity> Others { get; }

    /// <summary>Has the other instances confirm their removals now, and not within the next second.</summary>
    void RequestConfirmation();

    /// <summary>Completes when the message is accepted, or else with the reason why it was not.</summary>
    ValueTask<string?> PublishAsync(byte[] message);

    /// <summary>Sends a message to one instance. If it is not accepted, the callback is called.</summary>
    void Send(NodeIdentity to, byte[] message, Action failed);

    void Call(NodeIdentity to, byte[] message, TimeSpan timeout, Action<CallResult> ended);
}
