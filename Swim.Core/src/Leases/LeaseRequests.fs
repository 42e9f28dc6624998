namespace Swim.Core.Leases

/// The members whose answers count for a lease.
[<ReferenceEquality>]
type internal LeaseVoters<'Id> =
    {
        Members: 'Id[]
        /// The voter that breaks a tie: exactly half of the voters are a quorum if this voter is among them.
        Tiebreaker: 'Id option
        /// R24.2: the tiebreaker's vote at the witness. With one, a half wins only for the member that has won this vote.
        WitnessVote: int64 option
    }

/// R22.3: one version of the list of voters. Only a holder changes it.
[<ReferenceEquality>]
type internal LeaseElectorate<'Id> =
    {
        /// The lease number of the holder that has made this version.
        Number: int64
        /// How many changes that holder has made to the list.
        Change: int
        Voters: LeaseVoters<'Id>
        /// The voters before a change, while the change is joint, which means that a quorum of both lists is needed.
        Previous: LeaseVoters<'Id> option
    }

/// R22.6: how far the schedule of a job is done. The lease only orders these reports and passes them on.
type internal ILeaseProgress =
    /// The lease number of the holder that has made the report.
    abstract Number: int64
    /// Counts the reports of that holder.
    abstract Sequence: int64

/// What each request and each reply tells the other member.
[<ReferenceEquality>]
type internal News<'Id> =
    {
        Electorate: LeaseElectorate<'Id> option
        Left: 'Id[]
        Ended: 'Id[]
        Progress: ILeaseProgress option
        /// Whether the sender no longer runs the job, although it still votes.
        IsStopping: bool
    }

/// The values are those of the wire format.
type internal RequestKind =
    /// Asks whether a claim would be granted. The reply promises nothing.
    | Poll = 0uy
    | Claim = 1uy
    | Renew = 2uy
    | Release = 3uy

[<ReferenceEquality>]
type internal Request<'Id> =
    {
        Kind: RequestKind
        /// The number that is claimed, renewed or released.
        Number: int64
        /// The ticks for which a grant binds the receiver.
        PromiseTime: int64
        News: News<'Id>
        /// For a release, the member that is to claim the lease.
        Successor: 'Id option
        /// The number of the last lease that the sender knows to be released.
        Released: int64
    }

[<ReferenceEquality>]
type internal Reply<'Id> =
    {
        /// For a poll, whether a claim would be granted.
        IsGranted: bool
        HighestNumber: int64
        /// The ticks since the sender last heard a holder, if it ever has.
        SinceHolder: int64 option
        /// Whether a run of the job is under way at the sender.
        IsRunning: bool
        News: News<'Id>
    }

module internal Electorate =

    /// The most voters that a lease has. The number must not grow with the cluster, because the holder renews its lease at each voter.
    [<Literal>]
    let MaxVoters = 31

    /// The voters of both lists.
    let members (electorate: LeaseElectorate<'Id> option) : 'Id[] =
        match electorate with
        | None -> [||]
        | Some { Voters = voters; Previous = None } -> voters.Members
        | Some { Voters = voters; Previous = Some previous } ->
            let isDropped (voter: 'Id) : bool = not (Array.contains voter voters.Members)

            if Array.exists isDropped previous.Members then
                Array.append voters.Members (Array.filter isDropped previous.Members)
            else
                voters.Members

    let isNewer (one: LeaseElectorate<'Id> option) (other: LeaseElectorate<'Id> option) : bool =
        match one, other with
        | None, _ -> false
        | _, None -> true
        | Some one, Some other ->
            one.Number > other.Number || (one.Number = other.Number && one.Change > other.Change)

    /// Whether `isWon` holds for the current list of voters, and during a change also for the previous list.
    let inline forBoth
        ([<InlineIfLambda>] isWon: LeaseVoters<'Id> -> bool)
        (electorate: LeaseElectorate<'Id>)
        : bool =
        isWon electorate.Voters && Option.forall isWon electorate.Previous

    /// The lists of voters that have a witness vote, each as its tiebreaker and that witness vote.
    let witnessVotes (electorate: LeaseElectorate<'Id> option) : ('Id * int64) list =
        let ofList (voters: LeaseVoters<'Id>) : ('Id * int64) list =
            match voters.Tiebreaker, voters.WitnessVote with
            | Some tiebreaker, Some witnessVote -> [ tiebreaker, witnessVote ]
            | _ -> []

        match electorate with
        | None -> []
        | Some { Voters = voters; Previous = None } -> ofList voters
        | Some { Voters = voters; Previous = Some previous } -> ofList voters @ ofList previous

    /// R22.2: whether more than half of the voters that count have granted, or exactly half with the tiebreaker or the witness vote.
    let hasQuorum
        (wonWitnessVotes: int64[])
        (hasGranted: 'Id -> bool)
        (counts: 'Id -> bool)
        (voters: LeaseVoters<'Id>)
        : bool =
        let mutable all = 0
        let mutable granting = 0
        let mutable hasTiebreaker = false

        for voter in voters.Members do
            if counts voter then
                all <- all + 1

                if hasGranted voter then
                    granting <- granting + 1
                    hasTiebreaker <- hasTiebreaker || Option.contains voter voters.Tiebreaker

        let hasTie =
            match voters.WitnessVote with
            | Some witnessVote -> Array.contains witnessVote wonWitnessVotes
            | None -> hasTiebreaker

        all = 0 || 2 * granting > all || (2 * granting = all && hasTie)

    let haveSameMembers (one: LeaseVoters<'Id>) (other: LeaseVoters<'Id>) : bool =
        obj.ReferenceEquals(one.Members, other.Members)
        || (one.Members |> Array.forall (fun voter -> Array.contains voter other.Members)
            && other.Members |> Array.forall (fun voter -> Array.contains voter one.Members))

    let areSame (one: LeaseVoters<'Id>) (other: LeaseVoters<'Id>) : bool =
        one.Tiebreaker = other.Tiebreaker
        && one.WitnessVote = other.WitnessVote
        && haveSameMembers one other
