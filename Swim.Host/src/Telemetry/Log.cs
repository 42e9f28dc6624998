using System.Net;
using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>All log messages of a node. Their ids are stable.</summary>
internal static partial class Log
{
    [LoggerMessage(
        1,
        LogLevel.Information,
        "Member {Identity} of cluster '{Cluster}' listens on {EndPoint}; its packets are {Form}"
    )]
    public static partial void Started(
        ILogger logger,
        NodeIdentity identity,
        string cluster,
        IPEndPoint endPoint,
        string form
    );

    [LoggerMessage(2, LogLevel.Information, "Member {Identity} stopped")]
    public static partial void Stopped(ILogger logger, NodeIdentity identity);

    [LoggerMessage(
        3,
        LogLevel.Error,
        "The loop of member {Identity} failed, so it takes no more part in the cluster. Restart it"
    )]
    public static partial void LoopFailed(ILogger logger, Exception exception, NodeIdentity identity);

    [LoggerMessage(4, LogLevel.Information, "Member {Identity} drains for {Time} before it leaves")]
    public static partial void Draining(ILogger logger, NodeIdentity identity, TimeSpan time);

    [LoggerMessage(
        106,
        LogLevel.Warning,
        "A condition of the drain was not met in time, so the member leaves and unfinished work is cut off. Raise HostOptions.ShutdownTimeout and the grace period of the process, or shorten DrainTime"
    )]
    public static partial void DrainConditionLate(ILogger logger);

    [LoggerMessage(
        107,
        LogLevel.Error,
        "A condition of the drain has thrown an exception, so the member no longer waits for that condition"
    )]
    public static partial void DrainConditionFailed(ILogger logger, Exception exception);

    [LoggerMessage(5, LogLevel.Information, "{Text}")]
    public static partial void BeginsCluster(ILogger logger, string text);

    [LoggerMessage(10, LogLevel.Information, "Member up: {Identity}")]
    public static partial void MemberUp(ILogger logger, NodeIdentity identity);

    [LoggerMessage(11, LogLevel.Information, "Member down: {Identity}")]
    public static partial void MemberDown(ILogger logger, NodeIdentity identity);

    [LoggerMessage(34, LogLevel.Information, "Member left: {Identity}")]
    public static partial void MemberLeft(ILogger logger, NodeIdentity identity);

    [LoggerMessage(
        35,
        LogLevel.Error,
        "{Rival} claims the address of {Identity}, which has had to renew itself too often. Do two processes use one address?"
    )]
    public static partial void AddressConflict(ILogger logger, NodeIdentity identity, NodeIdentity rival);

    [LoggerMessage(
        36,
        LogLevel.Warning,
        "{Identity} runs late ({Sign}): {Reason}. Other members may suspect it. If this repeats, {Advice}"
    )]
    public static partial void RunsLate(
        ILogger logger,
        NodeIdentity identity,
        HostSign sign,
        string reason,
        string advice
    );

    [LoggerMessage(
        37,
        LogLevel.Information,
        "{Identity} keeps up again, after {Seconds} s in which it ran late {Count} time(s)"
    )]
    public static partial void KeepsUp(ILogger logger, NodeIdentity identity, long seconds, int count);

    [LoggerMessage(
        38,
        LogLevel.Warning,
        "Link impaired: {Identity} answers through other members only. A firewall blocks UDP between the two, or the network loses many packets"
    )]
    public static partial void LinkImpaired(ILogger logger, NodeIdentity identity);

    [LoggerMessage(39, LogLevel.Information, "Link restored: {Identity} answers directly")]
    public static partial void LinkRestored(ILogger logger, NodeIdentity identity);

    [LoggerMessage(12, LogLevel.Information, "Member renamed: {Identity} replaces {Previous}")]
    public static partial void Renamed(ILogger logger, NodeIdentity previous, NodeIdentity identity);

    [LoggerMessage(13, LogLevel.Information, "{Identity} is known to the cluster")]
    public static partial void Active(ILogger logger, NodeIdentity identity);

    [LoggerMessage(
        14,
        LogLevel.Warning,
        "{Identity} knows no active member. Unless it is the last one running, check its network and its seeds"
    )]
    public static partial void Idle(ILogger logger, NodeIdentity identity);

    [LoggerMessage(
        15,
        LogLevel.Warning,
        "{Identity} was declared down, and cannot renew its identity. Restart it"
    )]
    public static partial void Defunct(ILogger logger, NodeIdentity identity);

    [LoggerMessage(
        16,
        LogLevel.Warning,
        "This member was declared down, and rejoined as {Identity}. 'swim why' shows the cause"
    )]
    public static partial void Rejoined(ILogger logger, NodeIdentity identity);

    [LoggerMessage(17, LogLevel.Information, "{Identity} has left the cluster")]
    public static partial void Left(ILogger logger, NodeIdentity identity);

    [LoggerMessage(20, LogLevel.Debug, "Asking the seed at {EndPoint}")]
    public static partial void AskingSeed(ILogger logger, IPEndPoint endPoint);

    [LoggerMessage(21, LogLevel.Warning, "Seed {Seed} cannot be resolved: {Reason}")]
    public static partial void SeedUnresolved(ILogger logger, SeedAddress seed, string reason);

    [LoggerMessage(111, LogLevel.Information, "Seed {Seed} cannot be resolved yet: {Reason}")]
    public static partial void SeedMissingYet(ILogger logger, SeedAddress seed, string reason);

    [LoggerMessage(22, LogLevel.Debug, "No seed is a member yet; they are asked again after {Delay}")]
    public static partial void JoinRetry(ILogger logger, TimeSpan delay);

    [LoggerMessage(23, LogLevel.Error, "Asking the seeds failed; they are asked again later")]
    public static partial void JoinFailed(ILogger logger, Exception exception);

    [LoggerMessage(
        24,
        LogLevel.Warning,
        "The seeds cannot be read from {Provider}; its earlier ones are kept"
    )]
    public static partial void SeedsUnavailable(ILogger logger, Exception exception, string provider);

    [LoggerMessage(110, LogLevel.Information, "{Text}")]
    public static partial void AwaitsRenewals(ILogger logger, string text);

    [LoggerMessage(
        25,
        LogLevel.Warning,
        "The remembered members in {Path} cannot be read and are ignored; the file will be replaced. {Reason}"
    )]
    public static partial void MembersUnreadable(ILogger logger, string path, string reason);

    [LoggerMessage(
        26,
        LogLevel.Warning,
        "Members cannot be remembered in {Path}; the node will try again. {Reason}"
    )]
    public static partial void MembersNotSaved(ILogger logger, string path, string reason);

    [LoggerMessage(33, LogLevel.Warning, "Leaving failed, so other members will take this stop for a crash")]
    public static partial void LeaveFailed(ILogger logger, Exception exception);

    [LoggerMessage(30, LogLevel.Debug, "Refused a packet of {Length} bytes: {Reason}")]
    public static partial void Refused(ILogger logger, int length, SwimError reason);

    [LoggerMessage(31, LogLevel.Warning, "A timer was late or lost: {Reason}. Is this machine overloaded?")]
    public static partial void TimerFault(ILogger logger, SwimError reason);

    [LoggerMessage(
        32,
        LogLevel.Warning,
        "Leaving took longer than LeaveTimeout ({Timeout}), so other members may take this stop for a crash. Check the network, or raise LeaveTimeout"
    )]
    public static partial void LeaveTimedOut(ILogger logger, TimeSpan timeout);

    [LoggerMessage(40, LogLevel.Information, "Recording to {Path}")]
    public static partial void Recording(ILogger logger, string path);

    [LoggerMessage(
        41,
        LogLevel.Error,
        "Recording to {Path} failed and has ended; the node continues without it. {Reason}"
    )]
    public static partial void RecordingFailed(ILogger logger, string path, string reason);

    [LoggerMessage(
        42,
        LogLevel.Error,
        "Recording to {Path} has ended. {Reason} Raise RecordingMaxBytes. The node continues without it"
    )]
    public static partial void RecordingFull(ILogger logger, string path, string reason);

    [LoggerMessage(70, LogLevel.Warning, "{Text} [{Kind}]")]
    public static partial void Hint(ILogger logger, string text, Enum kind);

    [LoggerMessage(
        73,
        LogLevel.Information,
        "This node accepts the keys {Accepted}, and sends with {Sending}"
    )]
    public static partial void KeysChanged(ILogger logger, string accepted, string sending);

    [LoggerMessage(
        74,
        LogLevel.Error,
        "The keys of the cluster changed, and this member has no key that decrypts the change. Copy the keys of another member to it"
    )]
    public static partial void KeysUnreadable(ILogger logger);

    [LoggerMessage(
        75,
        LogLevel.Warning,
        "The keys could not be read from {Provider}, or not saved there. {Reason}"
    )]
    public static partial void KeyProviderFailed(
        ILogger logger,
        Exception? exception,
        string provider,
        string reason
    );

    [LoggerMessage(
        76,
        LogLevel.Error,
        "This member can no longer change its keys, and the others wait for it. Start it again"
    )]
    public static partial void KeysStuck(ILogger logger, Exception exception);

    [LoggerMessage(50, LogLevel.Warning, "{Identity} cannot be reached over TCP: {Reason}. {Advice}")]
    public static partial void Unreachable(
        ILogger logger,
        NodeIdentity identity,
        string reason,
        string advice
    );

    [LoggerMessage(18, LogLevel.Information, "Member suspected: {Identity} ({Cause})")]
    public static partial void Suspected(ILogger logger, NodeIdentity identity, ChangeCause cause);

    [LoggerMessage(19, LogLevel.Information, "Member refuted: {Identity} is alive")]
    public static partial void Refuted(ILogger logger, NodeIdentity identity);

    [LoggerMessage(
        27,
        LogLevel.Warning,
        "{Identity} was suspected or declared down, and refuted it. If this repeats, check its CPU and its network"
    )]
    public static partial void SelfRefuted(ILogger logger, NodeIdentity identity);

    [LoggerMessage(112, LogLevel.Information, "{Identity} was suspected during its start, and refuted it")]
    public static partial void SelfRefutedAtStart(ILogger logger, NodeIdentity identity);

    [LoggerMessage(28, LogLevel.Debug, "Member updated: {Record}")]
    public static partial void Updated(ILogger logger, MemberRecord<NodeIdentity> record);

    [LoggerMessage(29, LogLevel.Debug, "Member forgotten: {Identity}")]
    public static partial void Forgotten(ILogger logger, NodeIdentity identity);

    [LoggerMessage(60, LogLevel.Debug, "Metadata changed: {Identity}")]
    public static partial void MetadataChanged(ILogger logger, NodeIdentity identity);

    [LoggerMessage(
        61,
        LogLevel.Warning,
        "The query '{Name}' of {Asker} got no answer, because its handler failed"
    )]
    public static partial void QueryFailed(
        ILogger logger,
        Exception exception,
        string name,
        NodeIdentity asker
    );

    [LoggerMessage(80, LogLevel.Information, "No longer happens, after {Count} times in {Seconds} s: {Text}")]
    public static partial void Repeated(ILogger logger, long count, long seconds, string text);

    [LoggerMessage(
        81,
        LogLevel.Warning,
        "{Count} entries were lost, because the logging provider was too slow or threw an exception"
    )]
    public static partial void EntriesLost(ILogger logger, long count);

    [LoggerMessage(82, LogLevel.Warning, "{Previous} continues as {Identity}, because {Reason}")]
    public static partial void Moved(
        ILogger logger,
        NodeIdentity previous,
        NodeIdentity identity,
        string reason
    );

    [LoggerMessage(83, LogLevel.Information, "The recording of an earlier process is now {Path}")]
    public static partial void RecordingKept(ILogger logger, string path);

    [LoggerMessage(84, LogLevel.Warning, "{Text}")]
    public static partial void DoubtfulSetting(ILogger logger, string text);

    [LoggerMessage(62, LogLevel.Warning, "{Text}")]
    public static partial void Advice(ILogger logger, string text);

    [LoggerMessage(
        63,
        LogLevel.Warning,
        "A process at {Address}, the address of an earlier member, has connected this cluster with members that were already running, such as {Other}. "
            + "No seed led to them. If they are another environment, give each environment its own ClusterName and key, and restart it"
    )]
    public static partial void MergedThroughOldAddress(ILogger logger, IPEndPoint address, IPEndPoint other);

    [LoggerMessage(
        67,
        LogLevel.Warning,
        "{Count} custom broadcasts wait for gossip, and their queue has no bound. Broadcast less, let new keys invalidate old ones, or publish to a topic"
    )]
    public static partial void BroadcastQueueIsLong(ILogger logger, int count);

    [LoggerMessage(
        69,
        LogLevel.Warning,
        "The member at {Other} has had this member's name '{Name}' for a minute. Messages to that name reach only the youngest member. Give each member its own Name"
    )]
    public static partial void NameIsShared(ILogger logger, IPEndPoint other, string name);

    [LoggerMessage(
        85,
        LogLevel.Information,
        "This member begins a new cluster, because its seeds lead to no running cluster. Members so far: {Count}"
    )]
    public static partial void Founded(ILogger logger, int count);

    [LoggerMessage(102, LogLevel.Warning, "{Text}")]
    public static partial void NotAdmitted(ILogger logger, string text);

    [LoggerMessage(109, LogLevel.Information, "{Text}")]
    public static partial void NotAdmittedYet(ILogger logger, string text);

    [LoggerMessage(
        86,
        LogLevel.Warning,
        "The keys change although no seed has let this member in. If a cluster runs there, it will refuse this member: then give this member the keys of that cluster"
    )]
    public static partial void KeysChangedAlone(ILogger logger);

    [LoggerMessage(
        101,
        LogLevel.Information,
        "{Identity} does not answer, and its machine reports its port as closed, so most likely its process has ended"
    )]
    public static partial void PortClosed(ILogger logger, NodeIdentity identity);

    /// <summary>Logs an event under the number of its kind.</summary>
    public static void Occurred(ILogger logger, in SwimEvent<NodeIdentity> occurred)
    {
        switch (occurred.Kind)
        {
            case SwimEventKind.MemberRenamed:
                Renamed(logger, occurred.Before.Identity, occurred.Identity);
                break;
            case SwimEventKind.MemberSuspected:
                Suspected(logger, occurred.Identity, occurred.Cause);
                break;
            case SwimEventKind.MemberDown when occurred.Cause == ChangeCause.ClosedPort:
                PortClosed(logger, occurred.Identity);
                MemberDown(logger, occurred.Identity);
                break;
            case SwimEventKind.MemberUpdated:
                Updated(logger, occurred.After);
                break;
            case SwimEventKind.AddressConflict:
                AddressConflict(logger, occurred.Before.Identity, occurred.Identity);
                break;
            default:
                EntryOf(occurred.Kind, occurred.Cause)?.Invoke(logger, occurred.Identity);
                break;
        }
    }

    private static Action<ILogger, NodeIdentity>? EntryOf(SwimEventKind kind, ChangeCause cause) =>
        kind switch
        {
            SwimEventKind.MemberUp => MemberUp,
            SwimEventKind.MemberDown => cause == ChangeCause.Leave ? MemberLeft : MemberDown,
            SwimEventKind.MemberRefuted => Refuted,
            SwimEventKind.MemberForgotten => Forgotten,
            SwimEventKind.Active => Active,
            SwimEventKind.Idle => Idle,
            SwimEventKind.Defunct => cause == ChangeCause.Leave ? Left : Defunct,
            SwimEventKind.Rejoined => Rejoined,
            SwimEventKind.SelfRefuted => SelfRefuted,
            SwimEventKind.LinkImpaired => LinkImpaired,
            SwimEventKind.LinkRestored => LinkRestored,
            SwimEventKind.MemberRemoved => MemberRemoved,
            SwimEventKind.MetadataChanged => MetadataChanged,
            _ => null,
        };
}
