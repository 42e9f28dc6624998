/// Takes a recording apart and puts it together again (spec/recording-format.md).
module Swim.Cli.Tests.ForgedRecording

open System
open System.Buffers.Binary
open System.IO
open System.Numerics

let private preludeSize = 8

/// Reads a varint: its value, and the index of the byte behind it.
let rec private varint (bytes: byte[]) at : int * int =
    if bytes[at] < 0x80uy then
        int bytes[at], at + 1
    else
        let rest, next = varint bytes (at + 1)
        int (bytes[at] &&& 0x7Fuy) + (rest <<< 7), next

let rec private varintOf (value: int) : byte list =
    if value < 0x80 then
        [ byte value ]
    else
        byte (value ||| 0x80) :: varintOf (value >>> 7)

let private payloads (bytes: byte[]) : byte[] list =
    let rec from at =
        if at = bytes.Length then
            []
        else
            let length, next = varint bytes at
            bytes[next + 4 .. next + 3 + length] :: from (next + 4 + length)

    from preludeSize

let private crc (payload: byte[]) =
    let mutable value = UInt32.MaxValue

    for one in payload do
        value <- BitOperations.Crc32C(value, one)

    ~~~value

let private seal (payload: byte[]) =
    let checksum = Array.zeroCreate 4
    BinaryPrimitives.WriteUInt32BigEndian(checksum.AsSpan(), crc payload)
    Array.concat [ Array.ofList (varintOf payload.Length); checksum; payload ]

/// Rewrites a recording with its entries changed, and with valid lengths and checksums.
let forge (path: string) (change: byte[] list -> byte[] list) =
    let bytes = File.ReadAllBytes path
    let entries = payloads bytes |> change |> List.map seal
    File.WriteAllBytes(path, Array.concat (bytes[.. preludeSize - 1] :: entries))

/// The index of a step's digest in its payload: behind member, time, answers and count of effects.
let digestAt (payload: byte[]) =
    let _, at = varint payload 1
    let _, at = varint payload at
    let answers, at = varint payload at
    let _, at = varint payload (at + (answers + 7) / 8)
    at

/// Whether an entry is a step.
let isStep (payload: byte[]) = payload[0] = 2uy

/// Whether an entry is a step for a timer.
let isTimer (payload: byte[]) = isStep payload && payload[digestAt payload + 4] = 1uy
