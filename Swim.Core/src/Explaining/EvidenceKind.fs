namespace Swim

/// The kind of an observation that can explain why a member went Down. The kinds from `OwnRefutation` on are
/// about the observer itself, and the others are about another member.
type EvidenceKind =
    // R7.2
    /// A probe of the member failed: no answer arrived, either directly or through a helper (a member that
    /// probes on the observer's behalf).
    | ProbeFailed = 0uy
    // R7.4, R16.5
    /// The member answered a probe only through other members, or only over a stream.
    | ProbedThroughHelpers = 1uy
    // R7.4
    /// Another member forwarded the member's answer to a probe, because no direct answer had arrived. This
    /// alone is not a fault: the direct answer may only be late.
    | AckForwarded = 2uy
    // R7.2
    /// The member became Suspect, which means that a probe of it failed.
    | Suspected = 3uy
    // R14.2
    /// One more member confirmed the suspicion of the member.
    | Confirmed = 4uy
    // R5.2, R13.3
    /// The member refuted a suspicion or a Down record by raising its incarnation.
    | Refuted = 5uy
    // R7.5, R14.7
    /// The observer declared the member Down, because the suspicion timed out, its port was closed, or no
    /// member answered a roll call (a ping of several members at once).
    | Expired = 6uy
    // R2.2
    /// The observer learned from other members that the member is Down.
    | ToldDown = 7uy
    // R13.2
    /// The member announced that it was leaving.
    | Left = 8uy
    /// The member became active: it joined for the first time or came back.
    | Joined = 9uy
    // R2.3
    /// A new identity took over the member's address, because the member restarted or renewed its identity.
    | Renamed = 10uy
    // R13.4
    /// The member sent a packet under an identity that is older than the one known at its address.
    | SpokeAsOlder = 11uy
    // R9.4
    /// The member sent a packet although the observer has recorded it as Down.
    | SpokeWhileDown = 12uy
    // R5.2, R13.3
    /// The observer refuted a claim that it was Suspect or Down.
    | OwnRefutation = 13uy
    // R5.3, R13.5
    /// The observer renewed its identity, because other members considered it Down or outdated.
    | OwnRenewal = 14uy
    // R13.5
    /// Another process claims the observer's address.
    | AddressConflict = 15uy
    // R14.4
    /// The observer's process is running late or dropping packets. It suspects no other member until it
    /// recovers.
    | OwnImpairment = 16uy
    // R14.1, R14.3
    /// The observer's local health is poor: other members seem not to receive its packets.
    | OwnPoorHealth = 17uy
    /// The observer has recovered from running late and from poor local health.
    | OwnRecovery = 18uy
    // R14.7
    /// No other member answers the observer: a roll call got no answer, or the suspicion of the last member
    /// timed out. In the evidence, `Wanted` is the number of members that were active, and `Allowed` is the
    /// time since the last packet. If packets still arrived, the witness is a member that sent one.
    | OwnIsolation = 19uy
    /// The observer was isolated and now receives packets from the member that the evidence names as its
    /// witness. If there is no witness, the observer only ended its roll call.
    | OwnContact = 20uy
    /// The machine of the member that the evidence names as its witness refused a TCP connection from the
    /// observer. Only the host detects this, so recordings do not contain it.
    | OwnConnectionRefused = 21uy
    /// The observer's operating system did not send a packet to the member that the evidence names as its
    /// witness, because it has no route or forbids it. Recordings do not contain this kind.
    | OwnSendFailure = 22uy
    // R14.12
    /// The machine of the member that the evidence names as its witness reported that member's port as
    /// closed, so the observer suspected it, or declared it Down without waiting for the suspicion to time out.
    | OwnClosedPortReport = 23uy
