namespace Swim

// R11
/// The reason why a packet, a timer or a request was rejected. Corresponds to foca's `Error`.
type SwimError =
    /// No error occurred.
    | None = 0
    /// A packet is larger than `SwimConfig.MaxPacketSize`, or a custom broadcast does not fit in any packet.
    | DataTooBig = 1
    /// A rejoin (`ReuseDownIdentity` or `RejoinAsync`) was requested while the member was not Defunct.
    | NotUndead = 2
    /// `ChangeIdentity` was called with the member's current identity, or with one at its address that does not win over it.
    | SameIdentity = 3
    // R7.7, R12.6
    /// An operation that sends to the cluster was requested after the member had left, or a probe timer fired
    /// while the member was not Active.
    | NotConnected = 4
    /// A probe period ended before the probe reached its indirect stage, because the host lost or delayed a
    /// timer.
    | IncompleteProbeCycle = 5
    /// A packet names the local member's own address as its sender.
    | DataFromOurselves = 6
    /// A packet of an indirect probe names the local member's own address as the probe's target or origin.
    | IndirectForOurselves = 7
    /// A packet has a valid header but a malformed body, or a custom broadcast is empty.
    | MalformedPacket = 8
    /// The codec could not write a packet, or a header alone is larger than `MaxPacketSize`.
    | Encode = 9
    /// The codec could not decode a packet, because it is corrupt, truncated or of another protocol.
    | Decode = 10
    /// The broadcast handler rejected a custom broadcast or threw an exception, or no handler is registered.
    | CustomBroadcast = 11
    // R10.2
    /// A running member cannot switch to the requested configuration. See `SwimConfig.CanBecome`.
    | InvalidConfig = 12
    // R18.1
    /// A packet belongs to a cluster whose name the local member does not accept.
    | ForeignCluster = 13
    // R18.2
    /// A packet is not encrypted, and the local member accepts only encrypted ones.
    | NotEncrypted = 14
    // R18.2
    /// A packet is encrypted with a key that the local member does not have.
    | UnknownKey = 15
    // R18.2, R18.5
    /// An encrypted packet is damaged or was not written by a holder of the key, or a packet claims an
    /// incarnation that its member did not sign.
    | Forged = 16
    // R18.2
    /// An encrypted packet was already received, or is too old to rule out a replay.
    | Replayed = 17
    // R18.4, R17.2
    /// A capacity limit was reached: the member table is full and no record can be replaced, unknown senders
    /// introduced too many members in this probe period, or there is no room for another state or event.
    | NoRoom = 18
    // R18.6
    /// A packet comes from an address outside the host's `AllowedNetworks`, names such an address, or was to
    /// be sent to one.
    | OutsideNetworks = 19
