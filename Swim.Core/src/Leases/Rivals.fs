/// R22.5, R22.9, R24.3: finds the rivals, which are the processes that may hold the lease although this member cannot ask them.
///
/// Nothing durable records that a lease exists. So before a member makes a new electorate, it accounts for each process that it knows of from
/// any source: the instances that membership has shown to it, and the rows of the witness. A process is harmless if it answers, has ended,
/// or is outnumbered and therefore cannot have begun a lease itself.
module internal Swim.Core.Leases.Rivals

open Swim.Core.Leases.Departures

/// Whether `isAmong` holds for more than half of the instances, or for half including the oldest. Both sides of a partition count the same instances, so at
/// most one side passes this test.
let private areMostInstances (step: LeaseContext<'Id>) (isAmong: 'Id -> bool) : bool =
    let instances = step.Census.Instances |> Array.filter (isGone step >> not)

    let all: LeaseVoters<'Id> =
        {
            Members = instances
            Tiebreaker = Array.tryHead instances
            WitnessVote = None
        }

    Electorate.hasQuorum [||] isAmong (fun _ -> true) all

/// The silent members of the job that have never talked to this one. Each may have begun a lease without knowing that this member has the job.
let private unmet (step: LeaseContext<'Id>) : 'Id[] =
    step.Census.SilentCandidates
    |> Array.filter (fun other -> not (isGone step other || List.contains other step.Roster.Met))

/// Returns the members whose silence forbids a first electorate.
///
/// An instance without the job cannot be polled, so it counts as reached while it is active. That rule is off while any instance is suspect, because at the
/// start of a partition some instances have not been probed yet. The rule is also off during a roll call (R14.7), because a member that is cut off alone
/// suspects only the target of its first failed probe, which need not be an instance.
let silent (step: LeaseContext<'Id>) (hasGranted: 'Id -> bool) : 'Id[] =
    let instances = step.Census.Instances
    let isSuspected (other: 'Id) : bool = step.Is(Facts.Suspected, other)
    let isInDoubt = step.Surroundings.IsCallingRoll || Array.exists isSuspected instances

    let isReached (other: 'Id) : bool =
        other = step.Self || hasGranted other || (step.Is(Facts.Active, other) && not isInDoubt)

    if areMostInstances step isReached then
        unmet step
    else
        instances
        |> Array.filter (fun other -> not (isReached other || isGone step other))
        |> Array.append (unmet step)
        |> Array.distinct

/// R24.3: returns the unreachable processes that still renew their rows at the witness, and that forbid a new electorate.
///
/// A member yields to each older process, so that only the side with the oldest process can begin a lease. The member also yields to each process that may have
/// a lease from before the partition: its own voters, members of the job that it has never met, and the possible successors of all these.
let shownByWitness (step: LeaseContext<'Id>) : 'Id[] =
    let knowsVoters = step.State.Electorate.IsSome

    let mayHaveLease (other: 'Id) : bool =
        if step.Is(Facts.Watched, other) || Array.contains other step.Voters then
            knowsVoters || Array.contains other (unmet step)
        else
            step.Is(Facts.MayBeHeir, other)

    step.Rows.OutOfReach
    |> Array.filter (fun other -> step.Is(Facts.Older, other) || mayHaveLease other)

/// R24.3: whether the witness shows no rival. The result is false while a working witness has not yet shown which rows are renewed.
let isClearedByWitness (step: LeaseContext<'Id>) : bool =
    not step.Surroundings.IsWitnessUndecided && (shownByWitness step).Length = 0

/// R24.7: a holder's reservation stays for this long after its last renewal. That covers `SuccessionTime`, and the five seconds within which a
/// successor stores its own reservation or finds that its witness has failed.
[<Literal>]
let ReservationLingerTime = 8L * LeaseState.Second

/// R24.7: for this long after a holder's renewal, the holder's reservation also allows the claim of a successor.
[<Literal>]
let private SuccessionTime = 3L * LeaseState.Second

/// R24.7: whether the reservations allow a claim after this poll.
let isAdmitted (step: LeaseContext<'Id>) (poll: Round<'Id>) : bool =
    let followsHolder (struct (_, reply): struct ('Id * Reply<'Id> option)) : bool =
        reply
        |> Option.bind _.SinceHolder
        |> Option.exists (fun since -> since < SuccessionTime - step.Now.Since poll.BeganAt)

    step.Rows.IsAdmitted || List.exists followsHolder poll.Replies

/// R22.9: returns the former voters that run but are unreachable, if one of them was wrongly believed to have ended and they may be a quorum of the former
/// list.
let revived (step: LeaseContext<'Id>) : 'Id[] =
    let former = step.Roster.FormerVoters

    if former |> Array.exists (fun voter -> step.Is(Facts.Refuted, voter)) then
        let hasEnded (voter: 'Id) : bool = step.Is(Facts.Ended, voter) || step.Is(Facts.Left, voter)
        let counted = former |> Array.filter (hasEnded >> not)

        let running =
            counted
            |> Array.filter (fun voter ->
                step.Is(Facts.Refuted, voter) || Array.contains voter step.Rows.OutOfReach)

        if 2 * running.Length >= counted.Length then running else [||]
    else
        [||]
