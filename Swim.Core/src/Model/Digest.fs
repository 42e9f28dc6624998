namespace Swim.Core

open System.Runtime.CompilerServices

/// What must be the same at all members, as sums (R16.1): one for each of 256 ranges of the places of addresses, and
/// one of all. A sum does not depend on an order, and a change of one record costs the same in any cluster.
[<Struct; IsReadOnly; NoEquality; NoComparison>]
type internal Digest =

    val internal total: uint64
    val internal sums: Vector<uint64>

    internal new(total: uint64, sums: Vector<uint64>) = { total = total; sums = sums }

    /// The sum of all.
    member digest.Total = digest.total

    /// The sum of each range, in the order of the places.
    member digest.Sums = digest.sums

/// Making and comparing digests.
[<RequireQualifiedAccess>]
module internal Digest =

    /// The number of ranges.
    [<Literal>]
    let Ranges = 256

    [<Literal>]
    let private RangeBits = 8

    let private zeros = Vector.ofArray (Owner()) (Array.zeroCreate<uint64> Ranges)

    /// The digest of no records.
    let empty = Digest(0UL, zeros)

    /// What an active record adds: a hash of the fingerprint of its identity and its incarnation. It does not depend
    /// on whether the member is Suspect, which changes often and ends by itself.
    let ofRecord (fingerprint: uint64) (incarnation: uint16) : uint64 =
        let mutable hash = fingerprint + (uint64 incarnation + 1UL) * 0x9E3779B97F4A7C15UL
        hash <- (hash ^^^ (hash >>> 30)) * 0xBF58476D1CE4E5B9UL
        hash <- (hash ^^^ (hash >>> 27)) * 0x94D049BB133111EBUL
        hash ^^^ (hash >>> 31)

    /// What an item adds that all members share (R17), by the fingerprint of its owner, its version and its key.
    let ofItem (fingerprint: uint64) (version: uint64) (key: uint64) : uint64 =
        ofRecord (fingerprint ^^^ (version * 0xD6E8FEB86659FD93UL) ^^^ (key <<< 32)) 0x5AFEus

    /// Adds `difference` to the total, and to the sum of the range that contains this place.
    let add (owner: Owner) (place: uint32) (difference: uint64) (digest: Digest) : Digest =
        if difference = 0UL then
            digest
        else
            let mutable sums = digest.Sums
            let sum = &Vector.edit owner (int (place >>> (32 - RangeBits))) &sums
            sum <- sum + difference
            Digest(digest.Total + difference, sums)

    /// The sums of `count` equal ranges, a power of two up to 256.
    let sums (count: int) (digest: Digest) : uint64[] =
        let width = Ranges / count

        Array.init count (fun range ->
            let mutable sum = 0UL

            for index in range * width .. (range + 1) * width - 1 do
                sum <- sum + digest.Sums[index]

            sum)

    /// The largest number of ranges whose sums, of eight bytes, fit into so many bytes; 0 if not even one does.
    let rangesThatFit (room: int) : int =
        if room < 8 then
            0
        else
            min Ranges (int (System.Numerics.BitOperations.RoundUpToPowerOf2(uint32 (room / 8 + 1)) / 2u))
