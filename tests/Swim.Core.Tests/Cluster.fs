namespace Swim.Core.Tests

open System
open System.Collections.Generic
open System.Runtime.ExceptionServices
open Expecto
open Swim
open Swim.Core

/// What the virtual clock brings.
type private ScheduledEvent =
    | Arrival of Packet<TestId>
    /// A timer of one run of the member at an address; a restart is another run.
    | Firing of address: int * run: int * Timer<TestId>

/// What happens in a cluster, for a test that follows it.
[<NoEquality; NoComparison>]
type ClusterEvent =
    | Started of TestId
    | Crashed of TestId
    /// A member took a step; the identity is that before the step.
    | Stepped of TestId * Event<TestId> * Effects<TestId>
    /// A packet was sent; it arrives after each of these delays. None: it is lost.
    | Posted of Packet<TestId> * delays: TimeSpan list
    /// A packet arrived where no member runs.
    | Undelivered of Packet<TestId>

/// One run of a member: the driver takes its steps by the core.
type private RunningMember = { Run: int; Core: CheckedMember; Driver: MemberDriver<TestId> }

/// A few members, each with a driver, a network that passes their packets on, and a clock that jumps to whatever
/// comes next. Everything that is random comes from the random seed.
[<Sealed>]
type Cluster(rules: Rules<TestId>, randomSeed: uint64) =

    let dice = Dice(randomSeed)
    let members = Dictionary<int, RunningMember>()
    let runs = Dictionary<int, int>()
    let lastIdentities = Dictionary<int, TestId>()
    let queue = PriorityQueue<ScheduledEvent, struct (TimeSpan * int64)>()
    let sent = ResizeArray<Packet<TestId>>()
    let taken = ResizeArray<Effect<TestId>>()
    let mutable now = TimeSpan.Zero
    let mutable order = 0L

    let enqueue scheduled (after: TimeSpan) =
        order <- order + 1L
        queue.Enqueue(scheduled, struct (now + after, order))

    /// How long packets travel, in milliseconds; unequal delays reorder them.
    member val Delay = struct (1, 20) with get, set
    /// Packets that never arrive, chosen by the test.
    member val Blocks: Packet<TestId> -> bool = (fun _ -> false) with get, set
    /// Is told of all that happens, as it happens: of a step before its packets are sent.
    member val Follow: ClusterEvent -> unit = ignore with get, set

    member _.Now = now
    /// All packets that were sent so far, lost ones included.
    member _.Sent: Packet<TestId> list = List.ofSeq sent

    /// The addresses where a member runs.
    member _.Running: int list = members.Keys |> Seq.sort |> List.ofSeq

    member _.Item
        with get (address: int): CheckedMember = members[address].Core

    member private cluster.Post(packet: Packet<TestId>) =
        sent.Add packet

        let delays =
            if cluster.Blocks packet then
                []
            else
                let struct (shortest, longest) = cluster.Delay
                [ TimeSpan.FromMilliseconds(float (dice.Between(shortest, longest))) ]

        for delay in delays do
            enqueue (Arrival packet) delay

        cluster.Follow(Posted(packet, delays))

    /// Carries out the effects of one run of a member.
    member private cluster.HandlerOf(address: int, run: int) =
        { new IEffectHandler<TestId> with
            member _.Send packet =
                cluster.Post packet
                SwimError.None

            member _.Schedule(timer, after) = enqueue (Firing(address, run, timer)) after
            member _.Notify _ = ()
            member _.Deliver _ = ()
            member _.Offer(_, _) = Stale

            member _.OfferFailed failure = ExceptionDispatchInfo.Throw failure
        }

    /// Sees every step that a driver takes.
    member private cluster.Observer =
        { new IStepObserver<TestId> with
            member _.Observe rules = rules
            member _.Stepping() = ()

            member _.Stepped(before, event, _, effects) =
                taken.AddRange effects
                cluster.Follow(Stepped(before.Identity, event, effects))

            member _.RolledBack() = ()
            member _.ConfigChanged _ = ()
        }

    /// Gives an event to the driver of a member; the effects of all steps that it took, in order.
    member _.Do(address: int, event: Event<TestId>) : Effect<TestId> list =
        taken.Clear()
        members[address].Driver.Handle &event |> ignore
        List.ofSeq taken

    /// Starts a member that knows no other, also at an address where one ran before.
    member cluster.Start(identity: TestId) =
        let run = runs.GetValueOrDefault(identity.Address, 0) + 1
        runs[identity.Address] <- run
        let coreSeed = randomSeed * 1000UL + uint64 (identity.Address * 100 + run)

        let described = $"run {run} of {identity} in the cluster of random seed {randomSeed}"

        let core = CheckedMember(rules, identity, coreSeed, described)
        let handler = cluster.HandlerOf(identity.Address, run)
        let driver = MemberDriver(rules, core.State, CheckedRunner core, handler)
        driver.Observe cluster.Observer
        members[identity.Address] <- { Run = run; Core = core; Driver = driver }
        cluster.Follow(Started identity)

    /// Ends a member without a word.
    member cluster.Crash(address: int) =
        lastIdentities[address] <- members[address].Core.Identity
        members.Remove address |> ignore
        cluster.Follow(Crashed lastIdentities[address])

    /// Starts a member that crashed, as a newer identity than all that it had (R12.12).
    member cluster.Restart(address: int) =
        let last = lastIdentities[address]

        cluster.Start { last with Generation = last.Generation + 1 }

    /// Continues to the next arrival or timer; false if nothing is left.
    member cluster.Next() : bool =
        let mutable scheduled = Unchecked.defaultof<ScheduledEvent>
        let mutable at = Unchecked.defaultof<struct (TimeSpan * int64)>

        if queue.TryDequeue(&scheduled, &at) then
            let struct (time, _) = at
            now <- time

            match scheduled with
            | Arrival packet ->
                if members.ContainsKey packet.Header.Destination.Address then
                    cluster.Do(packet.Header.Destination.Address, PacketReceived packet) |> ignore
                else
                    cluster.Follow(Undelivered packet)
            | Firing(address, run, timer) ->
                if members.ContainsKey address && members[address].Run = run then
                    cluster.Do(address, TimerFired timer) |> ignore

            true
        else
            false

    /// Lets time pass.
    member cluster.Run(duration: TimeSpan) =
        let until = now + duration

        let isDue () =
            match queue.TryPeek() with
            | true, _, struct (time, _) -> time <= until
            | _ -> false

        while isDue () && cluster.Next() do
            ()

        now <- until

    member cluster.RunSeconds(seconds: float) = cluster.Run(TimeSpan.FromSeconds seconds)

    /// Lets each member announce itself to the first, and time pass until all know all.
    member cluster.Join(identities: TestId list) =
        for identity in identities do
            cluster.Start identity

        for identity in List.tail identities do
            cluster.Do(identity.Address, AnnounceTo identities.Head) |> ignore

        cluster.RunSeconds 10.0
        cluster.ExpectAgreement "after joining"

    /// Those that take part: they run, and are not Defunct.
    member cluster.TakingPart: int list =
        cluster.Running
        |> List.filter (fun address -> members[address].Core.State.Connection <> ConnectionState.Defunct)

    /// Who a member sees, itself included.
    member private _.View(address: int) : Set<TestId> =
        let others = State.activeMembers members[address].Core.State |> Seq.map _.Identity
        Set.add members[address].Core.Identity (Set.ofSeq others)

    /// Each of those that take part sees exactly the others.
    member cluster.ExpectAgreement(moment: string) =
        let current = set [ for address in cluster.TakingPart -> members[address].Core.Identity ]

        for address in cluster.TakingPart do
            Expect.equal (cluster.View address) current $"the view of {address} {moment}, at {now}"
