namespace Swim.Cli

open System
open System.Collections.Generic
open System.IO
open System.Text
open System.Threading
open System.Threading.Tasks
open Swim.Host

/// A writer that never waits and never fails. A thread of its own passes each text to `write`, which takes bytes from an offset
/// on and returns how many it wrote: none if it failed, and then it is asked again. Beyond `maxBytes` the oldest texts are
/// dropped, and the line that `lost` makes of their number takes their place. Disposing waits for the rest, up to `patience`.
[<Sealed>]
type LineQueue(write: byte[] -> int -> int, lost: int64 -> string, maxBytes: int, patience: TimeSpan) =
    inherit TextWriter()

    static let retryAfter: TimeSpan = TimeSpan.FromMilliseconds 100.0

    let encoding: Encoding = Console.OutputEncoding
    let waiting: Queue<byte[]> = Queue()
    let mutable waitingBytes: int = 0
    let mutable dropped: int64 = 0L
    let mutable isClosed: bool = false
    let mutable writer: Task option = None

    let dequeue () : byte[] =
        waitingBytes <- waitingBytes - waiting.Peek().Length
        waiting.Dequeue()

    let next (newLine: string) : byte[] option =
        lock waiting (fun () ->
            while waiting.Count = 0 && not isClosed do
                Monitor.Wait waiting |> ignore

            if dropped > 0L then
                let line = lost dropped
                dropped <- 0L
                Some(encoding.GetBytes(line + newLine))
            elif waiting.Count > 0 then
                Some(dequeue ())
            else
                None)

    let rec drain (newLine: string) : unit =
        match next newLine with
        | None -> ()
        | Some bytes ->
            // A line that was begun is finished, so that a reader of JSON never sees half of one.
            let mutable offset = 0

            while offset < bytes.Length do
                match write bytes offset with
                | 0 -> Thread.Sleep retryAfter
                | count -> offset <- offset + count

            drain newLine

    override _.Encoding: Encoding = encoding

    override queue.Write(text: string | null) : unit =
        let bytes = encoding.GetBytes(defaultIfNull "" text)

        lock waiting (fun () ->
            while waiting.Count > 0 && waitingBytes + bytes.Length > maxBytes do
                dequeue () |> ignore
                dropped <- dropped + 1L

            waiting.Enqueue bytes
            waitingBytes <- waitingBytes + bytes.Length
            Monitor.Pulse waiting

            if writer.IsNone then
                let drained = TaskCompletionSource()
                writer <- Some drained.Task

                let work () : unit =
                    drain queue.NewLine
                    drained.SetResult()

                ThreadStarter.Shared.Start("Swim output", Action work))

    override queue.Write(letter: char) : unit = queue.Write(string letter)

    override queue.Write(letters: char[], index: int, count: int) : unit =
        queue.Write(String(letters, index, count))

    override queue.WriteLine(line: string | null) : unit = queue.Write(defaultIfNull "" line + queue.NewLine)

    override _.Dispose(_: bool) : unit =
        lock waiting (fun () ->
            isClosed <- true
            Monitor.Pulse waiting
            writer)
        |> Option.iter (fun drained -> drained.Wait patience |> ignore)
