using System.IO.Hashing;
using System.Text;
using Swim.Host;
using Swim.Web.Presence;

namespace Swim.Web;

/// <summary>The options of presence, which <c>AddClusterPresence</c> adds.</summary>
public sealed class SwimPresenceOptions
{
    internal const string TopicPrefix = "swim:presence.";

    private const int MaxPlainNameLength = 50;

    /// <summary>
    /// The name that groups instances: those with the same name share their users. The default is the host's application name, which keeps
    /// different applications in one cluster apart.
    /// </summary>
    public string? Name { get; set; }

    /// <summary>
    /// How long a user stays online, or in a group, after the last connection has ended; from zero to ten minutes. The default is five
    /// seconds. A client that reconnects within this time, to any instance, causes no leave and no join.
    /// </summary>
    public TimeSpan LeaveDelay { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The maximum number of entries of this instance, from 1 to 4,000,000. The default is 500,000. Each user who is connected here takes
    /// one entry, and one more for each group.
    /// </summary>
    public int MaxEntries { get; set; } = 500_000;

    /// <exception cref="ArgumentException">An option is out of bounds.</exception>
    internal void Validate()
    {
        Bounds.Require(
            Name is null || !string.IsNullOrWhiteSpace(Name),
            nameof(Name),
            "of presence must not be blank"
        );
        Bounds.Require(
            LeaveDelay >= TimeSpan.Zero && LeaveDelay <= PresenceLimits.MaxLeaveDelay,
            nameof(LeaveDelay),
            "must be from zero to ten minutes",
            LeaveDelay
        );
        Bounds.Require(
            MaxEntries is >= 1 and <= PresenceLimits.MaxSlots,
            nameof(MaxEntries),
            "must be from 1 to 4,000,000",
            MaxEntries
        );
    }

    /// <summary>Returns the topic of presence's messages. A name that is too long or not ASCII is replaced by its hash.</summary>
    internal string TopicOf(string? applicationName)
    {
        var name = Name ?? applicationName ?? "default";
        return name.Length <= MaxPlainNameLength && Ascii.IsValid(name)
            ? $"{TopicPrefix}{name}"
            : $"{TopicPrefix}{XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(name)):x16}";
    }
}
