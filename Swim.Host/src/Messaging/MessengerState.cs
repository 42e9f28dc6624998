using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>How the member's wait for admission has ended (R17.12), which decides what becomes of the application's publishes.</summary>
internal enum AdmissionOutcome
{
    /// <summary>The member waits for admission, or for the offers of its peers.</summary>
    Pending,
    Admitted,

    /// <summary>The member has left before it was admitted.</summary>
    LeftFirst,
}

/// <summary>What all parts of a <see cref="Messenger"/> share: the options, the clock, the known processes, and whether it has joined or is stopping.</summary>
internal sealed class MessengerState(
    MessagingOptions options,
    IMessengerEffects effects,
    MessageTelemetry telemetry,
    ILogger logger,
    DateTimeOffset startedAt
)
{
    // Deadlines are rounded up to a multiple of this interval, so that many deadlines share one tick.
    private const long Resolution = 10 * TimeSpan.TicksPerMillisecond;

    public MessagingOptions Options => options;

    public IMessengerEffects Effects => effects;

    public MessageTelemetry Telemetry => telemetry;

    public ILogger Logger => logger;

    public MemberClock Clock { get; } = new(startedAt);

    public long Now => Clock.Now;

    /// <summary>When the next tick is due.</summary>
    public long DueAt { get; set; } = MemberClock.Never;

    public PeerDirectory Peers { get; } = new();

    /// <summary>What membership says of this member; null until it has started.</summary>
    public OwnFacts? Own { get; set; }

    /// <summary>This process among the peers; null until its member has started.</summary>
    public Peer? Self { get; set; }

    /// <summary>The keys with which a connection may be encrypted.</summary>
    public IReadOnlyList<SwimKey> Keys => Own!.Credentials.Keys.Accepted;

    public bool HasJoined { get; set; }

    public AdmissionOutcome Admission { get; set; }

    public bool IsStopping { get; set; }

    public bool IsClosed { get; set; }

    public void WakeAt(long time)
    {
        if (time < DueAt)
        {
            DueAt = (time + Resolution - 1) / Resolution * Resolution;
        }
    }
}
