namespace Swim

/// What a member noticed that can explain why another one, or itself, went down. The kinds from `OwnRefutation` on are
/// about the member that noticed it.
type EvidenceKind =
    /// A probe of the member failed: neither it nor a helper answered (R7.2).
    | ProbeFailed = 0uy
    /// A probe of the member was answered through helpers only, or over a stream (R7.4, R16.5).
    | ProbedThroughHelpers = 1uy
    /// A helper forwarded the answer of the member to a probe, as none had come directly (R7.4). That alone is no trouble:
    /// the direct answer may only be late.
    | AckForwarded = 2uy
    /// The member became Suspect (R7.2).
    | Suspected = 3uy
    /// One more member confirmed a suspicion (R14.2).
    | Confirmed = 4uy
    /// The member refuted a suspicion, or a Down (R5.2, R13.3).
    | Refuted = 5uy
    /// A suspicion ended here, and the member was declared Down (R7.5); or no member answered a roll call (R14.7).
    | Expired = 6uy
    /// Others said that the member is Down (R2.2).
    | ToldDown = 7uy
    /// The member left, as it says itself (R13.2).
    | Left = 8uy
    /// The member became active: it is new, or back.
    | Joined = 9uy
    /// Another identity took over the address of the member: it started again, or renewed its identity (R2.3).
    | Renamed = 10uy
    /// The member spoke under an identity that is older than the one known at its address (R13.4).
    | SpokeAsOlder = 11uy
    /// The member spoke although it is Down here (R9.4).
    | SpokeWhileDown = 12uy
    /// This member refuted what others said of it (R5.2, R13.3).
    | OwnRefutation = 13uy
    /// This member renewed its identity, as others held it to be Down or older (R5.3, R13.5).
    | OwnRenewal = 14uy
    /// Another process claims the address of this member (R13.5).
    | AddressConflict = 15uy
    /// The process of this member ran late, or lost packets: it suspects no other member until that is over (R14.4).
    | OwnImpairment = 16uy
    /// Other members seem not to hear this one (R14.1, R14.3).
    | OwnPoorHealth = 17uy
    /// Both are over.
    | OwnRecovery = 18uy
    /// No other member answers this one: none did in a roll call (R14.7), or the suspicion of the last one expired.
    /// `Wanted` is the number of those that were active, `Allowed` the time since the last packet.
    | OwnIsolation = 19uy
    /// This member knew or heard no other, and hears the witness. Without a witness it only gave up its roll call.
    | OwnContact = 20uy
    /// The machine of the witness refused a TCP connection of this member. Only a host notices that, so no recording has it.
    | OwnConnectionRefused = 21uy
    /// The system of this member did not send a packet to the witness: it has no route, or forbids it. No recording has it.
    | OwnSendFailure = 22uy
