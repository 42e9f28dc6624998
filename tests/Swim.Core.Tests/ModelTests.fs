/// The models and the modules of `tla/` belong together.
module Swim.Core.Tests.ModelTests

open Expecto

let private isOfEngines (one: Model.Model) = one.Kind = "engines"

/// The models of the protocol; others test the engines.
let private models = Model.manifest |> List.filter (isOfEngines >> not)

let tests =
    testList
        "Models"
        [
            testCase "no two models have one name"
            <| fun () ->
                let names = Model.all |> List.map _.Name
                Expect.equal (List.distinct names) names "names"

            testCase "a model has a value for each constant of its module"
            <| fun () ->
                for one in Model.all |> List.filter (isOfEngines >> not) do
                    Expect.equal (Set one.Constants.Keys) (Model.constantsDeclared one) one.Name

            testCase "a model names what its module defines"
            <| fun () ->
                for one in Model.all |> List.filter (isOfEngines >> not) do
                    let defined = Model.operatorsOf one

                    for name in one.Specification :: one.Checks do
                        Expect.isTrue (defined.Contains name) $"{one.Name} names {name}"

            testCase "a model of which something is expected checks a property"
            <| fun () ->
                for one in models do
                    Expect.isNonEmpty one.Checks one.Name

            testCase "the models that must fail are those under must-fail"
            <| fun () ->
                for one in models do
                    Expect.equal (not one.Passes) (one.Kind = "must-fail") one.Name

            testCase "a model that must fail has a twin that passes"
            <| fun () ->
                for failing in models |> List.filter (fun one -> not one.Passes) do
                    models
                    |> List.exists (fun passing -> List.isEmpty (Model.twinFaults failing passing))
                    |> Flip.Expect.isTrue $"{failing.Name} has no twin"
        ]
