namespace Swim.Cli.Agent

open System
open System.Runtime.InteropServices
open Swim.Host

/// Until disposed SIGHUP, which `systemctl reload` and a closed terminal send, makes the agent read its files again.
[<Sealed>]
type Reload() =
    let mutable handlers: EventHandler list = []

    let onSignal (context: PosixSignalContext) : unit =
        context.Cancel <- true

        for handler in handlers do
            handler.Invoke(null, EventArgs.Empty)

    let registration: PosixSignalRegistration =
        PosixSignalRegistration.Create(PosixSignal.SIGHUP, onSignal)

    /// The same keys, which may also have changed at each signal.
    member _.Keys(file: ISwimKeyProvider) : ISwimKeyProvider =
        { new ISwimKeyProvider with
            member _.GetKeys() = file.GetKeys()
            member _.SaveKeys keys = file.SaveKeys keys

            member _.add_KeysChanged handler =
                file.add_KeysChanged handler
                handlers <- Option.toList (Option.ofObj handler) @ handlers

            member _.remove_KeysChanged handler =
                file.remove_KeysChanged handler
                handlers <- handlers |> List.filter (fun known -> not (known.Equals handler))
        }

    interface IDisposable with
        member _.Dispose() = registration.Dispose()
