using System.Collections.Immutable;

namespace Swim.Host;

/// <summary>What an extension knows of its member's <see cref="Life"/>.</summary>
internal enum MemberPhase
{
    /// <summary>The member has not started. In a service, it starts after all other services of the host.</summary>
    NotStarted,

    /// <summary>The member tries its seeds, and does not know yet whether there is a cluster.</summary>
    Seeking,

    /// <summary>The member knows another member, and waits for the names, tags and states of the cluster.</summary>
    Fetching,

    /// <summary>The member knows the cluster, or acts alone.</summary>
    Joined,

    /// <summary>The member has left or was declared Down for good. It can still exchange messages, and may join again.</summary>
    Left,

    /// <summary>The member has stopped, or has failed to start.</summary>
    Stopped,
}

/// <summary>An immutable snapshot of all that an extension may know about its member.</summary>
/// <param name="Phase">How far the member is in its life.</param>
/// <param name="Snapshot">What the member knows of the cluster; null unless the member has started.</param>
internal sealed record MemberView(MemberPhase Phase, SwimSnapshot<NodeIdentity>? Snapshot)
{
    public static readonly MemberView NotStarted = new(MemberPhase.NotStarted, null);

    public Permit Permit { get; init; }

    /// <inheritdoc cref="OwnContact.MayBeUnheard"/>
    public bool MayBeUnheard { get; init; }

    /// <inheritdoc cref="OwnContact.AreOthersGone"/>
    public bool AreOthersGone { get; init; }

    /// <inheritdoc cref="OwnContact.HasAnsweredProbe"/>
    public bool HasAnsweredProbe { get; init; }

    /// <inheritdoc cref="SwimSnapshot{TIdentity}.IsCallingRoll"/>
    public bool IsCallingRoll { get; init; }

    /// <inheritdoc cref="SignTable.Silences"/>
    public IReadOnlyDictionary<NodeIdentity, MemberSilence> Silences { get; init; } =
        ImmutableDictionary<NodeIdentity, MemberSilence>.Empty;

    /// <inheritdoc cref="SignTable.Lost"/>
    public IReadOnlySet<NodeIdentity> Lost { get; init; } = ImmutableHashSet<NodeIdentity>.Empty;

    /// <summary>The processes that have left lately. The snapshot forgets a leave when another process takes the address.</summary>
    public IReadOnlySet<NodeIdentity> RecentLeaves { get; init; } = ImmutableHashSet<NodeIdentity>.Empty;

    /// <inheritdoc cref="JoinHandover.AwaitsSync"/>
    public bool AwaitsSync { get; init; }

    public KnownSeeds Seeds { get; init; } = KnownSeeds.None;

    /// <summary>Whether the member has met nobody, and has found that no other process runs at its seeds.</summary>
    public bool SeemsOnlyInstance { get; init; }

    /// <summary>Whether the member can exchange direct messages. The packets of foca carry none.</summary>
    public bool HasChannels { get; init; }

    /// <inheritdoc cref="SwimNodeOptions.IsStandalone"/>
    public bool IsStandalone { get; init; }

    /// <summary>Whether syncs are on. Otherwise the member may never get the metadata of older members.</summary>
    public bool HasSyncs { get; init; }

    /// <inheritdoc cref="OwnMetadata.OfferRefusal"/>
    public string? OfferRefusal { get; init; }

    /// <summary>Whether the member does not know yet if there is a cluster.</summary>
    public bool IsSeeking => Phase is MemberPhase.NotStarted or MemberPhase.Seeking;

    /// <summary>
    /// R21.4: whether the member lacks metadata that its join should have brought. Once the fetch has ended, younger peers do not count, because the metadata of
    /// a newcomer is always a little late. Without syncs, a member never gets the metadata of older peers.
    /// </summary>
    public bool AwaitsMetadata =>
        HasSyncs
        && Snapshot is { } snapshot
        && snapshot.Members.Any(peer =>
            (Phase == MemberPhase.Fetching || peer.Identity.Generation <= snapshot.Identity.Generation)
            && !snapshot.HasMetadataOf(peer.Identity)
        );

    public static MemberPhase PhaseOf(Life life) =>
        life switch
        {
            { Stage: LifeStage.Stopped } => MemberPhase.Stopped,
            { IsDefunct: true } => MemberPhase.Left,
            { HasJoined: true } => MemberPhase.Joined,
            { Stage: LifeStage.Seeking } => MemberPhase.Seeking,
            _ => MemberPhase.Fetching,
        };

    /// <summary>Whether the two views are equal except for their snapshots.</summary>
    public bool HasFactsOf(MemberView other) => this with { Snapshot = other.Snapshot } == other;

    /// <summary>The printable name and the address of a member, for a log entry or a hint.</summary>
    public string NameOf(NodeIdentity member) => Snapshot?.Describe(member) ?? $"{member.EndPoint}";
}

/// <summary>
/// What has become of a process, from all evidence. These are only the facts: how long to wait for a silent process is the policy of each
/// extension.
/// </summary>
/// <param name="Standing">What membership says.</param>
/// <param name="Fate">What its connections and its port show (R20.11).</param>
internal readonly record struct PeerState(Standing Standing, Fate Fate)
{
    /// <summary>Whether the process is known to run no more code under this identity.</summary>
    public bool HasEnded => Standing == Standing.Replaced || Fate == Fate.Ended;

    /// <summary>Whether the process is known to be running, which refutes any report of its end.</summary>
    public bool IsHeard => Standing != Standing.Replaced && Fate == Fate.Heard;
}
