/// Reads the steps that the model checker wrote with `tla/membership/SwimEmitSuspicion.tla`.
module Swim.Conformance.ConfirmedTable

open System.Text.Json

/// What the observer of `tla/membership/SwimSuspicion.tla` knows of the suspect, and of itself, under the same names.
type Observer =
    {
        /// "alive", "suspect" or "down".
        Status: string
        Incarnation: int
        /// How many confirmations make a suspicion shortest that begins now.
        Size: int
        /// How many make this one shortest; without a suspicion the same.
        Wanted: int
        /// The address of the member that raised the suspicion.
        First: int
        /// The address and generation of each member that confirmed it.
        Voices: Set<int * int>
        /// How many confirmations the pending timer waits for.
        Pending: int
        /// The life in which that timer was set.
        Since: int
        Life: int
        IsProlonged: bool
        /// "good" or "poor".
        Health: string
        IsImpaired: bool
    }

/// What the observer hears, sees or does.
type ObserverEvent =
    /// A Suspect record. The accuser has an address, a generation and a standing: "good", "poor" or "stranger".
    | HearSuspect of accuser: ModelId * standing: string * incarnation: int
    | HearAlive of incarnation: int
    /// A probe of the suspect fails that began when it had this incarnation.
    | FailProbe of incarnation: int
    | Expire of incarnation: int * confirmations: int * life: int
    | ChangeIdentity

/// One step of the observer.
type ConfirmedStep =
    {
        Event: ObserverEvent
        Before: Observer
        After: Observer
        /// The timers that it sets: incarnation, confirmations, life.
        Timers: Set<int * int * int>
        /// Whether it disseminates a Suspect record.
        IsPassedOn: bool
        /// Whether it disseminates that the suspect is Down.
        IsToldDown: bool
        /// The line that says all this.
        Line: string
    }

/// Stands for a record that names no accuser.
let noOne = 99

let private get = Tables.get
let private int name json = (get name json).GetInt32()
let private flag name json = (get name json).GetBoolean()

let private three json =
    match Tables.ints json with
    | [ incarnation; confirmations; life ] -> incarnation, confirmations, life
    | _ -> failwith $"{json} is no timer"

let private voice json =
    match Tables.ints json with
    | [ address; generation ] -> address, generation
    | _ -> failwith $"{json} is no accuser"

let private observer (json: JsonElement) : Observer =
    {
        Status = get "st" json |> Tables.text
        Incarnation = int "i" json
        Size = int "size" json
        Wanted = int "wanted" json
        First = int "first" json
        Voices = get "voices" json |> Tables.items |> Seq.map voice |> Set
        Pending = int "pending" json
        Since = int "since" json
        Life = int "life" json
        IsProlonged = flag "prolonged" json
        Health = get "health" json |> Tables.text
        IsImpaired = flag "impaired" json
    }

let private event (operator: string) (argument: JsonElement) : ObserverEvent =
    match operator, Tables.items argument with
    | "HearSuspect", [ address; generation; standing; incarnation ] ->
        let accuser: ModelId = { Address = address.GetInt32(); Generation = generation.GetInt32() }
        HearSuspect(accuser, Tables.text standing, incarnation.GetInt32())
    | "HearAlive", [ incarnation ] -> HearAlive(incarnation.GetInt32())
    | "FailProbe", [ incarnation ] -> FailProbe(incarnation.GetInt32())
    | "Expire", _ -> Expire(three argument)
    | "ChangeIdentity", [] -> ChangeIdentity
    | _ -> failwith $"{operator} of {argument} is no step of an observer"

let private step (line: string) : ConfirmedStep =
    use document = JsonDocument.Parse line
    let json = document.RootElement

    {
        Event = event (get "op" json |> Tables.text) (get "argument" json)
        Before = get "before" json |> observer
        After = get "after" json |> observer
        Timers = get "set" json |> Tables.items |> Seq.map three |> Set
        IsPassedOn = int "sent" json > 0
        IsToldDown = flag "told" json
        Line = line
    }

/// All steps.
let read () : ConfirmedStep list = Tables.lines Tables.confirmed |> List.map step
