/// Random cases against the real protocol.
module Swim.Simulation.Tests.SearchTests

open Expecto

let private findsNoFailure (name: string) (search: Search<'Case>) (few: int) (many: int) =
    let tries cases () =
        for randomSeed in Swim.Core.Tests.Seeds.upTo 1UL do
            (Search.run search cases randomSeed).Failure |> Option.iter failtest

    TestList([ testCase name (tries few); long testCase name (tries many) ], Normal)

let tests =
    testList
        "Random cases"
        [
            findsNoFailure
                "no trace of arbitrary events makes a check of a single member fail"
                (Traces.search (RealProtocol()) ignore)
                60
                1000
            findsNoFailure
                "no scenario of faults makes a check of a cluster of two to nine members fail"
                (Scenarios.search (RealProtocol()) ignore)
                15
                200

            for purpose in Purposes.all do
                findsNoFailure
                    $"{purpose.Name} holds in clusters of three to nine members"
                    (Purposes.search purpose (RealProtocol()) ignore)
                    10
                    200
        ]
