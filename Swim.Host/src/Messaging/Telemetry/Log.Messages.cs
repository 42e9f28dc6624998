using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <content>The log entries about direct messages, calls and topics. No entry contains a payload.</content>
internal static partial class Log
{
    [LoggerMessage(
        89,
        LogLevel.Warning,
        "This member refuses the connection of {Member}, because it has reached MaxConnections ({Limit}). Raise that with ConfigureMessaging"
    )]
    public static partial void TooManyChannels(ILogger logger, NodeIdentity member, int limit);

    [LoggerMessage(90, LogLevel.Warning, "Messages for {Member} wait, because {Reason}")]
    public static partial void ChannelFailed(ILogger logger, string member, string reason);

    [LoggerMessage(
        91,
        LogLevel.Warning,
        "Messages to {Member} may not have arrived ({Count} in all), because {Reason}"
    )]
    public static partial void MessagesUnconfirmed(ILogger logger, int count, string member, string reason);

    [LoggerMessage(
        92,
        LogLevel.Warning,
        "{Member} had no room for '{Topic}' within {Wait}, so it misses messages until it has caught up"
    )]
    public static partial void SubscriberSkipped(ILogger logger, string member, string topic, TimeSpan wait);

    [LoggerMessage(
        93,
        LogLevel.Warning,
        "A message '{Name}' from {Member} was dropped, because its subscription had ended"
    )]
    public static partial void MessageUnclaimed(ILogger logger, string name, string member);

    [LoggerMessage(94, LogLevel.Error, "The handler of '{Name}' failed for a message from {Member}")]
    public static partial void MessageHandlerFailed(
        ILogger logger,
        Exception exception,
        string name,
        NodeIdentity member
    );

    [LoggerMessage(
        95,
        LogLevel.Warning,
        "The handler of '{Name}' has missed messages from {Member}: {Count}"
    )]
    public static partial void MessagesMissed(ILogger logger, string name, NodeIdentity member, string count);

    [LoggerMessage(
        96,
        LogLevel.Error,
        "Other members cannot learn what this one subscribes to, because its metadata is full: {Reason}"
    )]
    public static partial void OfferRefused(ILogger logger, string reason);

    [LoggerMessage(
        97,
        LogLevel.Warning,
        "The member stopped before the handler of '{Name}' had read all its messages ({Count} were left), because the time for the shutdown was over, or the handler was already missing messages. Check whether the handler hangs or is too slow, or raise the host's ShutdownTimeout"
    )]
    public static partial void MessagesUnhandled(ILogger logger, string name, int count);

    [LoggerMessage(98, LogLevel.Critical, "This member can no longer send or receive messages. Restart it")]
    public static partial void MessengerFailed(ILogger logger, Exception exception);

    [LoggerMessage(
        99,
        LogLevel.Warning,
        "Messages for {Member} travel as datagrams, which carry far fewer, because no TCP connection to it can be opened. Do firewalls let TCP through to its port?"
    )]
    public static partial void ChannelUsesDatagrams(ILogger logger, string member);

    [LoggerMessage(
        100,
        LogLevel.Warning,
        "A call of {Name} has waited a second, because the calls that its handler is running have reached {Limit}, which is {Value}. If the handler answers several calls together, or may take more memory, raise that option in ConfigureMessaging"
    )]
    public static partial void CallWaitsForHandler(ILogger logger, string name, string limit, int value);

    [LoggerMessage(
        108,
        LogLevel.Warning,
        "The queue of '{Name}' is full, so this member misses messages of {Member} until it has emptied the queue. Check whether the handler hangs or is too slow"
    )]
    public static partial void SubscriptionBehind(ILogger logger, string name, string member);
}
