namespace Swim.Host;

/// <summary>
/// A part of a <see cref="HostedMember"/>. A feature may use the member and other features of its own folder, but
/// none of another folder. Its callbacks may run in the middle of a step, when the instance accepts no request. So
/// a feature that has a request sets <see cref="DueAt"/>, and makes the request in <see cref="Tick"/>.
/// </summary>
internal abstract class Feature
{
    /// <summary>When it wants <see cref="Tick"/> to be called. The member clears it before that call.</summary>
    public long DueAt { get; set; } = MemberClock.Never;

    /// <summary>Whether it wants every tick of the member, even before <see cref="DueAt"/>, because it goes by another clock.</summary>
    public virtual bool IsPolled => false;

    /// <summary>The first call.</summary>
    public virtual void Start() { }

    public virtual void Tick() { }

    /// <summary>The member's life has changed. All features hear that before any of them gets the event that has caused it.</summary>
    public virtual void LifeChanged(Life before, Life after) { }

    /// <summary>An event, after the state has changed (R3.3).</summary>
    public virtual void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot) { }

    /// <summary>A shared item that is new here (R17).</summary>
    public virtual void Delivered(SharedItem<NodeIdentity> item) { }

    /// <summary>A datagram arrived from that address, and its envelope was refused for that reason or for none.</summary>
    public virtual void Arrived(NodeIdentity source, SwimError refusal) { }

    /// <summary>The instance has accepted a packet, which came as a datagram or over a stream.</summary>
    public virtual void Accepted(ReadOnlySpan<byte> packet, PacketChannel channel) { }

    /// <summary>A datagram has brought a segment of a channel, which the instance does not get (R20.14).</summary>
    public virtual void Carried(ChannelSegment segment) { }

    /// <summary>An Announce arrived while the member is Idle. Returns true if the feature answered it, and the instance is not to get it.</summary>
    public virtual bool InterceptsAnnounce(NodeIdentity sender, PacketChannel channel) => false;

    /// <summary>A probe ended (R7).</summary>
    public virtual void Probed(in SwimProbe probe) { }

    public virtual void Noticed(Finding finding) { }

    /// <summary>The last call, but for the ends of errands that outlast the stop.</summary>
    public virtual void Stop() { }
}

/// <summary>Something rare that the member or a feature found, for the features that care.</summary>
internal abstract record Finding
{
    /// <summary>A member that lets this one in has later keys (R18.3).</summary>
    public sealed record LaterKeys(KeyState Keys) : Finding;

    /// <summary>The keys that this member accepts or sends with have changed (R18.3).</summary>
    public sealed record OwnKeysChanged : Finding;

    /// <summary>Another member says something of a packet of this one.</summary>
    public sealed record Notice(PacketNotice Content, NodeIdentity Source) : Finding;

    /// <summary>The system did not send a datagram to a member, or the machine of that one refused a connection.</summary>
    public sealed record SocketFault(EvidenceKind Kind, NodeIdentity Member) : Finding;

    /// <summary>R16.9: frames for that member may not have arrived. A request is worth repeating from <paramref name="RetryAt"/> on, by the member's clock.</summary>
    public sealed record StreamFailed(NodeIdentity Member, long RetryAt) : Finding;

    /// <summary>R16.11: TCP to that member stalls while datagrams pass, or no longer does.</summary>
    public sealed record CarrierChosen(NodeIdentity Member, bool AvoidsTcp) : Finding;

    /// <summary>This member knows no other, and asked its seeds.</summary>
    public sealed record SeedsAsked(SeedRound Round) : Finding;

    /// <summary>R16.13: a request for a seed has reached this member, or another that may advertise a different address.</summary>
    /// <param name="Seed">The address that was asked; null if the answer does not tell.</param>
    /// <param name="Member">The member that has got the request.</param>
    public sealed record SeedAnswered(NodeIdentity? Seed, NodeIdentity Member) : Finding;

    /// <summary>The member has lost or regained all others, or has new evidence about a silent member (R22.5, R22.17).</summary>
    public sealed record ReachChanged : Finding;

    /// <summary>The <see cref="SeedStates"/> have changed in a way that has no finding of its own.</summary>
    public sealed record SeedsChanged : Finding;

    /// <summary>R13.5: another process keeps taking this member's address.</summary>
    public sealed record Displaced : Finding;

    /// <summary>No process listens at any seed.</summary>
    public sealed record NoSeedRuns : Finding;

    /// <summary>All lookups have ended, and the seeds name this member alone.</summary>
    public sealed record OnlySeed : Finding;

    /// <summary>R17.7: the member has ended a fetch from a member that was ready.</summary>
    /// <param name="IsComplete">Whether no item of that member is known to be missing.</param>
    public sealed record Fetched(bool IsComplete) : Finding;

    /// <summary>What an operator has to fix, until it comes again without a text.</summary>
    public sealed record Problem(SwimHintKind Kind, string Subject, string? Text) : Finding;

    /// <summary>What an operator should know, although it is over.</summary>
    public sealed record Warning(SwimHintKind Kind, string Text) : Finding;

    /// <summary>This member takes part again after it left (R6.3), or under another identity (R6.2).</summary>
    public sealed record Returned : Finding;

    /// <summary>A part of the member needs a fresh lookup of the seeds.</summary>
    public sealed record SeedsWanted : Finding;

    /// <summary>This member has written after its leave (R17.8).</summary>
    public sealed record WroteLate : Finding;

    /// <summary>The time of day was set, or the process stood still.</summary>
    public sealed record ClockJumped : Finding;

    /// <summary>An address was refused because it is outside the allowed networks (R18.6).</summary>
    public sealed record Outsider(NodeIdentity Address, OutsiderRole Role) : Finding;
}

/// <summary>Where an address outside the allowed networks was met.</summary>
internal enum OutsiderRole
{
    /// <summary>A datagram or a connection came from it.</summary>
    Sender,

    /// <summary>A packet gave it as the address of a member.</summary>
    Advertised,

    /// <summary>This member was to send to it. The table has no such address, so it is that of a seed.</summary>
    Seed,
}
