namespace Swim.Core

open Swim

/// Receives a callback for every protocol step of a `MemberDriver`, before the step's effects are carried
/// out, for example to record it. The driver calls it on the thread of the step, and it must not throw.
type internal IStepObserver<'Id when 'Id: equality> =

    /// Called once when the observer is registered. Returns the rules that the driver uses from then on:
    /// either `rules` itself, or a copy whose functions are wrapped so that the observer sees their results.
    abstract Observe: rules: Rules<'Id> -> Rules<'Id>

    /// Called before each protocol step. No call of `Stepped` follows if the application's identity type or
    /// broadcast key throws during the step.
    abstract Stepping: unit -> unit

    /// Called after each protocol step, with its input event, its effects, and the states before and after
    /// it.
    abstract Stepped:
        before: State<'Id> * event: inref<Event<'Id>> * after: State<'Id> * effects: Effects<'Id> -> unit

    /// Called when the driver has restored the state from before the last packet, because the application's
    /// identity type threw while the packet was being answered.
    abstract RolledBack: unit -> unit

    // R10.2
    /// Called after the member has switched to another configuration.
    abstract ConfigChanged: config: SwimConfig -> unit

/// Receives the probes and the evidence of each step, before the effects of the step are carried out. It must not throw.
[<AllowNullLiteral>]
type internal IStepListener<'Id> =

    /// The probe changed. `isVoid`: as the host ran late (R14.4); `endsRollCall`: by a timer during a roll call (R14.7).
    abstract ProbeChanged: before: Probe<'Id> * after: Probe<'Id> * isVoid: bool * endsRollCall: bool -> unit

    /// A step showed this, which is not empty, to the member that has this identity now.
    abstract Showed: self: 'Id * evidence: Evidence<'Id> list -> unit
