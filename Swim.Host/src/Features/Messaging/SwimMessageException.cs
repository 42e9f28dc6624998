namespace Swim.Host;

/// <summary>Why a message was not accepted, or a call has no reply.</summary>
public enum MessageError
{
    /// <summary>No member with that identity or name is known. Nothing was sent.</summary>
    UnknownMember,

    /// <summary>The member has no handler or subscription for that name, for example because it runs an older release.</summary>
    NoReceiver,

    /// <summary>The member is down, has stopped or refuses connections. A call that was under way may have been handled.</summary>
    MemberGone,

    /// <summary>The timeout passed. A message was not sent, but a call may have been handled.</summary>
    Timeout,

    /// <summary>A limit of <see cref="MessagingOptions"/> is reached, here or at the receiver. The message says which.</summary>
    Overloaded,

    /// <summary>The handler of the call threw an exception, or called <see cref="SwimMessage.Fail"/>.</summary>
    HandlerFailed,

    /// <summary>This member has no TCP port, because <c>Streams</c> is off or it speaks a protocol of foca.</summary>
    NotSupported,
}

/// <summary>A message was not accepted, or a call has no reply.</summary>
/// <param name="error">Why.</param>
/// <param name="message">What happened, and what to do about it.</param>
public sealed class SwimMessageException(MessageError error, string message) : Exception(message)
{
    /// <summary>Why it failed.</summary>
    public MessageError Error => error;

    /// <summary>Whether a handler may have run for the call. If not, it is safe to try again.</summary>
    public bool MayHaveBeenHandled { get; init; }

    /// <summary>
    /// For <see cref="MessageError.MemberGone"/>, whether the receiver's process is known to have ended. If not, it may still run behind a
    /// partition.
    /// </summary>
    public bool HasReceiverEnded { get; init; }
}
