using Microsoft.Extensions.Logging;

namespace Swim.Web.DataProtection;

/// <summary>The log messages of the key ring. Their ids are stable. They name entries, and never show their content.</summary>
internal static partial class KeyRingLog
{
    [LoggerMessage(
        101,
        LogLevel.Information,
        "The Data Protection keys are shared with the instances of {Application}, and kept {Place}"
    )]
    public static partial void Sharing(ILogger logger, string application, string place);

    [LoggerMessage(102, LogLevel.Debug, "The key ring has received {Entry} from {Member}")]
    public static partial void Received(ILogger logger, string entry, NodeIdentity member);

    [LoggerMessage(103, LogLevel.Warning, "{Problem}")]
    public static partial void Problem(ILogger logger, string problem);

    [LoggerMessage(
        104,
        LogLevel.Information,
        "This is the last instance, so the Data Protection keys are lost when it stops, and all users are logged out. To keep the keys, give PersistKeysToSwim a directory"
    )]
    public static partial void KeysEnd(ILogger logger);

    [LoggerMessage(
        105,
        LogLevel.Warning,
        "This instance stops, and no other has confirmed its latest Data Protection keys and revocations"
    )]
    public static partial void NotHandedOver(ILogger logger);

    [LoggerMessage(
        106,
        LogLevel.Warning,
        "A key in {Directory} is skipped, because it lacks its id or a date, is too large, or was encrypted for another user or machine"
    )]
    public static partial void KeySkipped(ILogger logger, string directory);

    [LoggerMessage(
        107,
        LogLevel.Information,
        "The key ring has taken {Count} keys from {Place}, where ASP.NET Core kept them before. They only read what was protected then"
    )]
    public static partial void DefaultKeysTaken(ILogger logger, int count, string place);

    [LoggerMessage(
        108,
        LogLevel.Warning,
        "The Data Protection keys in {Place} cannot be read, so what they protected before PersistKeysToSwim may be unreadable. {Reason}"
    )]
    public static partial void DefaultKeysUnread(ILogger logger, string place, string reason);

    [LoggerMessage(
        109,
        LogLevel.Warning,
        "The key ring is new, and the {Count} keys in {Place} are not imported, so what they have protected cannot be read. If this application used those keys before, call ImportDefaultKeysToSwim() after PersistKeysToSwim. It then also accepts the logins of any program with those keys and its name"
    )]
    public static partial void DefaultKeysLeft(ILogger logger, int count, string place);

    [LoggerMessage(
        112,
        LogLevel.Warning,
        "This process has no user profile that it can write to, so it keeps the Data Protection keys only in memory, and they are lost when the last instance stops. Give PersistKeysToSwim a directory"
    )]
    public static partial void NoDirectory(ILogger logger);
}
