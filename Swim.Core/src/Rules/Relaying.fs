namespace Swim.Core

open Swim

/// Fresh news is passed on at once (R8.8).
///
/// Members that are chosen at random spread news in a few hops, but miss some members. The two neighbours in the ring close those gaps. Some
/// transmissions stay for periodic gossip, so that a short outage cannot take them all.
[<RequireQualifiedAccess>]
module internal Relaying =

    /// Returns how many transmissions above half of its budget the freshest entry of a backlog has.
    let private surplus (config: inref<SwimConfig>) (state: State<'Id>) (backlog: Backlog<'Item>) : int =
        let budget = Sizing.transmissions &config (state.Members.ActiveCount + 1)

        // An entry may have got a larger budget while the cluster was larger.
        min budget (Backlog.mostTransmissions backlog) - budget / 2

    /// Whether `PassOnNews` would send anything. Only members with syncs must agree on the hashes of addresses, which order the ring.
    let hasNews (rules: Rules<'Id>) (state: State<'Id>) : bool =
        state.Connection = ConnectionState.Active
        && rules.Config.Syncs
        && (surplus &rules.Config state state.Updates > 0
            || surplus &rules.Config state state.Shared.Queue > 0)

    /// Returns both neighbours in the ring, and further members at random until there are `count`.
    let private receivers (step: StepContext<'Id>) (count: int) : ResizeArray<'Id> =
        let state = step.State
        let chosen = ResizeArray<'Id>()

        let add (other: 'Id) : unit =
            if not (chosen.Exists(fun one -> step.Identities.SameIdentity(one, other))) then
                chosen.Add other

        Ring.successor step.Identities state.Identity state.Members |> ValueOption.iter add
        Ring.predecessor step.Identities state.Identity state.Members |> ValueOption.iter add

        if chosen.Count < count then
            for other in Choosing.active step count ValueNone false do
                if chosen.Count < count then
                    add other

        chosen

    /// Sends the fresh updates and then the fresh items, because a member ignores the metadata of a member that it does not know.
    let passOn (step: StepContext<'Id>) : unit =
        if hasNews step.Rules step.State then
            let updates = surplus &step.Rules.Config step.State step.State.Updates
            let items = surplus &step.Rules.Config step.State step.State.Shared.Queue
            let chosen = receivers step (max updates items)

            if updates > 0 then
                Seq.iter (Sending.gossipWith step) (Seq.truncate (max 2 updates) chosen)

            if items > 0 then
                Seq.iter (ItemQueue.gossipWith step) (Seq.truncate (max 2 items) chosen)
