namespace Swim

open System
open System.Collections.Generic

// R8.4
/// The interval of a periodic protocol task, and the number of members that each run contacts.
[<Struct; CLIMutable; NoComparison>]
type PeriodicSetting =
    {
        /// The interval between two runs of the task. It must be more than zero and at most 49 days.
        Frequency: TimeSpan
        /// The number of members that each run of the task contacts, from 1 to 255.
        Members: int
    }

    /// Returns the number of members and the interval as text, for logs.
    override setting.ToString() = setting.Members.ToString() + " every " + setting.Frequency.ToString()

    /// Whether the two settings are equal in every field.
    static member op_Equality(left: PeriodicSetting, right: PeriodicSetting) : bool =
        EqualityComparer<PeriodicSetting>.Default.Equals(left, right)

    /// Whether the two settings differ in a field.
    static member op_Inequality(left: PeriodicSetting, right: PeriodicSetting) : bool =
        not (EqualityComparer<PeriodicSetting>.Default.Equals(left, right))

/// A validation error: a field of a `SwimConfig` that is out of bounds.
[<Struct; NoComparison>]
type ConfigFault =
    {
        /// The name of the invalid field.
        Field: string
        /// The requirement that the field violates, such as "must be at least 1".
        Bound: string
    }

    /// Returns the name of the field, followed by the requirement that it violates.
    override fault.ToString() = fault.Field + " " + fault.Bound

// R10.1
/// The timing and size parameters of the membership protocol. Start from a preset such as `Lan`, and change
/// single fields with `with`. All members of a cluster should use the same configuration. Corresponds to
/// foca's `Config`.
[<Struct; CLIMutable; NoComparison>]
type SwimConfig =
    {
        /// The interval at which a member probes one other member to detect failures: 1 second in `Lan`. It
        /// must be more than zero and at most 49 days.
        ProbePeriod: TimeSpan
        /// The timeout for a direct answer to a probe, after which other members are asked to probe too: 500
        /// ms in `Lan`. It must be more than zero and less than `ProbePeriod`. Choose about the 99th
        /// percentile of the round-trip time.
        ProbeRtt: TimeSpan
        /// The number of members that are asked to probe a member that did not answer directly, from 1 to
        /// 255. It is also the number of receivers of a gossip that is not periodic.
        IndirectProbes: int
        /// The maximum number of times that a member sends one update or custom broadcast, from 1 to 255.
        /// `TransmissionMultiplier` may lower it in a small cluster.
        MaxTransmissions: int
        /// The minimum time that a Suspect member has to refute the suspicion before it is declared Down: 4
        /// seconds in `Lan`. `SuspicionMultiplier` may extend it in a large cluster, and so may a lack of
        /// confirmations. It must be more than zero and at most 49 days.
        SuspectToDownAfter: TimeSpan
        // R12.7
        /// How long the record of a Down member is kept. A tombstone then keeps delayed packets from
        /// restoring the member for the same time again. It must be more than zero and at most 49 days, or
        /// `Timeout.InfiniteTimeSpan` or `TimeSpan.MaxValue` to keep the record for ever.
        RemoveDownAfter: TimeSpan
        // R18.4
        /// The maximum number of other members in the table, including Down ones; at least 1. When the table
        /// is full, a new member replaces one that is Down or has never answered a probe.
        MaxMembers: int
        /// The maximum size of a datagram that is sent or accepted, in bytes, from 128 to 65,507. It is 1,200
        /// in `Lan`.
        MaxPacketSize: int
        // R9.4
        /// Whether a member that is recorded as Down is informed of that when it sends a packet.
        NotifyDownMembers: bool
        // R12.8, R13
        /// Whether an identity that was declared Down can never return, as in foca. If false, as in `Lan`,
        /// `Wan` and `Local`, the member refutes with a higher incarnation and keeps its identity. All
        /// members must use the same value.
        DownIsFinal: bool
        // R15.1
        /// Scales retransmissions with the cluster size: an update is sent this many times per decimal digit
        /// of the number of known members, up to `MaxTransmissions`. The range is 0 to 50, and 0 turns the
        /// scaling off.
        TransmissionMultiplier: int
        // R15.1
        /// Scales the suspicion timeout with the cluster size: with n known members, it is at least this
        /// value times log10(n) probe periods. The range is 0 to 100, and with 0 only `SuspectToDownAfter`
        /// applies.
        SuspicionMultiplier: int
        // R14.2
        /// The number of other members that must confirm a suspicion for it to expire after the minimum
        /// timeout, which `SuspectToDownAfter` and `SuspicionMultiplier` set. With fewer confirmations it
        /// lasts longer. The range is 0 to 15, and with 0 one accuser is enough.
        SuspicionConfirmations: int
        // R14.2
        /// The factor by which a suspicion that no other member confirms outlasts the minimum timeout, from 1
        /// to 100.
        MaxSuspicionFactor: int
        // R14.1
        /// The highest (worst) local health score, from 0 to 7. A member that gets few answers raises its
        /// score, and multiplies its probe period by the score plus one. 0 turns local health off.
        MaxLocalHealth: int
        // R14.3
        /// Whether a member whose local health is poor is kept from confirming the suspicions of other
        /// members.
        AccountableAccusers: bool
        // R12.14
        /// Whether a ping to a Suspect member carries the suspicion, so that the member can refute it sooner.
        NotifySuspects: bool
        // R15.2
        /// Whether a member that went Down is contacted soon afterwards, and then at growing intervals, to
        /// see whether it is back. This is in addition to `PeriodicAnnounceToDown`.
        AskDownEarly: bool
        // R16
        /// Whether members compare checksums of their tables and exchange what differs, which repairs updates
        /// that gossip missed.
        Syncs: bool
        /// How often a member announces itself to active members, which answer with more members, and to how
        /// many. Null turns this off.
        PeriodicAnnounce: Nullable<PeriodicSetting>
        /// How often a member announces itself to Down members, which heals network partitions, and to how
        /// many. Null turns this off.
        PeriodicAnnounceToDown: Nullable<PeriodicSetting>
        /// How often a member sends pending updates and custom broadcasts without waiting for a probe to
        /// carry them, and to how many members. Null turns this off.
        PeriodicGossip: Nullable<PeriodicSetting>
    }

    static member private Base(probePeriod, probeRtt) : SwimConfig =
        {
            ProbePeriod = probePeriod
            ProbeRtt = probeRtt
            IndirectProbes = 3
            MaxTransmissions = 10
            SuspectToDownAfter = TimeSpan.FromSeconds 3.0
            RemoveDownAfter = TimeSpan.FromHours 24.0
            MaxMembers = 65_536
            MaxPacketSize = 1400
            NotifyDownMembers = false
            DownIsFinal = true
            TransmissionMultiplier = 0
            SuspicionMultiplier = 0
            SuspicionConfirmations = 0
            MaxSuspicionFactor = 1
            MaxLocalHealth = 0
            AccountableAccusers = false
            NotifySuspects = true
            AskDownEarly = false
            Syncs = false
            PeriodicAnnounce = Nullable()
            PeriodicAnnounceToDown = Nullable()
            PeriodicGossip = Nullable()
        }

    static member private Every(milliseconds: float, members) =
        Nullable { Frequency = TimeSpan.FromMilliseconds milliseconds; Members = members }

    // R10.3
    /// Returns the preset for SWIM as the paper describes it, without extensions. Corresponds to foca's
    /// `Config::simple`.
    static member Simple() : SwimConfig =
        SwimConfig.Base(TimeSpan.FromMilliseconds 1500.0, TimeSpan.FromMilliseconds 500.0)

    // The sizes are those of Lifeguard: with fewer than 10 members, `multiplier` probe periods to refute.
    static member private Recommended(multiplier: int, probePeriod: TimeSpan, probeRtt) : SwimConfig =
        { SwimConfig.Base(probePeriod, probeRtt) with
            MaxTransmissions = 255
            TransmissionMultiplier = 4
            SuspectToDownAfter = probePeriod * float multiplier
            SuspicionMultiplier = multiplier
            SuspicionConfirmations = multiplier - 2
            MaxSuspicionFactor = 6
            MaxLocalHealth = 7
            MaxPacketSize = 1200
            AccountableAccusers = true
            AskDownEarly = true
            Syncs = true
            NotifyDownMembers = true
            DownIsFinal = false
        }

    // R10.3
    /// Returns the preset for a cluster of any size on one local network, with a probe period of 1 second.
    static member Lan() : SwimConfig =
        { SwimConfig.Recommended(4, TimeSpan.FromSeconds 1.0, TimeSpan.FromMilliseconds 500.0) with
            PeriodicAnnounce = SwimConfig.Every(30_000.0, 1)
            PeriodicAnnounceToDown = SwimConfig.Every(65_000.0, 2)
            PeriodicGossip = SwimConfig.Every(200.0, 3)
        }

    // R10.3
    /// Returns the preset for a cluster of any size whose members are far apart, with a probe period of 5
    /// seconds.
    static member Wan() : SwimConfig =
        { SwimConfig.Recommended(6, TimeSpan.FromSeconds 5.0, TimeSpan.FromSeconds 3.0) with
            PeriodicAnnounce = SwimConfig.Every(60_000.0, 2)
            PeriodicAnnounceToDown = SwimConfig.Every(125_000.0, 3)
            PeriodicGossip = SwimConfig.Every(500.0, 4)
        }

    /// Returns the preset for tests and demonstrations on one machine, with a probe period of 200 ms. A crash
    /// is detected in about a second.
    static member Local() : SwimConfig =
        { SwimConfig.Recommended(4, TimeSpan.FromMilliseconds 200.0, TimeSpan.FromMilliseconds 80.0) with
            PeriodicAnnounce = SwimConfig.Every(5_000.0, 1)
            PeriodicAnnounceToDown = SwimConfig.Every(1_000.0, 2)
            PeriodicGossip = SwimConfig.Every(50.0, 3)
        }

    static member private Foca
        (clusterSize: int, factor: float, probePeriod: TimeSpan, probeRtt)
        : SwimConfig =
        ArgumentOutOfRangeException.ThrowIfLessThan(clusterSize, 1, nameof clusterSize)

        // Rounded to a whole millisecond, so that the logarithm is the same on all machines.
        let suspicion =
            max 1.0 (Math.Log10(float clusterSize)) * factor * probePeriod.TotalMilliseconds
            |> Math.Round

        { SwimConfig.Base(probePeriod, probeRtt) with
            MaxTransmissions =
                4.0 * Math.Log10(float clusterSize + 1.0) |> Math.Floor |> int |> max 1 |> min 255
            SuspectToDownAfter = TimeSpan.FromMilliseconds suspicion
            NotifyDownMembers = true
        }

    // R10.3, R1, R12, R19
    /// Returns the preset that matches foca's `Config::new_lan`, with fixed values for `clusterSize` members
    /// (at least 1) and without this library's protocol extensions. Use it in clusters with members that run
    /// foca, and for comparisons; otherwise prefer `Lan`.
    static member FocaLan(clusterSize: int) : SwimConfig =
        { SwimConfig.Foca(clusterSize, 4.0, TimeSpan.FromSeconds 1.0, TimeSpan.FromMilliseconds 500.0) with
            PeriodicAnnounce = SwimConfig.Every(30_000.0, 1)
            PeriodicAnnounceToDown = SwimConfig.Every(65_000.0, 2)
            PeriodicGossip = SwimConfig.Every(200.0, 3)
        }

    // R10.3
    /// Returns the preset that matches foca's `Config::new_wan`, for `clusterSize` members (at least 1) that
    /// are far apart. Use it in clusters with members that run foca; otherwise prefer `Wan`.
    static member FocaWan(clusterSize: int) : SwimConfig =
        { SwimConfig.Foca(clusterSize, 6.0, TimeSpan.FromSeconds 5.0, TimeSpan.FromSeconds 3.0) with
            PeriodicAnnounce = SwimConfig.Every(60_000.0, 2)
            PeriodicAnnounceToDown = SwimConfig.Every(125_000.0, 3)
            PeriodicGossip = SwimConfig.Every(500.0, 4)
        }

    /// The upper bound of `SuspicionConfirmations`.
    static member internal MaxConfirmations: int = 15

    /// The longest delay that the timers of .NET accept, in whole days.
    static member internal MaxDuration: TimeSpan = TimeSpan.FromDays 49.0

    /// R3.2: the delay of `RemoveDown`, which is `TimeSpan.MaxValue` if that timer is never due.
    member internal config.DownLifetime: TimeSpan =
        // The value of Timeout.InfiniteTimeSpan.
        if config.RemoveDownAfter = TimeSpan.FromMilliseconds -1.0 then
            TimeSpan.MaxValue
        else
            config.RemoveDownAfter

    /// R12.7, R17.2: how long a tombstone or the trace of an event is kept. That ends even if Down records stay, because each restart leaves a trace.
    member internal config.TraceLifetime: TimeSpan = min config.DownLifetime SwimConfig.MaxDuration

    // R10.1
    /// Returns one fault for each field that is out of bounds, or an empty list if the configuration is
    /// valid.
    member config.Faults() : IReadOnlyList<ConfigFault> =
        let faults = List<ConfigFault>()

        let check isGood field bound =
            if not isGood then
                faults.Add { Field = field; Bound = bound }

        let isDuration (value: TimeSpan) = value > TimeSpan.Zero && value <= SwimConfig.MaxDuration

        let duration field (value: TimeSpan) =
            check (isDuration value) field "must be more than zero and at most 49 days"

        let range field (low: int) (high: int) value =
            check (value >= low && value <= high) field $"must be from {low.ToString()} to {high.ToString()}"

        let periodic field (setting: Nullable<PeriodicSetting>) =
            if setting.HasValue then
                duration (field + ".Frequency") setting.Value.Frequency
                range (field + ".Members") 1 255 setting.Value.Members

        duration "ProbePeriod" config.ProbePeriod
        duration "ProbeRtt" config.ProbeRtt
        check (config.ProbeRtt < config.ProbePeriod) "ProbeRtt" "must be less than ProbePeriod"
        range "IndirectProbes" 1 255 config.IndirectProbes
        range "MaxTransmissions" 1 255 config.MaxTransmissions
        duration "SuspectToDownAfter" config.SuspectToDownAfter

        check
            (isDuration config.RemoveDownAfter || config.DownLifetime = TimeSpan.MaxValue)
            "RemoveDownAfter"
            "must be more than zero and at most 49 days, or Timeout.InfiniteTimeSpan for never"

        check (config.MaxMembers >= 1) "MaxMembers" "must be at least 1"
        range "MaxPacketSize" 128 65507 config.MaxPacketSize
        range "TransmissionMultiplier" 0 50 config.TransmissionMultiplier
        range "SuspicionMultiplier" 0 100 config.SuspicionMultiplier
        range "SuspicionConfirmations" 0 SwimConfig.MaxConfirmations config.SuspicionConfirmations
        range "MaxSuspicionFactor" 1 100 config.MaxSuspicionFactor
        range "MaxLocalHealth" 0 7 config.MaxLocalHealth
        periodic "PeriodicAnnounce" config.PeriodicAnnounce
        periodic "PeriodicAnnounceToDown" config.PeriodicAnnounceToDown
        periodic "PeriodicGossip" config.PeriodicGossip
        faults

    /// Validates the configuration. Throws an `ArgumentException` whose message names each invalid field
    /// and its bound.
    member config.Validate() : unit =
        let faults = config.Faults()

        if faults.Count > 0 then
            let reasons = String.Join("; ", faults |> Seq.map _.ToString())
            raise (ArgumentException(reasons + ".", faults[0].Field))

    // R10.2
    /// Whether a running member can switch from this configuration to `next`. It can if `next` is valid,
    /// keeps `ProbePeriod`, `ProbeRtt` and `DownIsFinal`, and turns on no periodic task that is off now.
    member config.CanBecome(next: SwimConfig) : bool =
        let switchesOn (before: Nullable<PeriodicSetting>) (after: Nullable<PeriodicSetting>) =
            after.HasValue && not before.HasValue

        next.ProbePeriod = config.ProbePeriod
        && next.ProbeRtt = config.ProbeRtt
        && next.DownIsFinal = config.DownIsFinal
        && not (switchesOn config.PeriodicAnnounce next.PeriodicAnnounce)
        && not (switchesOn config.PeriodicAnnounceToDown next.PeriodicAnnounceToDown)
        && not (switchesOn config.PeriodicGossip next.PeriodicGossip)
        && next.Faults().Count = 0

    /// Returns every field and its value as text, for logs.
    override config.ToString() =
        let periodic (setting: Nullable<PeriodicSetting>) =
            if setting.HasValue then setting.Value.ToString() else "off"

        String.Join(
            ", ",
            "ProbePeriod " + config.ProbePeriod.ToString(),
            "ProbeRtt " + config.ProbeRtt.ToString(),
            "IndirectProbes " + config.IndirectProbes.ToString(),
            "MaxTransmissions " + config.MaxTransmissions.ToString(),
            "SuspectToDownAfter " + config.SuspectToDownAfter.ToString(),
            "RemoveDownAfter " + config.RemoveDownAfter.ToString(),
            "MaxMembers " + config.MaxMembers.ToString(),
            "MaxPacketSize " + config.MaxPacketSize.ToString(),
            "NotifyDownMembers " + config.NotifyDownMembers.ToString(),
            "DownIsFinal " + config.DownIsFinal.ToString(),
            "TransmissionMultiplier " + config.TransmissionMultiplier.ToString(),
            "SuspicionMultiplier " + config.SuspicionMultiplier.ToString(),
            "SuspicionConfirmations " + config.SuspicionConfirmations.ToString(),
            "MaxSuspicionFactor " + config.MaxSuspicionFactor.ToString(),
            "MaxLocalHealth " + config.MaxLocalHealth.ToString(),
            "AccountableAccusers " + config.AccountableAccusers.ToString(),
            "NotifySuspects " + config.NotifySuspects.ToString(),
            "AskDownEarly " + config.AskDownEarly.ToString(),
            "Syncs " + config.Syncs.ToString(),
            "PeriodicAnnounce " + periodic config.PeriodicAnnounce,
            "PeriodicAnnounceToDown " + periodic config.PeriodicAnnounceToDown,
            "PeriodicGossip " + periodic config.PeriodicGossip
        )

    /// Whether the two configurations are equal in every field.
    static member op_Equality(left: SwimConfig, right: SwimConfig) : bool =
        EqualityComparer<SwimConfig>.Default.Equals(left, right)

    /// Whether the two configurations differ in a field.
    static member op_Inequality(left: SwimConfig, right: SwimConfig) : bool =
        not (EqualityComparer<SwimConfig>.Default.Equals(left, right))

namespace Swim.Core

open System
open Swim

/// An F# active pattern for the optional periodic tasks of a `SwimConfig`.
[<AutoOpen>]
module internal PeriodicPatterns =

    /// Matches a periodic task's setting as `Every setting` if the task is turned on, or as `Off` if the
    /// setting is null.
    let (|Every|Off|) (setting: Nullable<PeriodicSetting>) =
        if setting.HasValue then Every setting.Value else Off
