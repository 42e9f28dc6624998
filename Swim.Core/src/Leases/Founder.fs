/// R22.5: a member makes a new electorate, because there is none, none of its voters can hold the lease, or no quorum answers.
module internal Swim.Core.Leases.Founder

open Swim.Core.Leases.Departures

let replyOf (round: Round<'Id>) (other: 'Id) : Reply<'Id> option =
    round.Replies
    |> List.tryPick (fun (struct (sender, reply)) -> if sender = other then reply else None)

let hasGranted (round: Round<'Id>) (other: 'Id) : bool = replyOf round other |> Option.exists _.IsGranted

/// Whether a member that is not gone has refused, which says that it still hears a holder.
let isRefused (step: LeaseContext<'Id>) (poll: Round<'Id>) : bool =
    poll.Asked
    |> Array.exists (fun other ->
        replyOf poll other
        |> Option.exists (fun reply -> not (reply.IsGranted || isGone step other)))

/// Whether a holder may be running that does not hear this member. A holder that receives no packets still sends probes. So it
/// becomes active here, never sends its metadata, and is then declared Down, which leaves this member alone.
let mayBeUnheard (step: LeaseContext<'Id>) : bool =
    step.Surroundings.MayBeUnheard
    || (not step.Roster.Strangers.IsEmpty && step.Surroundings.IsAlone)

let private updated (known: 'Id list) (present: 'Id[]) (stays: 'Id -> bool) : 'Id list =
    if
        present |> Array.forall (fun other -> List.contains other known)
        && List.forall stays known
    then
        known
    else
        known @ List.ofArray present |> List.distinct |> List.filter stays

/// Notes whom a first electorate must include, and since when this member is the one to make it.
let noteMembers (step: LeaseContext<'Id>) : unit =
    let roster = step.Roster
    let isNeeded = needsFirstElectorate step

    let oldest =
        step.Candidates
        |> Array.tryFind (fun other -> other = step.Self || not (isStopping step other))

    let isOldest = Option.contains step.Self oldest

    if isNeeded then
        let strangers = Array.truncate Electorate.MaxVoters step.Surroundings.Strangers

        // A strict member must not wait for each process of an instance that restarts again and again.
        let isThere (other: 'Id) : bool =
            not (isGone step other || step.Is(Facts.Left, other) || step.Is(Facts.Superseded, other))

        let isMember (other: 'Id) : bool = isThere other && not (isBystander step other)
        let isStranger (other: 'Id) : bool = isThere other && step.Is(Facts.LacksMetadata, other)

        step.Roster <-
            { roster with
                Seen = updated roster.Seen step.FirstCandidates isMember
                Strangers = updated roster.Strangers strangers isStranger
            }
    elif not (roster.Seen.IsEmpty && roster.Strangers.IsEmpty) then
        step.Roster <- { roster with Seen = []; Strangers = [] }

    if step.Pace.IsHurried && not isNeeded then
        step.Pace <- { step.Pace with IsHurried = false }

    if isOldest <> roster.OldestSince.IsSome then
        step.Roster <- { step.Roster with OldestSince = if isOldest then Some step.Now else None }

let hurry (step: LeaseContext<'Id>) : unit =
    if not step.Pace.IsHurried && needsFirstElectorate step then
        step.Pace <- { step.Pace with IsHurried = true; PollAt = min step.Pace.PollAt step.Now }

let private ledBySelf (step: LeaseContext<'Id>) (members: 'Id[]) : LeaseVoters<'Id> =
    {
        Members = Array.truncate Electorate.MaxVoters members
        Tiebreaker = Some step.Self
        WitnessVote = None
    }

let private firstVoters (step: LeaseContext<'Id>) : LeaseVoters<'Id> =
    let others =
        step.Roster.Seen
        |> List.filter (fun other -> other <> step.Self && not (isStopping step other))

    ledBySelf step (List.toArray (step.Self :: others))

/// How long this member must have been the oldest before it makes the first electorate.
let private settleTicks (step: LeaseContext<'Id>) : int64 =
    // A member that has just talked to the last voters knows the cluster.
    if step.State.Electorate.IsSome && step.Now - step.Roster.NewsAt < LeaseState.PauseTime then
        0L
    else
        // An older member whose metadata is late may hold the lease, so even a request for a run must wait beside it.
        match step.Surroundings.HasOlderStranger, step.Pace.IsHurried with
        | true, false -> 3L * step.Times.SettleTime
        | false, true -> 0L
        | _ -> step.Times.SettleTime

/// Whether this member may make the first electorate.
let private mayBegin (step: LeaseContext<'Id>) (poll: Round<'Id>) : bool =
    let voters = (firstVoters step).Members

    // Half is not enough, because a silent member may be older, and make itself the tiebreaker.
    let hasMajority = 2 * (Array.filter (hasGranted poll) voters).Length > voters.Length

    step.HasLasted(step.Roster.OldestSince, settleTicks step)
    && hasMajority
    && not (mayBeUnheard step)
    && Array.forall (hasGranted poll) step.FirstCandidates

/// Whether no voter has the job any more. They must all learn of the change, or they could elect a second holder when they have it again.
let private mayInherit (step: LeaseContext<'Id>) (poll: Round<'Id>) (old: LeaseVoters<'Id>) : bool =
    let others = step.Voters |> Array.filter (fun voter -> voter <> step.Self)

    step.Roster.OldestSince.IsSome
    && old.Members |> Array.forall (fun voter -> isGone step voter || hasNoJob step voter)
    && Array.append step.FirstCandidates others
       |> Array.forall (fun other -> isGone step other || hasGranted poll other)

/// R22.8: the members that have not granted a poll, if all of them were removed and are silent.
///
/// A removed voter does not count as gone. That would shrink the quorum of each member that has heard of the removal, and spread to
/// the others for good, although the operator may be wrong. A removal only ends the two long waits for a silent voter. So every promise
/// still holds, and a wrong removal gives two holders only if the removed members have a quorum without those that answer.
let private onlyRemoved (step: LeaseContext<'Id>) (poll: Round<'Id>) : 'Id[] option =
    let missing =
        Array.append (List.toArray (ofInterest step)) poll.Asked
        |> Array.filter (fun other -> not (isGone step other || hasGranted poll other))
        |> Array.distinct

    let isSilent (other: 'Id) : bool = step.Is(Facts.Removed, other) && (replyOf poll other).IsNone

    let isInDoubt =
        needsFirstElectorate step
        && (step.Surroundings.MayBeUnheard || step.Roster.OldestSince.IsNone)

    // A voter that has just gone may have promised itself to a removed holder, whose lease then still runs.
    let isOutlasted (voter: 'Id) : bool =
        voter = step.Self
        || not (isGone step voter)
        || step.Now - goneAt step voter >= Voting.longestPromise step

    if
        missing.Length > 0
        && Array.forall isSilent missing
        && not isInDoubt
        && Array.forall isOutlasted step.Voters
    then
        Some missing
    else
        None

/// R24.3: the members that the witness shows to be running out of this one's reach. Even one voter may hold the lease, because its
/// side may have had a quorum and then shrunk. A member that knows no voters, as after a restart, yields only to older ones, so that of
/// several such members one continues.
let runningElsewhere (step: LeaseContext<'Id>) (poll: Round<'Id>) : 'Id[] =
    if needsFirstElectorate step then
        step.Surroundings.OlderOutOfReach
    else
        step.Voters
        |> Array.filter (fun voter ->
            not (isGone step voter) && (replyOf poll voter).IsNone && step.Is(Facts.RenewsRow, voter))

/// Notes what a poll shows about holders that this member cannot ask, or that others still hear.
let noteDoubts (step: LeaseContext<'Id>) (poll: Round<'Id>) : unit =
    let older = step.Candidates |> Array.takeWhile (fun other -> other <> step.Self)
    let tiebreaker = step.State.Electorate |> Option.bind _.Voters.Tiebreaker

    let lastHolder =
        step.Candidates |> Array.filter (fun other -> Option.contains other tiebreaker)

    let isSilent (other: 'Id) : bool = (replyOf poll other).IsNone

    if Array.exists isSilent (Array.append older lastHolder) then
        step.Pace <- { step.Pace with BlockedAt = step.Now }

    let isAnySilent =
        if needsFirstElectorate step then
            mayBeUnheard step
        else
            step.Voters |> Array.exists (fun voter -> isSilent voter && not (isGone step voter))

    if isAnySilent && step.Is(Facts.HasWitness, step.Self) then
        step.Emit LeaseEffect.AskWhoRuns

    if isRefused step poll || (runningElsewhere step poll).Length > 0 then
        step.Pace <- { step.Pace with WaitingSince = Some step.Now }

/// Whether this member has waited long enough for a quorum, and no member that it cannot ask may be the holder.
let private mayGoAlone (step: LeaseContext<'Id>) (poll: Round<'Id>) (maxPartitionTime: int64) : bool =
    // The last renewal may have come a little before the fault began.
    let wait = maxPartitionTime + 2L * LeaseState.RenewalPeriod

    // A member that has heard a holder has polled only since its promise ended.
    let polling = if step.Vote.Heard.IsNone then wait else wait - step.Times.PromiseTime

    let hasWaited (reply: Reply<'Id>) : bool =
        reply.IsGranted && reply.SinceHolder |> Option.forall (fun since -> since >= wait)

    step.HasLasted(step.Pace.WaitingSince, max polling step.Times.SettleTime)
    && step.Now - step.Pace.BlockedAt >= step.Times.SettleTime
    && poll.Asked
       |> Array.forall (fun other -> isGone step other || Option.forall hasWaited (replyOf poll other))

/// The electorate that this member may found after a poll without a quorum.
let after (step: LeaseContext<'Id>) (poll: Round<'Id>) : Founding<'Id> option =
    let isWilling (other: 'Id) : bool =
        hasGranted poll other && (other = step.Self || not (hasNoJob step other))

    let willing = ledBySelf step (Array.filter isWilling poll.Asked)
    let isFirst = needsFirstElectorate step

    let anew (voters: LeaseVoters<'Id>) (grounds: Grounds<'Id>) : Founding<'Id> option =
        Some
            {
                First = voters
                Before = { voters with Tiebreaker = None }
                Grounds = grounds
            }

    match step.State.Electorate with
    | _ when isFirst && mayBegin step poll -> anew (firstVoters step) Grounds.NoVoters
    | Some { Voters = old } when not isFirst && mayInherit step poll old ->
        if Array.forall (isGone step) old.Members then
            anew willing Grounds.NoVoters
        else
            Some { First = willing; Before = old; Grounds = Grounds.NoVoters }
    | _ ->
        match onlyRemoved step poll with
        | Some removed -> anew willing (Grounds.WithoutRemoved removed)
        | None when step.Surroundings.IsStrict -> None
        | None when Option.exists (mayGoAlone step poll) step.Times.MaxPartitionTime ->
            anew willing Grounds.Alone
        | None -> None
