namespace Swim.Cli.Agent

open System
open System.Threading

/// Keeps the heap of an idle agent small. The runtime waits for 2 MB of garbage, more than all that such an agent uses, and a lower
/// limit would slow the simulations of the same program.
[<RequireQualifiedAccess>]
module Garbage =

    // What an idle agent leaves in this time is collected in about a millisecond.
    let private period: TimeSpan = TimeSpan.FromSeconds 30.0

    /// Gives back to the system what reading the command line took, and collects young objects from now on until the process ends.
    let keepSmall () : unit =
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking = true, compacting = true)

        let collect () =
            while true do
                Thread.Sleep period
                GC.Collect 0

        Thread(collect, IsBackground = true, Name = "Swim garbage").Start()
