using System.Collections.Immutable;

namespace Swim.Host;

/// <summary>
/// R22.17: finds the silent processes that are <i>lost</i>. A process is lost if it has been silent for two minutes, and either the seeds have stopped listing
/// it for as long, or its ports are closed. Silence alone proves nothing. A process is examined only while a lease or a cache waits for it.
/// </summary>
internal sealed class LostMembers(HostedMember member, SilentMembers silent) : Feature
{
    /// <summary>How long the evidence must last. A firewall, a readiness probe or an outage of a database can forge it for a while.</summary>
    public static readonly TimeSpan EvidenceTime = TimeSpan.FromMinutes(2);

    // Limit the ports that are checked at once, and the processes that membership does not know.
    private const int MaxChecks = 16;
    private const int MaxInquiries = 4096;

    private static readonly TimeSpan InquiryPeriod = TimeSpan.FromSeconds(5);

    // A member that has just started may list a lost process as active for this long.
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(30);

    private readonly Dictionary<NodeIdentity, (long Since, long NextAt)> _inquiries = [];

    // The processes that were suspected within StartTime, and have not refuted that. A suspicion that nobody confirms can outlast that time.
    private readonly HashSet<NodeIdentity> _suspectedAtStart = [];
    private volatile ImmutableHashSet<NodeIdentity> _all = [];
    private int _checks;

    /// <summary>The lost processes. Any thread may read the set, because a change replaces it.</summary>
    public IReadOnlySet<NodeIdentity> All => _all;

    private SeedListing Listing => member.Seeds.Lookups.Listing;

    /// <summary>Looks for evidence that a process is lost. The caller repeats the call while it waits for the process.</summary>
    public void Inquire(NodeIdentity process)
    {
        var now = member.Clock.Now;
        var (since, nextAt) = _inquiries.GetValueOrDefault(process, (now - SilenceOf(process).Ticks, now));

        if (now < nextAt || _checks == MaxChecks || _all.Contains(process) || IsActive(process))
        {
            return;
        }

        if (_inquiries.Count == MaxInquiries)
        {
            _inquiries.Clear();
        }

        _inquiries[process] = (since, member.Clock.After(InquiryPeriod));
        LookUpSoon();

        if (now - since < EvidenceTime.Ticks)
        {
            return;
        }

        // A member that has started after a loss cannot have seen the listing, so it goes by its own.
        var wasListed =
            Listing.HasListedSelf
            && (
                since < StartTime.Ticks
                || _suspectedAtStart.Contains(process)
                || !silent.All.ContainsKey(process)
            );

        if (
            Listing.UnlistedFor(process, wasListed) >= EvidenceTime
            || member.Options.IsUnlisted?.Invoke(process.EndPoint) == true
        )
        {
            Add(process);
        }
        else if (member.Networks.Allows(process))
        {
            _checks++;
            member.Paths.CheckSeed(NodeIdentity.Unknown(process.EndPoint), ports => Checked(process, ports));
        }
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        // The end of a listing is evidence only to a member that knows of the listing.
        if (
            occurred.Kind == SwimEventKind.MemberUp
            && member.Seeds.Lookups.CanChange
            && !(Listing.HasListedSelf && Listing.HasListed(occurred.Identity))
        )
        {
            LookUpSoon();
        }

        if (occurred.HasBefore && snapshot.StandingOf(occurred.Before.Identity) != Standing.Silent)
        {
            _inquiries.Remove(occurred.Before.Identity);
            _all = _all.Remove(occurred.Before.Identity);
        }

        if (occurred.Kind == SwimEventKind.MemberSuspected && member.Clock.Now < StartTime.Ticks)
        {
            _suspectedAtStart.Add(occurred.Identity);
        }
        else if (
            occurred is { HasBefore: true } and not { HasAfter: true, After.Status: not MemberStatus.Alive }
        )
        {
            _suspectedAtStart.Remove(occurred.Before.Identity);
        }
    }

    public override void Tick() => member.Notice(new Finding.SeedsWanted());

    private void LookUpSoon() => DueAt = Math.Min(DueAt, member.Clock.After(InquiryPeriod));

    private void Checked(NodeIdentity process, SeedPorts ports)
    {
        _checks--;

        if (ports == SeedPorts.Closed && _inquiries.ContainsKey(process) && !IsActive(process))
        {
            Add(process);
        }
    }

    private void Add(NodeIdentity process)
    {
        _all = _all.Add(process);
        member.Notice(new Finding.ReachChanged());
    }

    private bool IsActive(NodeIdentity process) => member.Snapshot.StandingOf(process) == Standing.Active;

    private TimeSpan SilenceOf(NodeIdentity process) =>
        silent.All.GetValueOrDefault(process) is { } silence
            ? member.Options.TimeProvider.GetElapsedTime(silence.Since)
            : TimeSpan.Zero;
}
