namespace Swim.Host;

/// <summary>The kind of a problem that a <see cref="SwimHint"/> reports to the operator.</summary>
public enum SwimHintKind
{
    /// <summary>No seed answers, and no received packet shows why.</summary>
    NoAnswer,

    /// <summary>
    /// Other members reject the local member, because its cluster name or its encryption keys differ from
    /// theirs.
    /// </summary>
    Refused,

    /// <summary>
    /// A member's packets arrive, but it cannot be reached at the address that it advertises.
    /// </summary>
    WrongAddress,

    /// <summary>
    /// A member answers the local member only through other members, so the direct link between them is
    /// failing.
    /// </summary>
    LostLink,

    /// <summary>Two processes use the same member address.</summary>
    AddressConflict,

    /// <summary>Large packets are lost while small ones arrive.</summary>
    LongPacketsLost,

    /// <summary>The local machine's clock is behind the time at which the member started earlier.</summary>
    ClockBehind,

    /// <summary>
    /// The local member rejects the packets of an unknown sender, which may be a misconfigured member that is
    /// trying to join.
    /// </summary>
    Stranger,

    /// <summary>
    /// No other member answers, and the local operating system fails to send the member's packets, or the
    /// others' packets still arrive.
    /// </summary>
    CutOff,

    /// <summary>
    /// No other member answers, and their machines refuse connections, so their processes have ended.
    /// </summary>
    OthersGone,

    /// <summary>
    /// No other member answers, and it is not known whether the local member is cut off or the others have
    /// stopped.
    /// </summary>
    Silence,

    /// <summary>
    /// The local member has no seeds, and no other member has joined it yet. This is normal for the first
    /// member of a cluster.
    /// </summary>
    NoSeeds,

    /// <summary>The seeds file is missing or has an invalid line.</summary>
    BadSeeds,

    /// <summary>
    /// A cluster job is not running anywhere, because too few members are eligible or reachable.
    /// </summary>
    JobWaits,

    /// <summary>No member is eligible to own partition keys, so every key is without an owner.</summary>
    NoOwner,

    /// <summary>The encryption keys, the members file or the recording cannot be written.</summary>
    NotSaved,

    /// <summary>The key provider supplied an encryption key that the cluster has retired.</summary>
    RetiredKey,

    /// <summary>The local machine has no address that the member can advertise.</summary>
    NoAddress,

    /// <summary>The cluster's shared state is close to its size limit.</summary>
    StateFills,

    /// <summary>The encryption keys cannot be read from their file or provider.</summary>
    BadKeys,

    /// <summary>The key provider does not respond, so the encryption keys cannot be changed.</summary>
    KeysHang,

    /// <summary>The last run of a cluster job failed on the local member.</summary>
    JobFails,

    /// <summary>
    /// A run of a cluster job on the local member has lasted past its next scheduled time or its time limit.
    /// </summary>
    JobOverdue,

    /// <summary>The Data Protection keys cannot be shared with another instance, decrypted or saved.</summary>
    LoginsAtRisk,

    /// <summary>
    /// Members that seem to belong to another service own some of this service's partition keys.
    /// </summary>
    ForeignOwner,

    /// <summary>
    /// The local member has recently refused addresses outside <see cref="SwimNodeOptions.AllowedNetworks"/>.
    /// </summary>
    OutsideNetworks,

    /// <summary>The local member holds many cluster jobs that other members could share.</summary>
    JobsNotSpread,

    /// <summary>
    /// Keyed workers cannot run on the local member, cannot get their keys, have failed, or ignore their cancellation.
    /// </summary>
    WorkerTrouble,

    /// <summary>The local member cannot use the database table that is its witness.</summary>
    WitnessFails,

    /// <summary>
    /// A production check has found a risk in the local member's set-up. The text begins with the id of the check.
    /// </summary>
    CheckFailed,

    /// <summary>No TCP connection to a member can be opened, although it answers over UDP.</summary>
    TcpBlocked,

    /// <summary>
    /// A key of the shared state has a version that is far ahead of the local clock, so clocks do not order its writes.
    /// </summary>
    VersionAhead,

    /// <summary>
    /// The local member runs no jobs, because a cluster that it cannot join may be running at its seeds.
    /// </summary>
    NotAdmitted,

    /// <summary>
    /// A subscriber misses messages of a topic, because it does not read them as fast as they are published.
    /// </summary>
    SlowSubscriber,
}
