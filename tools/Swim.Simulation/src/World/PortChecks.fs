namespace Swim.Simulation

open Swim
open Swim.Core

/// Does what a host with fast crash detection does (R14.12). After a failed probe it sends a datagram to the target's port, and tells the member
/// if that machine answers that the port is closed. The network may lose the datagram or the answer. Unlike Linux, a machine here always answers.
[<Sealed>]
type internal PortChecks<'Id when 'Id: equality and 'Id :> IIdentity<'Id>>
    (scheme: IdentityScheme<'Id>, network: Network, timeline: Timeline<'Id>) =

    /// Schedules the arrival of a check's datagram or of its answer, unless the network has lost it. The event belongs to the checking process, and names the
    /// member whose port is checked.
    let carry (kind: ScheduledEventKind) (node: Node<'Id>) (target: int) (fate: Fate) : unit =
        if fate.Copies > 0 then
            timeline.Schedule(
                timeline.Now + fate.First,
                { ScheduledEvent.create kind node.Number node.Life with Number = target }
            )

    let isStalled (node: Node<'Id>) : bool = timeline.Now < max node.PausedUntil node.FrozenUntil

    let checkAfterFailure (node: Node<'Id>) (before: Probe<'Id>) (after: Probe<'Id>) : unit =
        match before.Target with
        | ValueSome target when
            not (before.Answered || isStalled node)
            && (after.Target.IsNone || after.Number <> before.Number)
            ->
            let other = scheme.NodeOf target.Identity
            carry ScheduledEventKind.PortCheckArrival node other (network.Send(node.Number, other))
        | _ -> ()

    /// Watches the steps of a member for probes that fail.
    member _.ObserverOf(node: Node<'Id>) : IStepObserver<'Id> =
        { new IStepObserver<'Id> with
            member _.Observe rules = rules
            member _.Stepping() = ()
            member _.Stepped(before, _, after, _) = checkAfterFailure node before.Probe after.Probe
            member _.RolledBack() = ()
            member _.ConfigChanged _ = ()
        }

    /// Handles a check's datagram at the target's machine, which reports a closed port if the target has ended and the machine is not lost.
    member _.Arrive(node: Node<'Id>, target: Node<'Id>) : unit =
        if not (target.IsRunning || target.IsLost) then
            carry
                ScheduledEventKind.ClosedPortReport
                node
                target.Number
                (network.Send(target.Number, node.Number))

    /// Tells the checking member that the target's port is closed, unless the checking member is stalled.
    member _.Report(node: Node<'Id>, target: int) : unit =
        match MemberTable.tryFind node.Rules.Identities (scheme.Identity target 0) node.State.Members with
        | ValueSome known when not (isStalled node) -> node.Handle(PortReportedClosed known.Identity)
        | _ -> ()
