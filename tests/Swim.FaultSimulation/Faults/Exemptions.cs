namespace Swim.FaultSimulation;

/// <summary>
/// Every exception by which a checker of the fault simulation excuses a broken promise, or a workload avoids a case. <see cref="ExemptionTests"/>
/// compares them with the manual.
/// </summary>
internal static class Exemptions
{
    // Several features
    public static readonly Exemption StopBesideStart = new(
        "docs/addresses.md",
        "An instance that is stopping learns of a new instance up to two seconds after that one's start"
    )
    {
        IsOrdinary = true,
    };
    public static readonly Exemption SlowFallback = new(
        "docs/addresses.md",
        "The first message takes a second, or six seconds if a firewall begins to drop an open connection."
    );
    public static readonly Exemption RejectedCalls = new(
        "docs/addresses.md",
        "If the firewall rejects TCP, calls fail in that second."
    );
    public static readonly Exemption ForgedEnd = new("docs/caching.md", "A running instance [looks crashed]");
    public static readonly Exemption ThreadShortage = new(
        "docs/troubleshooting.md",
        "a running member [delays the work that needs them]"
    );

    // Shared state
    public static readonly Exemption UnconfirmedData = new(
        "docs/sharing.md",
        "an acknowledged write is lost only if every member that had it crashed, or stayed out of reach until its stop ran out of time."
    );
    public static readonly Exemption EventsInFaults = new(
        "docs/sharing.md",
        "A crash or a network fault can keep an event or a leave from some members."
    );
    public static readonly Exemption SeedsLookClosed = new(
        "docs/sharing.md",
        "It takes itself for the only instance, so what it writes ends with it, without a warning."
    );

    // Leases
    public static readonly Exemption LongPartition = new(
        "docs/jobs.md",
        "A partition lasts longer than `MaxPartitionTime`"
    );
    public static readonly Exemption PausedHolder = new(
        "docs/jobs.md",
        "The holder's process is paused for longer than its lease."
    );
    public static readonly Exemption CrashAfterWork = new(
        "docs/jobs.md",
        "The holder crashes after the work, and before its successor can know of the success."
    );
    public static readonly Exemption StopInSplit = new(
        "docs/job-options.md",
        "The holder shuts down while the cluster is split in half."
    );
    public static readonly Exemption RejectingFirewall = new(
        "docs/jobs.md",
        "A firewall resets TCP **and** reports the UDP port as closed."
    );
    public static readonly Exemption NoticedFirewall = new(
        "docs/job-options.md",
        "A firewall rejects everything, and the holder notices that."
    );
    public static readonly Exemption EarlyPartition = new(
        "docs/job-options.md",
        "A partition begins in the first ten seconds of a cluster or of a job."
    );
    public static readonly Exemption ReusedAddress = new(
        "docs/jobs.md",
        "An instance is cut off, and another machine gets its address while it still runs."
    );
    public static readonly Exemption ClockSetBack = new(
        "docs/job-options.md",
        "The holder's clock is set back by more than an hour."
    );
    public static readonly Exemption StartsWhileCutOff = new(
        "docs/jobs.md",
        "New instances start while they are cut off from the holder."
    );
    public static readonly Exemption ClockBehind = new(
        "docs/job-options.md",
        "All instances that knew the last holder are gone, and the new holder's clock is behind."
    );
    public static readonly Exemption StarvedHolder = new(
        "docs/job-options.md",
        "the token's callbacks and the code after an `await` run only when the pool has a free thread"
    );
    public static readonly Exemption EndBesideSilence = new(
        "docs/jobs.md",
        "crashes or shuts down while another instance does not answer, and a majority remains"
    );
    public static readonly Exemption StopBeforeReplacement = new(
        "docs/job-options.md",
        "If further instances crash or stop before a holder has replaced the silent voter"
    );
    public static readonly Exemption StarvedWorker = new(
        "docs/workers.md",
        "A worker that moves to an instance whose thread pool is starved waits there for a thread."
    );
    public static readonly Exemption WitnessDownAtTie = new(
        "docs/witness.md",
        "If the holder of a job loses half of the instances and the database"
    );
    public static readonly Exemption DatabaseLoss = new(
        "docs/witness.md",
        "A failover that loses more during a partition, or that leaves two primaries, can let both halves run a job."
    );

    // Caches
    public static readonly Exemption CacheLongPartition = new(
        "docs/caching.md",
        "A partition lasts longer than `MaxPartitionTime`."
    );
    public static readonly Exemption CacheStartsApart = new(
        "docs/caching.md",
        "An instance joins during a partition, or is still joining when one begins."
    );
    public static readonly Exemption CacheWitnessUnreached = new(
        "docs/witness.md",
        "if that instance changes data, and takes over four seconds to renew its row."
    );
    public static readonly Exemption CacheOutage = new(
        "docs/caching.md",
        "an instance clears its memory whenever it may have missed a removal"
    );
    public static readonly Exemption CacheMissedCrash = new(
        "docs/caching.md",
        "An instance that starts before the crash is detected treats the crash as a lost machine"
    );
    public static readonly Exemption CacheClockJump = new(
        "docs/caching.md",
        "The instance's clock jumps forward."
    );

    // SignalR
    public static readonly Exemption HubSenderCrash = new(
        "docs/signalr.md",
        "may miss the last messages of an instance that crashes"
    );
    public static readonly Exemption HubReportedLoss = new(
        "docs/signalr.md",
        "After that they drop them, which may appear only in the senders' logs."
    );
    public static readonly Exemption HubPartition = new(
        "docs/signalr.md",
        "each side reaches only its own clients"
    );
    public static readonly Exemption HubJoinFails = new(
        "docs/signalr.md",
        "throws an `IOException` if that connection's instance fails meanwhile"
    );

    // Presence
    public static readonly Exemption PresenceOutage = new(
        "docs/presence.md",
        "Each side drops the other's users within about 16 seconds."
    );
    public static readonly Exemption PresenceNewcomer = new(
        "docs/presence.md",
        "An instance that starts meanwhile also has the user online, at the latest two seconds after its start."
    )
    {
        IsOrdinary = true,
    };
    public static readonly Exemption PresenceDataAtOnce = new(
        "docs/presence.md",
        "If two instances set it at the same moment, their clocks decide."
    )
    {
        IsOrdinary = true,
    };

    // Rate limits
    public static readonly Exemption LimitChangesAtOnce = new(
        "docs/rate-limits.md",
        "Instances start or stop within two seconds of each other."
    )
    {
        IsOrdinary = true,
    };
    public static readonly Exemption LimitShares = new(
        "docs/rate-limits.md",
        "The owner is paused, or so short of processor time that it answers late."
    );
    public static readonly Exemption LimitLostOwner = new(
        "docs/rate-limits.md",
        "The owner crashes, is declared down, or stops just as"
    );
    public static readonly Exemption LimitSplit = new("docs/rate-limits.md", "The network is split.");

    // Keys and messages
    public static readonly Exemption KeyRingOutage = new(
        "docs/logins.md",
        "In a partition, a key or a revocation from the other side takes effect only when the network heals."
    );
    public static readonly Exemption KeyRingStarved = new(
        "docs/logins.md",
        "The timeout of a request runs on the thread pool, so a request waits longer while the pool is starved."
    );
    public static readonly Exemption RotationApart = new(
        "docs/security.md",
        "Check `swim members` before you rotate."
    )
    {
        IsOrdinary = true,
    };
    public static readonly Exemption MessagesForgotten = new(
        "docs/messages.md",
        "lost while the two members were apart for longer than `RemoveDownAfter`"
    );

    public static IEnumerable<Exemption> All =>
        typeof(Exemptions).GetFields().Select(one => (Exemption)one.GetValue(null)!);
}
