/// Each mistake is found by the random cases, within so many of them.
module Swim.Simulation.Tests.MistakeTests

open Expecto
open Swim.Core.Tests



// How many cases are tried for each mistake. Sizes begin at 1, so the first few cases are tiny.
[<Literal>]
let private MostTraces = 1500

[<Literal>]
let private MostScenarios = 60

[<Literal>]
let private RandomSeed = 1UL

let tests =
    long
        testList
        "Mistakes"
        [
            for name, _ in Mistakes.all<TestId>() do
                testCase $"{name}: random traces or scenarios find it"
                <| fun () ->
                    let mistake = Mistakes.protocol name

                    let isFound =
                        Search.finds (Traces.search mistake ignore) MostTraces RandomSeed
                        || Search.finds (Scenarios.search mistake ignore) MostScenarios RandomSeed

                    Expect.isTrue isFound "a check fails"

            for purpose, name in
                [
                    Purposes.completeness, "R7.5 a suspicion never expires"
                    Purposes.accuracy, "R8.5 every eighth ping is not answered"
                    Purposes.dissemination, "R3.1 an update that was received is not passed on"
                    Purposes.join, "R8.5 a Feed lists no member"
                ] do
                testCase $"{name}: {purpose.Name} finds it"
                <| fun () ->
                    let search = Purposes.search purpose (Mistakes.protocol name) ignore
                    Expect.isTrue (Search.finds search MostScenarios RandomSeed) "the property fails"
        ]
