/// R22.5: decides whether this member may found a new electorate (list of voters), because no electorate exists, none of its voters can hold the lease, or no
/// quorum answers. A poll asks the members whether they would grant the lease. A rival is a process that may hold the lease but cannot be asked, and a stranger
/// is an active member whose metadata has not arrived.
module internal Swim.Core.Leases.Founder

open Swim.Core.Leases.Departures

/// How long a founder waits after a poll last showed a rival, because after a partition a rival is active before its current metadata has arrived.
[<Literal>]
let private ReturnTime = 6L * LeaseState.Second

let rec private replyIn (replies: struct ('Id * Reply<'Id> option) list) (other: 'Id) : Reply<'Id> option =
    match replies with
    | [] -> None
    | struct (sender, reply) :: rest -> if reply.IsSome && sender = other then reply else replyIn rest other

let replyOf (round: Round<'Id>) (other: 'Id) : Reply<'Id> option = replyIn round.Replies other

let hasGranted (round: Round<'Id>) (other: 'Id) : bool = replyOf round other |> Option.exists _.IsGranted

/// Whether a member that is not gone has refused the poll. A refusal means that the refusing member still hears a holder.
let isRefused (step: LeaseContext<'Id>) (poll: Round<'Id>) : bool =
    poll.Asked
    |> Array.exists (fun other ->
        replyOf poll other
        |> Option.exists (fun reply -> not (reply.IsGranted || isGone step other)))

/// Whether a holder may be running that does not hear this member. A holder that receives no packets still sends probes. This member therefore sees that holder
/// as active, never gets its metadata, and then declares it Down and is alone.
let mayBeUnheard (step: LeaseContext<'Id>) : bool =
    step.Surroundings.MayBeUnheard.Invoke()
    || (not step.Roster.Strangers.IsEmpty && step.Surroundings.IsAlone)

/// Returns the `known` members followed by the new ones of `present`, without the members for which `stays` is false.
let inline private updated
    (known: 'Id list)
    (present: 'Id[])
    ([<InlineIfLambda>] stays: 'Id -> bool)
    : 'Id list =
    let staying = if List.forall stays known then known else List.filter stays known
    let mutable added = []

    for other in present do
        if not (List.contains other known) && stays other then
            added <- other :: added

    if added.IsEmpty then staying else staying @ List.rev added

/// Records the members that a first electorate must include, and since when this member is the oldest candidate, which founds that electorate.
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

        let seen = updated roster.Seen step.FirstCandidates isMember
        let older = strangers |> Array.filter (fun other -> step.Is(Facts.Older, other))
        let isNew (other: 'Id) : bool = not (Array.contains other roster.OlderStrangers)

        step.Roster <-
            { roster with
                Seen = seen
                Met = updated roster.Met [||] (fun other -> List.contains other seen)
                Strangers = updated roster.Strangers strangers isStranger
                OlderStrangers = older
                StrangerAt = if Array.exists isNew older then step.Now else roster.StrangerAt
            }
    elif not (roster.Seen.IsEmpty && roster.Strangers.IsEmpty) then
        step.Roster <- { roster with Seen = []; Met = []; Strangers = [] }

    if step.Pace.IsHurried && not isNeeded then
        step.Pace <- { step.Pace with IsHurried = false }

    if isOldest <> roster.OldestSince.IsSome then
        step.Roster <- { step.Roster with OldestSince = if isOldest then Some step.Now else None }

let hurry (step: LeaseContext<'Id>) : unit =
    if not step.Pace.IsHurried && needsFirstElectorate step then
        step.Pace <-
            { step.Pace with
                IsHurried = true
                PollAt = AwakeTime.Min(step.Pace.PollAt, step.Now)
            }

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
    if step.State.Electorate.IsSome && step.Now.Since step.Roster.NewsAt < LeaseState.PauseTime then
        0L
    else
        // An older member whose metadata is late may hold the lease, so even a hurried member waits while such a member is active.
        match step.Surroundings.HasOlderStranger, step.Pace.IsHurried with
        | true, false -> 3L * step.Times.SettleTime
        | false, true -> 0L
        | _ -> step.Times.SettleTime

/// Whether this member has been the oldest candidate for long enough. The wait restarts when an older stranger appears, as at the end of a partition, because
/// the stranger's metadata needs time to arrive.
let private hasSettled (step: LeaseContext<'Id>) : bool =
    let ticks = settleTicks step

    step.HasLasted(step.Roster.OldestSince, ticks)
    && not (step.Surroundings.HasOlderStranger && step.Now.Since step.Roster.StrangerAt < ticks)

let private hasOutlastedRivals (step: LeaseContext<'Id>) : bool =
    step.Now.Since step.Pace.RivalAt >= min ReturnTime step.Times.SettleTime

/// Whether this member may make the first electorate.
let private mayBegin (step: LeaseContext<'Id>) (poll: Round<'Id>) : bool =
    let voters = (firstVoters step).Members

    // Half is not enough, because a silent member may be older, and make itself the tiebreaker.
    let hasMajority = 2 * (Array.filter (hasGranted poll) voters).Length > voters.Length

    hasSettled step
    && hasMajority
    && not (mayBeUnheard step)
    && Array.forall (hasGranted poll) step.FirstCandidates
    && (Rivals.silent step (hasGranted poll)).Length = 0
    && hasOutlastedRivals step

/// Whether this member may replace voters that are all gone or no longer have the job. Each remaining voter must grant the poll, because voters that missed the
/// change could elect a second holder when they have the job again.
let private mayInherit (step: LeaseContext<'Id>) (poll: Round<'Id>) (old: LeaseVoters<'Id>) : bool =
    let others = step.Voters |> Array.filter (fun voter -> voter <> step.Self)

    step.Roster.OldestSince.IsSome
    && old.Members |> Array.forall (fun voter -> isGone step voter || hasNoJob step voter)
    && Array.append step.FirstCandidates others
       |> Array.forall (fun other -> isGone step other || hasGranted poll other)

/// R22.8: returns the members that have not granted a poll, if an operator has removed all of them and none has answered.
///
/// A removed voter does not count as gone, because the operator may be wrong. Counting it as gone would shrink the quorum of each member that has heard of the
/// removal, and would spread to the others for good. A removal only ends the two long waits for a silent voter. So every promise still holds, and a wrong
/// removal gives two holders only if the removed members have a quorum without the members that answer.
let private onlyRemoved (step: LeaseContext<'Id>) (poll: Round<'Id>) : 'Id[] option =
    let isFirst = needsFirstElectorate step
    let rivals = if isFirst then Rivals.silent step (hasGranted poll) else [||]

    let ofInterest = ResizeArray()
    forEachOfInterest step ofInterest.Add

    let missing =
        Array.concat [ ofInterest.ToArray(); poll.Asked; rivals ]
        |> Array.filter (fun other -> not (isGone step other || hasGranted poll other))
        |> Array.distinct

    let isSilent (other: 'Id) : bool = step.Is(Facts.Removed, other) && (replyOf poll other).IsNone

    let isInDoubt = isFirst && (step.Surroundings.MayBeUnheard.Invoke() || not (hasSettled step))

    // A voter that has just gone may have promised itself to a removed holder, whose lease then still runs.
    let isOutlasted (voter: 'Id) : bool =
        voter = step.Self
        || not (isGone step voter)
        || step.Now.Since(goneAt step voter) >= Voting.longestPromise step

    if
        missing.Length > 0
        && Array.forall isSilent missing
        && not isInDoubt
        && Array.forall isOutlasted step.Voters
    then
        Some missing
    else
        None

/// R24.3: returns the voters that have not answered the poll but still renew their rows at the witness. Even a single such voter may hold the lease, because
/// its side of a partition may have had a quorum and then shrunk.
let private runningVoters (step: LeaseContext<'Id>) (poll: Round<'Id>) : 'Id[] =
    step.Voters
    |> Array.filter (fun voter ->
        not (isGone step voter) && (replyOf poll voter).IsNone && step.Is(Facts.RenewsRow, voter))

/// R24.3: the processes for which this member waits because the witness shows that they run.
let runningElsewhere (step: LeaseContext<'Id>) (poll: Round<'Id>) : 'Id[] =
    Rivals.shownByWitness step |> Array.append (runningVoters step poll) |> Array.distinct

/// R22.8: returns the seeds at which an unknown instance may be running, if only those seeds keep this member from continuing without the removed voters.
let unmetSeeds (step: LeaseContext<'Id>) (poll: Round<'Id>) : 'Id[] =
    if step.Surroundings.UnmetSeeds.Length > 0 && (onlyRemoved step poll).IsSome then
        step.Surroundings.UnmetSeeds
    else
        [||]

/// Records when a poll last showed a possible rival, and asks the witness and the machines of silent members for evidence about the rivals.
let private noteRivals (step: LeaseContext<'Id>) (poll: Round<'Id>) : unit =
    let isFirst = needsFirstElectorate step
    let isSilent (voter: 'Id) : bool = (replyOf poll voter).IsNone && not (isGone step voter)
    let running = runningElsewhere step poll

    let silent =
        (if isFirst then Rivals.silent step (hasGranted poll) else [||])
        |> Array.filter (fun other -> not (step.Is(Facts.Removed, other)))

    if (isFirst || Array.exists isSilent step.Voters) && step.Is(Facts.HasWitness, step.Self) then
        step.Emit LeaseEffect.AskWhoRuns

    if silent.Length > 0 && not step.Surroundings.IsStrict then
        step.Emit(LeaseEffect.CheckPorts silent)

    if silent.Length + running.Length + (unmetSeeds step poll).Length > 0 then
        step.Pace <- { step.Pace with RivalAt = step.Now }

    // A process that is no voter may only be starting, so it does not make the wait for `MaxPartitionTime` begin again.
    if (if isFirst then running else runningVoters step poll).Length > 0 then
        step.Pace <- { step.Pace with WaitingSince = Some step.Now }
    elif running.Length > 0 then
        step.Pace <- { step.Pace with BlockedAt = step.Now }

let private noteElders (step: LeaseContext<'Id>) (answering: 'Id[]) : unit =
    let mayGoAlone (other: 'Id) : bool = not (step.Is(Facts.Left, other) || step.Is(Facts.Ended, other))

    let silent =
        step.Pace.Elders
        |> List.filter (fun (other, _) -> mayGoAlone other && not (Array.contains other answering))

    let elders = [ for other in answering -> other, step.Now ] @ silent
    step.Pace <- { step.Pace with Elders = List.truncate Electorate.MaxVoters elders }

/// Records the signs in a poll that another holder may exist: an older member or the last holder is silent, or a member has refused.
let noteDoubts (step: LeaseContext<'Id>) (poll: Round<'Id>) : unit =
    let older = step.Candidates |> Array.takeWhile (fun other -> other <> step.Self)
    let tiebreaker = step.State.Electorate |> Option.bind _.Voters.Tiebreaker

    let lastHolder =
        step.Candidates |> Array.filter (fun other -> Option.contains other tiebreaker)

    let isSilent (other: 'Id) : bool = (replyOf poll other).IsNone

    if Array.exists isSilent (Array.append older lastHolder) then
        step.Pace <- { step.Pace with BlockedAt = step.Now }

    if isRefused step poll then
        step.Pace <- { step.Pace with WaitingSince = Some step.Now }

    noteElders step (Array.filter (isSilent >> not) older)
    noteRivals step poll

/// Whether the silent voters have been silent for long enough, or cannot have a holder. They can have a holder if they outnumber the voters that answer, or if
/// one of them is older and continues alone. The holder's last renewal does not tell since when they are silent, because the holder may have been lost some
/// seconds before a partition began.
let private hasOutlastedVoters (step: LeaseContext<'Id>) (poll: Round<'Id>) (maxPartitionTime: int64) : bool =
    let answering, silent =
        step.Voters
        |> Array.filter (isGone step >> not)
        |> Array.partition (fun voter -> (replyOf poll voter).IsSome)

    let isLongSilent (voter: 'Id) : bool =
        step.Is(Facts.Removed, voter)
        || step.Vote.Heard |> Option.exists (fun (struct (holder, _)) -> holder = voter)
        || step.Now.Since(timeIn step.Roster.Doubted voter) >= maxPartitionTime

    let recent = Array.filter (isLongSilent >> not) silent
    let hasOlder = recent |> Array.exists (fun voter -> step.Is(Facts.Older, voter))

    step.HasLasted(step.Pace.WaitingSince, maxPartitionTime)
    || (recent.Length <= answering.Length && not hasOlder)

/// Whether this member has waited long enough for a quorum, and no member that it cannot ask may be the holder.
let private mayGoAlone (step: LeaseContext<'Id>) (poll: Round<'Id>) (maxPartitionTime: int64) : bool =
    // The last renewal may have come a little before the fault began.
    let wait = maxPartitionTime + 2L * LeaseState.RenewalPeriod

    // A member that has heard a holder has polled only since its promise ended.
    let polling = if step.Vote.Heard.IsNone then wait else wait - step.Times.PromiseTime

    let hasWaited (reply: Reply<'Id>) : bool =
        reply.IsGranted && reply.SinceHolder |> Option.forall (fun since -> since >= wait)

    // An older member that was cut off during the wait continues alone when its own wait ends.
    let isOutlasted (elder: 'Id, answeredAt: AwakeTime) : bool =
        (replyOf poll elder).IsSome
        || step.Is(Facts.Removed, elder)
        || step.Now.Since answeredAt >= wait

    step.HasLasted(step.Pace.WaitingSince, max polling step.Times.SettleTime)
    && hasOutlastedVoters step poll maxPartitionTime
    && List.forall isOutlasted step.Pace.Elders
    && step.Now.Since step.Pace.BlockedAt >= step.Times.SettleTime
    && poll.Asked
       |> Array.forall (fun other -> isGone step other || Option.forall hasWaited (replyOf poll other))

/// Returns the electorate that this member may found after a poll without a quorum, or None if the member must wait.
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
    | Some { Voters = old } when not isFirst && mayInherit step poll old ->
        if Array.forall (isGone step) old.Members then
            anew willing Grounds.NoVoters
        else
            Some { First = willing; Before = old; Grounds = Grounds.NoVoters }
    | _ when not (Rivals.isClearedByWitness step) -> None
    | _ when isFirst && mayBegin step poll -> anew (firstVoters step) Grounds.NoVoters
    | _ ->
        match onlyRemoved step poll with
        | Some removed when step.Surroundings.UnmetSeeds.Length = 0 && hasOutlastedRivals step ->
            anew willing (Grounds.WithoutRemoved removed)
        | _ when step.Surroundings.IsStrict -> None
        | _ when Option.exists (mayGoAlone step poll) step.Times.MaxPartitionTime ->
            anew willing Grounds.Alone
        | _ -> None
