namespace Swim.Core

open Swim

/// The encoded sizes of the parts of a packet, with which the core fills packets without seeing bytes. The sizes
/// of the parts of a packet add up to the size of its encoding.
type ISizes<'Id> =

    /// The bytes of a packet without updates and broadcasts, from 1 to 65,535.
    abstract HeaderSize: header: inref<PacketHeader<'Id>> -> int

    /// The bytes of one update, from 1 to 65,535.
    abstract MemberSize: record: inref<MemberRecord<'Id>> -> int

/// What stays fixed between steps.
[<NoEquality; NoComparison>]
type Rules<'Id> =
    {
        /// The configuration (R10). `Rules.withConfig` changes it.
        Config: SwimConfig
        /// The operations on identities (R1).
        Identities: IIdentityOperations<'Id>
        /// The encoded sizes.
        Sizes: ISizes<'Id>
        /// The filter (R8.7): whether packets to this member may carry custom broadcasts. It is pure, as all
        /// rules are.
        AcceptsBroadcasts: 'Id -> bool
    }

/// Making and changing `Rules`.
[<RequireQualifiedAccess>]
module Rules =

    /// The bytes of the count of updates in a packet. A packet without updates and broadcasts has no count, and
    /// neither has a `Broadcast`.
    [<Literal>]
    let UpdatesOverhead = 2

    /// The bytes of the length of each custom broadcast in a packet.
    [<Literal>]
    let BroadcastOverhead = 2

    /// Rules with a filter that accepts every member.
    let create config identities sizes : Rules<'Id> =
        {
            Config = config
            Identities = identities
            Sizes = sizes
            AcceptsBroadcasts = (fun _ -> true)
        }

    /// R10.2 `SetConfig`: the rules with another configuration, or `InvalidConfig`.
    let withConfig (config: SwimConfig) (rules: Rules<'Id>) : Result<Rules<'Id>, SwimError> =
        if rules.Config.CanBecome config then
            Ok { rules with Config = config }
        else
            Error SwimError.InvalidConfig
