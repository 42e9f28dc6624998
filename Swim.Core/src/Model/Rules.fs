namespace Swim.Core

open Swim

/// The encoded sizes of the parts of a packet, with which the core fills packets without seeing bytes. The sizes
/// of the parts of a packet add up to the size of its encoding.
type ISizes<'Id> =

    /// Returns the encoded size of a packet that has only this header, from 1 to 65,535 bytes.
    abstract HeaderSize: header: inref<PacketHeader<'Id>> -> int

    /// Returns the encoded size of one member record, from 1 to 65,535 bytes.
    abstract MemberSize: record: inref<MemberRecord<'Id>> -> int

/// The parameters of every protocol step: the configuration, the operations on identities, the encoded sizes
/// and the broadcast filter.
[<NoEquality; NoComparison>]
type Rules<'Id> =
    {
        // R10
        /// The timing and size parameters of the protocol. Use `Rules.withConfig` to change them for a
        /// running member.
        Config: SwimConfig
        // R1
        /// The operations with which the protocol compares, hashes and renews member identities.
        Identities: IIdentityOperations<'Id>
        /// The encoded sizes of headers and member records, from which the protocol computes how much fits in
        /// a packet.
        Sizes: ISizes<'Id>
        // R8.7
        /// The filter that says whether packets to a given member may carry custom broadcasts. It must be a
        /// pure function.
        AcceptsBroadcasts: 'Id -> bool
    }

/// Functions that create and change `Rules`, and constants for the sizes of packets.
[<RequireQualifiedAccess>]
module Rules =

    /// The size, in bytes, of the field that counts a packet's updates. A `Broadcast` packet omits the field,
    /// and so does a packet with neither updates nor custom broadcasts.
    [<Literal>]
    let UpdatesOverhead = 2

    /// The size, in bytes, of the length prefix of each custom broadcast in a packet.
    [<Literal>]
    let BroadcastOverhead = 2

    /// Creates the parameters of the protocol, with a filter that allows custom broadcasts to every member.
    let create config identities sizes : Rules<'Id> =
        {
            Config = config
            Identities = identities
            Sizes = sizes
            AcceptsBroadcasts = (fun _ -> true)
        }

    // These are the sizes of the default codec for IPv4 addresses, with the frame of the packet.
    let private numberedSizes =
        let identity = 15

        { new ISizes<int * int> with
            member _.HeaderSize header =
                let named = if header.NamesMember then identity else 0
                let probeNumber = if header.HasProbeNumber then 4 else 0
                10 + 2 * identity + named + probeNumber

            member _.MemberSize record = 3 + identity + (if isNull record.Accuser then 0 else identity)
        }

    let private numberedIdentities =
        let above (address: int, generation: int) =
            if generation = System.Int32.MaxValue then
                ValueNone
            else
                ValueSome(address, generation + 1)

        { new IIdentityOperations<int * int> with
            member _.SameIdentity(left, right) = fst left = fst right && snd left = snd right
            member _.SameAddress(left, right) = fst left = fst right
            member _.AddressHash identity = fst identity

            member _.Fingerprint identity =
                (uint64 (uint32 (fst identity)) <<< 32) ||| uint64 (uint32 (snd identity))

            member _.Renew identity = above identity
            member _.RenewAbove(_, rival) = above rival
            member _.WinsAddressConflict(identity, other) = snd identity > snd other
        }

    /// Creates ready parameters for tests and experiments, in which an identity is a pair of numbers: an
    /// address and a generation. The higher generation wins, and an identity renews itself by adding one.
    let numbered (config: SwimConfig) : Rules<int * int> = create config numberedIdentities numberedSizes

    // R10.2
    /// Returns a copy of the rules with another configuration, or the error `InvalidConfig` if a running
    /// member cannot switch to it.
    let withConfig (config: SwimConfig) (rules: Rules<'Id>) : Result<Rules<'Id>, SwimError> =
        if rules.Config.CanBecome config then
            Ok { rules with Config = config }
        else
            Error SwimError.InvalidConfig
