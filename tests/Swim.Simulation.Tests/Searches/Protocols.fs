namespace Swim.Simulation.Tests

open Swim.Core

/// The protocol that the members of a case run: the real one, or one with a mistake.
type IProtocol =
    abstract Runner<'Id when 'Id: equality> : unit -> StepRunner<'Id>

/// The protocol as it is.
[<Sealed>]
type RealProtocol() =
    interface IProtocol with
        member _.Runner<'Id when 'Id: equality>() = StepRunner<'Id>()
