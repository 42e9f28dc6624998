namespace Swim.Host;

/// <summary>R17.12: reads the standing of each listed seed from the member's table of seeds and from its peers.</summary>
/// <param name="isPatienceOver">Whether <see cref="SeedCensus.Patience"/> has passed since the member's start.</param>
internal sealed class SeedSurvey(HostedMember member, bool isPatienceOver)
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

    // R25.1: a strict member infers nothing from a closed port or a missing name.
    private bool Infers => !member.Policy.IsStrict;

    /// <summary>
    /// Returns the lists by which the group may found a cluster: the configured seeds, and those together with the members file. The file can thus stand in for
    /// seeds that are gone, while its outdated addresses hold up no member that has other seeds.
    /// </summary>
    public SeedCensus[] Count()
    {
        var (configured, all) = (
            Lookups.Instances(withRemembered: false),
            Lookups.Instances(withRemembered: true)
        );

        return !Lookups.HasConfiguredOthers ? [CensusOf(all, listsSelf: true)]
            : all.Length == configured.Length ? [CensusOf(configured, Seeds.ListsSelf)]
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
        if (IsAlone && !isPatienceOver && others.Count(IsClosedElsewhere) > 1)
        {
            var closed = others.Where(IsClosedElsewhere).Select(address => $"{address.EndPoint}").ToHashSet();
            seeds = seeds.ConvertAll(seed =>
                closed.Contains(seed.Name) ? seed with { Standing = SeedStanding.SeemsVacant } : seed
            );
        }

        seeds.AddRange(Lookups.UnresolvedNames.Select(SeedNamed));
        seeds.AddRange(Lookups.FailedProviders.Select(name => new ListedSeed(name, SeedStanding.Unknown)));

        var isListed = listsSelf || isAlias;
        ListedSeed[] all =
            isListed ? [Own, .. seeds]
            : seeds is [] ? [EmptyList]
            : [.. seeds];
        return new(all, isListed, isFixed: all.Length <= member.Options.Seeds.Count);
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

    private ListedSeed SeedNamed(UnresolvedName name) =>
        new(
            $"{name.Name}",
            !Lookups.IsVacant(name) ? SeedStanding.Unknown
                : Infers && isPatienceOver ? SeedStanding.Vacant
                : SeedStanding.SeemsVacant
        );

    private ListedSeed SeedAt(NodeIdentity address) => new($"{address.EndPoint}", StandingAt(address));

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
            (_, { HasRefused: true }, _) => SeedStanding.Refusing,
            (_, _, SeedPorts.Rejected) => SeedStanding.Firewalled,
            ({ HasLeft: true }, _, _) => SeedStanding.Vacant,
            (_, _, not null) => SeedStanding.Silent,
            _ => member.Networks.Allows(address) ? SeedStanding.Unchecked : SeedStanding.Silent,
        };

    private bool IsWilling(NodeIdentity peer) =>
        member.Snapshot.SummaryOf(peer) is var summary
        && (summary.InstanceId != Guid.Empty || !member.Options.Config.Syncs)
        && summary.Traits?.Mark != AdmissionMark.Waits;
}
