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
                AccessTests.tests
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
                BrokenInvariantTests.tests
                TypingTests.tests
                NodeEventsTests.tests
                DemoTests.tests
                OutputTests.tests
                SurroundingsTests.tests
                SavedFileTests.tests
                ExampleTests.tests
            ]
    )

[<EntryPoint>]
let main arguments =
    // An agent that a test kills leaves the file of its token behind.
    use data = new Tool.Folder()
    System.Environment.SetEnvironmentVariable("XDG_DATA_HOME", data.Path)
    runTier arguments tests
