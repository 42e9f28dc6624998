namespace Swim.Core.Leases

open System

/// What membership and this member's own evidence say about a process (R20.11).
[<Flags>]
type internal Facts =
    | None = 0
    | Active = 1
    | Left = 2
    | Removed = 4
    | LacksMetadata = 8
    | Ended = 16
    | Heard = 32
    | Rejected = 64
    | HasWitness = 128
    /// R24.3: the process has recently renewed its row at the witness.
    | RenewsRow = 256
    /// R22.17: evidence shows that the silent process is lost. For a lease that waits for such evidence, the driver also sets `Removed`.
    | Lost = 512
    /// R25: the process has `StrictGuarantees`.
    | Strict = 1024
    /// A later process has the same address. The earlier process has ended, unless its address was reused while it was cut off.
    | Superseded = 2048
    | Suspected = 4096
    /// The process has started before this member.
    | Older = 8192
    /// R22.5: this member has seen the process fall silent.
    | Watched = 16384
    /// R24.6: the process was believed to have ended, but it renews its row at the witness while this member cannot reach it.
    | Refuted = 32768
    /// R24.3: the process renews its row but is unreachable, and may have taken a lease over from a process that this member would yield to.
    | MayBeHeir = 65536

/// The options of a lease, in ticks.
[<ReferenceEquality>]
type internal LeaseTimes =
    {
        /// How long a lease lasts after the sending of a request that a quorum has granted.
        LeaseTime: int64
        /// How long a voter that has granted a request grants the lease to no other member.
        PromiseTime: int64
        /// How long a member waits before it makes the first electorate.
        SettleTime: int64
        /// How long a minority waits before it continues alone. With None it never does.
        MaxPartitionTime: int64 option
    }

/// What a member knows of its cluster. All of its leases share one.
[<ReferenceEquality>]
type internal Surroundings<'Id> =
    {
        Self: 'Id
        /// R25: whether the member has `StrictGuarantees`.
        IsStrict: bool
        /// Whether the member has joined, or acts alone.
        HasJoined: bool
        /// Whether other members may be running that do not hear this member, such as its seeds. Only a member that founds an electorate calls this.
        MayBeUnheard: Func<bool>
        /// Whether no other member is active.
        IsAlone: bool
        /// R14.7: whether a probe has failed without a reply from any helper, and no member has answered since.
        IsCallingRoll: bool
        /// The active members whose metadata has not arrived, or that have none. Each of them may have the job.
        Strangers: 'Id[]
        HasOlderStranger: bool
        /// R24.2: this member's vote that is still undecided. Only a strict member keeps it while its witness fails.
        OpenWitnessVote: int64 option
        WonWitnessVotes: int64[]
        /// R24.3: whether the member has a witness that has not failed, and has not yet shown which rows are renewed.
        IsWitnessUndecided: bool
        /// R22.8: the seeds at which an instance may be running that this member has never met.
        UnmetSeeds: 'Id[]
        FactsOf: Func<'Id, Facts>
    }

/// R22.5: the members that a founder must account for, besides those that it polls.
[<Struct; NoEquality; NoComparison>]
type internal Census<'Id> =
    {
        /// The oldest instances of this service that match the filter, the oldest first. They need not have the job, and some may be silent.
        Instances: 'Id[]
        /// The silent members that had the job when they were last heard.
        SilentCandidates: 'Id[]
    }

/// R24.3, R24.7: what the rows of the witness say about one lease.
[<Struct; NoEquality; NoComparison>]
type internal Rows<'Id> =
    {
        /// The processes that renew their rows although they are not active or lack metadata, and that may belong to this service and
        /// want this lease.
        OutOfReach: 'Id[]
        /// Whether the reservations at the witness allow a claim. This is always true without a witness, and while the witness fails.
        IsAdmitted: bool
        /// The processes whose reservations forbid a claim.
        Reserving: 'Id[]
    }

/// R22.11: says that a voter has granted its last granted renewal once more.
[<Struct; NoEquality; NoComparison>]
type internal Repetition<'Id> =
    {
        Voter: 'Id
        /// When the repetition was sent.
        SentAt: HolderTime
        GrantedAt: AwakeTime
    }

/// R22.11: says that this member has granted a holder's renewal once more at the time `At`, without a step of the lease.
[<Struct; NoEquality; NoComparison>]
type internal OwnRepetition<'Id> = { Holder: 'Id; Renewal: Request<'Id>; At: AwakeTime }

/// All that a step reads besides its state and its event.
[<Struct; NoEquality; NoComparison>]
type internal LeaseInput<'Id> =
    {
        Now: AwakeTime
        HolderNow: HolderTime
        /// The time of day in milliseconds, from which lease numbers are made.
        TimeOfDay: int64
        Times: LeaseTimes
        /// The active members that have the job and match its filter, the oldest first.
        Candidates: 'Id[]
        Census: Census<'Id>
        Rows: Rows<'Id>
        Surroundings: Surroundings<'Id>
        /// R22.11: false while the transport has too many requests of other leases.
        MayPoll: bool
        /// When this member last granted a renewal again that the holder's transport repeats (R22.11).
        Standing: OwnRepetition<'Id> voption
        /// For a holder, the latest repetition of each voter.
        Repetitions: Repetition<'Id>[]
    }

/// Says what the answer to a request belongs to.
[<RequireQualifiedAccess; NoEquality; NoComparison>]
type internal Ticket =
    | OfRound of id: int64
    | OfRelease of isAwaited: bool

[<RequireQualifiedAccess; NoEquality; NoComparison>]
type internal LeaseEvent<'Id> =
    /// Time has passed, or the input has changed.
    | Tick
    | Requested of sender: 'Id * request: Request<'Id>
    | Answered of voter: 'Id * ticket: Ticket * reply: Reply<'Id> option
    | RenewalAnswered of voter: 'Id * renewal: Request<'Id> * sentAt: HolderTime * reply: Reply<'Id>
    | JobAdded
    | JobRemoved
    /// A run begins, unless the lease of that number has ended.
    | RunBegins of number: int64
    | RunEnded
    /// Asks that the first lease begin without the wait for `SettleTime`.
    | Hurried
    /// The job has failed repeatedly at this member, so the lease is to pass to the next member.
    | HandOver
    /// R22.13: the holder releases the lease to this voter, unless a run is under way.
    | MoveTo of successor: 'Id
    /// Asks whether that voter could take the lease now.
    | MayMoveTo of successor: 'Id
    /// R22.6: asks whether the holder may repeat a run that it last knew to be under way at that member.
    | MayRepeatRunOf of other: 'Id
    | Reported of progress: ILeaseProgress

[<RequireQualifiedAccess; NoEquality; NoComparison>]
type internal LeaseEffect<'Id> =
    /// Exactly one `Answered` with that ticket must follow.
    | Ask of voter: 'Id * request: Request<'Id> * ticket: Ticket
    /// The renewal is to be sent once a second, in place of any earlier one.
    | Renew of voter: 'Id * renewal: Request<'Id>
    | StopRenewing of voter: 'Id
    /// The reply to the request of this step. Without it, the request fails.
    | Answer of reply: Reply<'Id>
    /// The `RunBegins`, `HandOver` or `MoveTo` of this step has succeeded, or the answer to its question is yes.
    | Accepted
    /// A poll is due, and waits for `MayPoll`.
    | WantsToPoll
    | Founded of founding: Founding<'Id>
    /// R24.2: the witness is to be asked for this vote. If it is won, a later input says so.
    | AskForWitnessVote of tiebreaker: 'Id * witnessVote: int64
    /// R24.3: the witness is to find out which members renew their rows.
    | AskWhoRuns
    /// R22.5: the machines of these silent members are to be asked whether their ports are closed.
    | CheckPorts of members: 'Id[]

/// What the job needs to know after a step.
type internal LeaseSummary<'Id> =
    {
        Verdict: Verdict<'Id>
        /// R22.6: whether a quorum has this holder's last report.
        IsReported: bool
        /// Whether this member neither holds nor claims the lease, and awaits no answer to a release.
        IsReleased: bool
        /// Whether this member is the oldest candidate that is neither gone nor stopping.
        IsOldest: bool
        /// Whether the lease can be dropped, because no job uses it and no other member relies on this member's vote.
        IsUnused: bool
    }

[<Struct; NoEquality; NoComparison>]
type internal LeaseOutcome<'Id> =
    {
        State: LeaseState<'Id>
        Effects: LeaseEffect<'Id> list
        Summary: LeaseSummary<'Id>
        /// When the lease needs a `Tick`, unless another event comes first.
        DueAt: AwakeTime
    }

/// A callback that receives each step of a lease: the state before the step, the input, the event and the outcome.
type internal LeaseObserver<'Id> =
    delegate of LeaseState<'Id> * LeaseInput<'Id> * LeaseEvent<'Id> * LeaseOutcome<'Id> -> unit
