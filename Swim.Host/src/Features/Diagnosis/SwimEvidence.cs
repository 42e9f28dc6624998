using Swim.Core;

namespace Swim.Host;

/// <summary>
/// What a member noticed at some time that can explain why another one, or itself, went down. A node keeps the latest
/// (<see cref="ISwimCluster.Evidence"/>); <see cref="SwimExplanation"/> makes sense of it.
/// </summary>
/// <param name="Time">The time at which it was noticed, by the clock of the observer.</param>
/// <param name="Observer">The member that noticed it.</param>
/// <param name="Kind">What it noticed.</param>
/// <param name="Member">The member that it is about.</param>
/// <param name="Previous">
/// The identity before, or the newer one that is known, where <see cref="EvidenceKind"/> says so; otherwise
/// <paramref name="Member"/>.
/// </param>
/// <param name="Incarnation">The incarnation of the record that it is about.</param>
/// <param name="ProbeNumber">The number of the probe that ended; 0 where there was none.</param>
/// <param name="Witnesses">
/// Of a failed probe the helpers that could not reach the member either; of a forwarded answer its helper; of a suspicion the
/// members that raised and confirmed it, the first one first.
/// </param>
/// <param name="Silent">Of a failed probe the helpers that said nothing; of a Down by a roll call the member itself.</param>
/// <param name="Wanted">How many confirmations would have ended the suspicion soonest (R14.2).</param>
/// <param name="Allowed">How long the suspicion could last with those that it had; zero where that is not known.</param>
/// <param name="HasAnswered">Whether the member, or an earlier generation of it, had ever answered a probe of the observer.</param>
public sealed record SwimEvidence(
    DateTimeOffset Time,
    NodeIdentity Observer,
    EvidenceKind Kind,
    NodeIdentity Member,
    NodeIdentity Previous,
    ushort Incarnation,
    uint ProbeNumber,
    IReadOnlyList<NodeIdentity> Witnesses,
    IReadOnlyList<NodeIdentity> Silent,
    int Wanted,
    TimeSpan Allowed,
    bool HasAnswered
)
{
    /// <summary>What the core found in a step of the observer.</summary>
    internal static SwimEvidence Of(
        DateTimeOffset time,
        NodeIdentity observer,
        Evidence<NodeIdentity> found
    ) =>
        new(
            time,
            observer,
            found.Kind,
            found.Identity,
            found.Previous,
            found.Incarnation,
            found.ProbeNumber,
            found.Witnesses,
            found.Silent,
            found.Wanted,
            found.Allowed,
            found.HasAnswered
        );
}
