using System.IO.Hashing;
using System.Text;

namespace Swim.Web;

/// <summary>The options of the SignalR backplane, which <c>AddSignalR().AddSwim()</c> adds.</summary>
public sealed class SwimSignalROptions
{
    private const int MaxPlainNameLength = 60;
    private const int MinClientBacklogBytes = 64 << 10;
    private const int DefaultClientBacklogBytes = 32 << 20;

    /// <summary>
    /// The name that groups instances: those with the same name share their hubs. The default is the host's
    /// application name, which keeps different applications in one cluster apart.
    /// </summary>
    /// <remarks>
    /// Set it if another application, such as a worker, sends to this application's clients.
    /// </remarks>
    public string? Name { get; set; }

    /// <summary>
    /// The maximum size of the messages that may be queued for one client, in bytes, at least 64 KiB. The
    /// default is 32 MiB.
    /// </summary>
    /// <remarks>
    /// A client that falls further behind is disconnected, so that it neither delays other clients nor misses
    /// messages unnoticed.
    /// </remarks>
    public int MaxClientBacklogBytes { get; set; } = DefaultClientBacklogBytes;

    /// <summary>
    /// The maximum size of the messages that may be queued for all clients of this instance together, in bytes,
    /// at least 64 KiB. Null, the default, means 80 MiB, or 2.5 times <see cref="MaxClientBacklogBytes"/> if
    /// that is more.
    /// </summary>
    /// <remarks>
    /// A message for several clients counts once. Beyond half of this limit, a send at this instance waits for
    /// its slow receivers. At the limit, the clients that are furthest behind are disconnected. While this is
    /// null, a client whose socket has taken no message for a second does not delay other clients, and is
    /// disconnected first.
    /// </remarks>
    public long? MaxTotalBacklogBytes { get; set; }

    /// <summary>The limit of all backlogs together. By default one slow client cannot fill half of this limit, and so makes no sender wait.</summary>
    internal long TotalBacklogLimit =>
        MaxTotalBacklogBytes ?? 5L * Math.Max(MaxClientBacklogBytes, DefaultClientBacklogBytes) / 2;

    /// <summary>
    /// A client that accepts no message for this long has stalled. No client counts as stalled if the application sets the total limit, because that
    /// application relies on senders waiting for every client.
    /// </summary>
    internal TimeSpan StallTime => MaxTotalBacklogBytes is null ? TimeSpan.FromSeconds(1) : TimeSpan.MaxValue;

    /// <exception cref="ArgumentException">An option is out of bounds.</exception>
    internal void Validate()
    {
        if (Name is not null && string.IsNullOrWhiteSpace(Name))
        {
            throw new ArgumentException(
                "Name of the SignalR backplane is blank. Set a name, or null for the application's name."
            );
        }

        if (MaxClientBacklogBytes < MinClientBacklogBytes)
        {
            throw new ArgumentException(
                $"MaxClientBacklogBytes must be at least {MinClientBacklogBytes}, but is {MaxClientBacklogBytes}."
            );
        }

        if (MaxTotalBacklogBytes < MinClientBacklogBytes)
        {
            throw new ArgumentException(
                $"MaxTotalBacklogBytes must be at least {MinClientBacklogBytes}, but is {MaxTotalBacklogBytes}."
            );
        }
    }

    /// <summary>
    /// Validates the options, and returns the topic of the backplane's messages. A name that is too long or not ASCII is replaced by its hash.
    /// </summary>
    /// <exception cref="ArgumentException">An option is out of bounds.</exception>
    internal string ValidateAndGetTopic(string? applicationName)
    {
        Validate();
        var name = Name ?? applicationName ?? "default";
        return name.Length <= MaxPlainNameLength && Ascii.IsValid(name)
            ? $"signalr.{name}"
            : $"signalr.{XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(name)):x16}";
    }
}
