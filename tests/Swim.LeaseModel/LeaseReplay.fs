/// Replays the transitions of tla/leases/LeaseEmit.tla in the code.
module internal Swim.LeaseModel.LeaseReplay

open System.Text.Json
open Swim.Core.Leases
open Swim.LeaseModel.Abstraction

/// The fields in which the step of the code differs from a line of the model, each as a sentence.
let differences (line: string) : string list =
    use json = JsonDocument.Parse line
    let transition = ofJson json.RootElement
    let made = Concretion transition
    let input = made.Input

    let scale: Scale<int64> =
        {
            IdOf = Operators.id
            Now = input.Now
            HolderNow = input.HolderNow
            Unit = LeaseState.Second
            MaxAge = numberOf transition?times?maxAge
            FirstNumber = 0L
        }

    let tenure = transition?before?tenure

    let renewals =
        elementsOf tenure?peers
        |> Seq.filter (fun peer -> peer <> transition?before?me)
        |> Seq.map (fun peer -> peer, tenure?renewal)
        |> Map

    let after = LeaseProtocol.step made.State input made.Event
    let expected = fieldsOf transition?after

    [
        if transition?op = Text "Request" && not (after.Effects |> List.exists _.IsAnswer) then
            "The code gives no reply."

        for name, value in outcome scale after (repeated scale renewals after.Effects) do
            if value <> expected[name] then
                $"The model has %s{name} = %s{toJson expected[name]}, and the code %s{toJson value}."
    ]
