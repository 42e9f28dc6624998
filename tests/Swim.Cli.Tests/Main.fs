module Swim.Cli.Tests.Main

open Expecto

// The tests redirect the console, which all of them share, so they run one after the other.
let private tests =
    testSequenced (
        testList
            "Swim.Cli"
            [
                CommandLineTests.tests
                CompletionTests.tests
                HelpTests.tests
                SimulateArgumentTests.tests
                SimulateTests.tests
                PlotTests.tests
                ExperimentTests.tests
                ReplayTests.tests
                ForgedRecordingTests.tests
                SteppingTests.tests
                MembersTests.tests
                LoginTests.tests
                SharingTests.tests
                KeysTests.tests
                ControlTests.tests
                TopTests.tests
                NarrowTerminalTests.tests
                WhyTests.tests
                WhyCrashTests.tests
                WireTests.tests
                RecordedCaseTests.tests
                RotatedRecordingTests.tests
                RuleChangeTests.tests
                TypingTests.tests
                NodeEventsTests.tests
                OutputTests.tests
                SurroundingsTests.tests
                SavedFileTests.tests
                ExampleTests.tests
            ]
    )

[<EntryPoint>]
let main arguments = runTier arguments tests
