namespace Swim.Host;

/// <summary>The reason why a message could not be sent, or why a call got no reply.</summary>
public enum MessageError
{
    /// <summary>No member with that identity or name is known. Nothing was sent.</summary>
    UnknownMember,

    /// <summary>
    /// The target member has no handler or subscription for the message's name, for example because it runs
    /// an older version of the application.
    /// </summary>
    NoReceiver,

    /// <summary>
    /// The target member is Down, has stopped or refuses connections. A call that was in progress may have
    /// been handled.
    /// </summary>
    MemberGone,

    /// <summary>
    /// The operation timed out. A message that timed out was not sent, but a call may have been handled,
    /// and a publish may have reached other subscribers.
    /// </summary>
    Timeout,

    /// <summary>
    /// A limit of <see cref="MessagingOptions"/> was reached at the sender or at the receiver. The
    /// exception's message names the limit.
    /// </summary>
    Overloaded,

    /// <summary>The handler of the call threw an exception, or called <see cref="SwimMessage.Fail"/>.</summary>
    HandlerFailed,

    /// <summary>The local member uses foca's wire protocol, which carries no messages.</summary>
    NotSupported,
}

/// <summary>
/// The exception that is thrown when a message cannot be sent, or when a call gets no reply.
/// </summary>
/// <param name="error">The reason for the failure.</param>
/// <param name="message">What happened, and what to do about it.</param>
public sealed class SwimMessageException(MessageError error, string message) : Exception(message)
{
    /// <summary>The reason why the message or call failed.</summary>
    public MessageError Error => error;

    /// <summary>Whether a handler may have run for the failed call or publish. If false, it is safe to retry.</summary>
    public bool MayHaveBeenHandled { get; init; }

    /// <summary>
    /// For <see cref="MessageError.MemberGone"/>, whether the receiver's process is known to have ended. If not, it may still run behind a
    /// partition.
    /// </summary>
    public bool HasReceiverEnded { get; init; }
}
