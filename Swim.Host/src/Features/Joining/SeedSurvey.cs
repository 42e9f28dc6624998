namespace Swim.Host;

/// <summary>R17.12: reads the standing of each listed seed from the member's table of seeds and from its peers.</summary>
/// <param name="time">The time up to which the present signs are taken to last. A time in the future shows whether a wait ends by itself.</param>
internal sealed class SeedSurvey(HostedMember member, long time)
{
    private static readonly ListedSeed Own = new("this member", SeedStanding.Willing);

    // Every instance may get the same empty list, so it does not show that this member is the first.
    private static readonly ListedSeed EmptyList = new(
        "its file or providers of seeds",
        SeedStanding.Unknown
    );

    private SeedStates Seeds => member.Seeds;

    private SeedLookups Lookups => Seeds.Lookups;

    private bool IsAlone => member.Snapshot.Members.Count == 0;

    private bool IsPatienceOver => time >= SeedCensus.Patience.Ticks;

    /// <summary>At most one group has the first seed, so only that group may take a name server's word that the other seeds do not exist.</summary>
    private bool HasFirstSeed =>
        Lookups.FirstSeed is [_, ..] first
        && first.All(address =>
            address.HasSameAddress(member.Identity)
            || Seeds.IsOwnByLoopback(address)
            || LeadsBack(address)
            || StandingAt(address) == SeedStanding.Willing
        );

    /// <summary>Whether a peer of the member's former run may still be running, which no denial of its name disproves.</summary>
    private bool MissesFormerPeer =>
        Seeds.Former is not null
        && Lookups.Remembered.Any(address => StandingAt(address) > SeedStanding.Vacant);

    // R25.1: a strict member infers nothing from a closed port or a missing name.
    private bool Infers => !member.Policy.IsStrict;

    /// <summary>
    /// Returns the lists by which the group may found a cluster: the configured seeds, and those together with the members file. The file can thus stand in for
    /// seeds that are gone, while its outdated addresses hold up no member that has other seeds. The default file does not, because nobody has chosen
    /// its members as seeds.
    /// </summary>
    public SeedCensus[] Count()
    {
        var (configured, all) = (
            Lookups.Instances(withRemembered: false),
            Lookups.Instances(withRemembered: true)
        );

        return !Lookups.HasConfiguredOthers ? [CensusOf(all, listsSelf: true)]
            : all.Length == configured.Length || member.Options.HasDefaultMembersPath
                ? [CensusOf(configured, Seeds.ListsSelf)]
            : [CensusOf(configured, Seeds.ListsSelf), CensusOf(all, Seeds.ListsSelf)];
    }

    private SeedCensus CensusOf(NodeIdentity[] listed, bool listsSelf)
    {
        var addresses = Array.FindAll(listed, address => !Seeds.IsOwnByLoopback(address));
        var others = Array.FindAll(addresses, address => !LeadsBack(address));

        // In a list of instances, an address that leads back is another name of this member. Alone it may be a balancer, until that has led to a peer.
        var isAlias =
            others.Length < addresses.Length
            && (listsSelf || others.Length > 0 || addresses.Any(HasLedToPeer) || IsLoneByOption);
        var seeds = (isAlias ? others : addresses).DistinctBy(Seeds.Resolve).Select(SeedAt).ToList();

        // A firewall around this member makes the ports of all other machines look closed at once.
        if (IsAlone && !IsPatienceOver && others.Count(IsClosedElsewhere) > 1)
        {
            var closed = others.Where(IsClosedElsewhere).Select(address => $"{address.EndPoint}").ToHashSet();
            seeds = seeds.ConvertAll(seed =>
                closed.Contains(seed.Name) ? seed with { Standing = SeedStanding.SeemsVacant } : seed
            );
        }

        var believesDenials = HasFirstSeed && !MissesFormerPeer;
        seeds.AddRange(Lookups.UnresolvedNames.Select(name => SeedNamed(name, believesDenials)));
        seeds.AddRange(Lookups.FailedProviders.Select(name => new ListedSeed(name, SeedStanding.Unknown)));

        var isListed = listsSelf || isAlias;
        ListedSeed[] all =
            isListed ? [Own, .. seeds]
            : seeds is [] ? [EmptyList]
            : [.. seeds];
        var isFixed = all.Length <= member.Options.Seeds.Count;

        // The members that have joined an earlier process of a seed need not be seeds themselves.
        return
            Seeds.RefusedStranger is { } stranger
            && !seeds.Exists(seed => seed.Standing <= SeedStanding.Waiting)
            ? new([.. all, new($"{stranger.EndPoint.Address}", SeedStanding.Refusing)], isListed, isFixed)
            : new(all, isListed, isFixed);
    }

    private bool HasLedToPeer(NodeIdentity address) => !IsAlone && Seeds.EntryOf(address)?.IsShared == true;

    private bool IsLoneByOption => member.Clock.Now >= Seeds.AloneAt;

    private bool LeadsBack(NodeIdentity address) =>
        Seeds.Resolve(address).HasSameAddress(member.Identity)
        && (Seeds.StateOf(address) == SeedState.Self || HasLedToPeer(address));

    private bool IsClosedElsewhere(NodeIdentity address) =>
        member.Judge.PortsOf(address) == SeedPorts.Closed
        && !System.Net.IPAddress.IsLoopback(address.EndPoint.Address)
        && address.AddressBits != member.Identity.AddressBits;

    private ListedSeed SeedNamed(UnresolvedName name, bool believesDenials) =>
        new(
            $"{name.Name}",
            !(name.IsMissing && believesDenials) ? SeedStanding.Unknown
                : Infers && Lookups.IsMissingAt(name, time) ? SeedStanding.Vacant
                : SeedStanding.SeemsVacant
        );

    private ListedSeed SeedAt(NodeIdentity address) =>
        new($"{address.EndPoint}", StandingAt(address)) { IsLeaver = IsLeaver(address) };

    private SeedStanding StandingAt(NodeIdentity address) =>
        (Seeds.MemberAt(address), Seeds.EntryOf(address), member.Judge.PortsOf(address)) switch
        {
            ({ IsActive: true } peer, _, _) => IsWilling(peer.Identity)
                ? SeedStanding.Willing
                : SeedStanding.Waiting,
            _ when MemberRemovals.IsRemovedAt(member.Snapshot, address) => SeedStanding.Vacant,
            (_, { State: SeedState.Self }, _) => SeedStanding.LeadsBack,
            (_, { State: SeedState.Alias or SeedState.Balancer }, _) => SeedStanding.Silent,
            (_, _, SeedPorts.Closed) => Infers ? SeedStanding.Vacant : SeedStanding.SeemsVacant,
            _ when Seeds.IsRefusing(address) => SeedStanding.Refusing,
            (_, _, SeedPorts.Rejected) => SeedStanding.Firewalled,
            ({ HasLeft: true }, _, _) => SeedStanding.Vacant,
            (_, _, SeedPorts.Silent) when Infers && IsKnownToBeGone(address) => SeedStanding.Vacant,
            (_, _, not null) => SeedStanding.Silent,
            _ => member.Networks.Allows(address) ? SeedStanding.Unchecked : SeedStanding.Silent,
        };

    private bool IsKnownToBeGone(NodeIdentity address) =>
        IsLeaver(address) || member.Judge.Unrenewed.Contains(address);

    private bool IsLeaver(NodeIdentity address) => Seeds.Former?.Leavers.Contains(address.EndPoint) == true;

    private bool IsWilling(NodeIdentity peer) =>
        member.Snapshot.SummaryOf(peer) is var summary
        && (summary.InstanceId != Guid.Empty || !member.Options.Config.Syncs)
        && summary.Traits?.Mark != AdmissionMark.Waits;
}
