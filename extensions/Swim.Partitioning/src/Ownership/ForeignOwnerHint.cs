using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// Gives a hint while members of another service own keys, which happens when an ownership without a filter runs in a shared cluster.
/// Such a member never looks at its keys. It cannot simply be left out, because members of earlier releases would then name other owners.
/// </summary>
internal sealed class ForeignOwnerHint : IDisposable
{
    private const int MaxNamed = 3;

    // The probe periods before the hint appears, because a newcomer announces its ownership after its first sync, and gossip then takes a few periods.
    private const int DelayProbePeriods = 6;

    private readonly Lock _lock = new();
    private readonly ISwimCluster _cluster;
    private readonly string _subject;
    private readonly TimeProvider _clock;
    private readonly TimeSpan _delay;
    private readonly ITimer _timer;
    private IReadOnlyList<NodeIdentity> _owners = [];

    // The timestamp since which each owner has seemed foreign.
    private Dictionary<NodeIdentity, long> _since = [];

    private ForeignOwnerHint(ISwimCluster cluster, SwimNodeOptions options, string subject)
    {
        _cluster = cluster;
        _subject = subject;
        _clock = options.TimeProvider;
        _delay = DelayProbePeriods * options.Config.ProbePeriod;
        _timer = _clock.CreateTimer(_ => Check(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Tells the others that this member has an ownership, and returns the hint if it applies.</summary>
    /// <returns>Null if a filter chooses the owners. They may then be agents, which stand for servers that are no members.</returns>
    public static ForeignOwnerHint? Start(ISwimCluster cluster, MemberChoice choice, string subject)
    {
        if (cluster.GetContext() is not { Options: { } options } member)
        {
            return null;
        }

        // A member that is no owner because it publishes nothing must stay silent. Earlier releases could otherwise count it.
        if (!choice.ExcludesSilentMembersOnly || cluster.GetMetadata(cluster.Identity) != MemberMetadata.None)
        {
            member.PublishOwnership();
        }

        return choice.Filter.Matches(MemberMetadata.None) ? new(cluster, options, subject) : null;
    }

    /// <summary>Why a member seems to be another service than this one, as the end of a sentence; null if it does not.</summary>
    public static string? ReasonAgainst(MemberMetadata other, MemberMetadata own)
    {
        var services = ServicesOf(other);
        var ownServices = ServicesOf(own);

        if (services.Count > 0 && ownServices.Count > 0 && !services.Overlaps(ownServices))
        {
            return "is another service";
        }

        // Only members that report namesakes are recent enough to report an ownership.
        return other == MemberMetadata.None ? "has no ownership, unless it runs an earlier release"
            : other.Traits is { ReportsNamesakes: true, HasOwnership: false } ? "has no ownership"
            : null;
    }

    public void Update(IReadOnlyList<NodeIdentity> owners)
    {
        using var scope = _lock.EnterScope();
        _owners = owners;
        Check();
    }

    public void Dispose()
    {
        using var scope = _lock.EnterScope();
        Update([]);
        _timer.Dispose();
    }

    private static HashSet<string> ServicesOf(MemberMetadata metadata) =>
        [
            .. metadata.Tags.Keys.Where(key => key.StartsWith("service.", StringComparison.Ordinal)),
            .. metadata.Tags.Where(tag => tag.Key == ServiceTag.Key).Select(tag => $"service.{tag.Value}"),
        ];

    private void Check()
    {
        using var scope = _lock.EnterScope();
        var snapshot = _cluster.Snapshot;
        var own = snapshot.GetMetadata(snapshot.Identity);
        var now = _clock.GetTimestamp();
        var since = new Dictionary<NodeIdentity, long>();
        var reasons = new List<string>();
        TimeSpan? nextCheck = null;

        foreach (var owner in _owners.Where(owner => owner != snapshot.Identity))
        {
            var metadata = snapshot.GetMetadata(owner);

            if (ReasonAgainst(metadata, own) is not { } reason)
            {
                continue;
            }

            since[owner] = _since.GetValueOrDefault(owner, now);
            var remaining = _delay - _clock.GetElapsedTime(since[owner], now);

            if (remaining <= TimeSpan.Zero)
            {
                reasons.Add($"{metadata.Name ?? $"{owner.EndPoint}"} {reason}");
            }
            else if (nextCheck is null || remaining < nextCheck)
            {
                nextCheck = remaining;
            }
        }

        _since = since;
        _timer.RingAfter(nextCheck);
        _cluster.SetHint(SwimHintKind.ForeignOwner, _subject, reasons.Count == 0 ? null : TextOf(reasons));
    }

    private static string TextOf(List<string> reasons)
    {
        var more = reasons.Count > MaxNamed ? "; and there are more" : "";
        return $"Keys belong to members that may never handle them: {string.Join("; ", reasons.Take(MaxNamed))}{more}. "
            + "Set Swim:InstanceOf to the name of this service at all its instances. Only they then own keys and count for MinimumMembers.";
    }
}
