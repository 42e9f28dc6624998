using Microsoft.Extensions.Logging;

namespace Swim.Web.SignalR;

/// <summary>The log messages of the SignalR backplane. Their ids are stable.</summary>
internal static partial class SignalRLog
{
    [LoggerMessage(
        201,
        LogLevel.Warning,
        "A SignalR message was not sent to the clients of {Instance}. {Reason}"
    )]
    public static partial void NotSent(ILogger logger, NodeIdentity instance, string reason);

    [LoggerMessage(
        202,
        LogLevel.Warning,
        "Clients of this instance may have missed SignalR messages from {Instance}, because {Reason}"
    )]
    public static partial void Missed(ILogger logger, NodeIdentity instance, string reason);

    [LoggerMessage(
        203,
        LogLevel.Warning,
        "SignalR messages reached only the clients of this instance, because it has not joined the cluster"
    )]
    public static partial void NotJoined(ILogger logger);

    [LoggerMessage(
        204,
        LogLevel.Warning,
        "Connection {ConnectionId} was closed, because more than MaxClientBacklogBytes ({Limit}) waited for it"
    )]
    public static partial void ClientTooSlow(ILogger logger, string connectionId, int limit);

    [LoggerMessage(
        220,
        LogLevel.Warning,
        "Connection {ConnectionId} was closed, because more than MaxTotalBacklogBytes ({Limit}) waited for all clients together, and it had stalled or was furthest behind"
    )]
    public static partial void BacklogsFull(ILogger logger, string connectionId, long limit);

    [LoggerMessage(
        205,
        LogLevel.Warning,
        "A client of {Hub} missed a message whose sender lacks the hub protocol {Protocol}, or could not serialize the message in it. Add the same protocols to all instances, or read the debug entry 211 of the sender"
    )]
    public static partial void ProtocolMissing(ILogger logger, string hub, string protocol);

    [LoggerMessage(
        211,
        LogLevel.Debug,
        "A message of {Hub} cannot be serialized in the hub protocol {Protocol}"
    )]
    public static partial void NotSerialized(
        ILogger logger,
        Exception exception,
        string hub,
        string protocol
    );

    [LoggerMessage(
        206,
        LogLevel.Warning,
        "A SignalR frame from {Instance} was ignored, because it is malformed or from a later release. It has version {Version}, and this instance reads {OwnVersion}"
    )]
    public static partial void Unreadable(ILogger logger, NodeIdentity instance, int version, int ownVersion);

    [LoggerMessage(
        207,
        LogLevel.Warning,
        "Connection {ConnectionId} was closed, because writing to it failed"
    )]
    public static partial void WriteFailed(ILogger logger, Exception exception, string connectionId);

    [LoggerMessage(208, LogLevel.Error, "Handling a SignalR frame from {Instance} failed")]
    public static partial void HandlingFailed(ILogger logger, Exception exception, NodeIdentity instance);

    [LoggerMessage(
        209,
        LogLevel.Error,
        "SignalR messages reach only the clients of this instance, because the backplane cannot run"
    )]
    public static partial void Failed(ILogger logger, Exception exception);

    [LoggerMessage(
        210,
        LogLevel.Warning,
        "A client has connected before all other instances know this one, so it may miss their next SignalR messages. The seeds or another instance do not answer, or a machine is short of processor time"
    )]
    public static partial void ConnectedEarly(ILogger logger);

    [LoggerMessage(
        212,
        LogLevel.Warning,
        "The hub {Hub} does not use Swim's backplane, because its HubLifetimeManager is a {Manager}. To wrap that service, call AddSignalR().AddSwim() first. If the hub is meant to do without Swim, call ExcludeFromSwim"
    )]
    public static partial void OtherManager(ILogger logger, string hub, string manager);
}
