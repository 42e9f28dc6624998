using System.Net;

namespace Swim.Host;

/// <summary>Asks the system for its addresses, and from which it sends to these seeds.</summary>
internal sealed record ListAddresses(IReadOnlyList<IPAddress> Seeds) : Errand<IReadOnlyList<OwnAddress>>;

/// <summary>
/// Chooses the address of a member anew while it is alone or its probes fail. One that is in a cluster keeps its address as long as
/// the machine has it.
/// </summary>
internal sealed class AddressFollower(HostedMember member, IPEndPoint local) : Feature
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(3);

    private IPAddress[] _seeds =
    [
        .. member.Options.Seeds.Select(seed => seed.Literal?.Address).OfType<IPAddress>(),
    ];
    private long _nextAt;
    private bool _isListing;

    public override void Noticed(Finding finding)
    {
        if (finding is Finding.SeedsAsked { Seeds.Count: > 0 } asked)
        {
            _nextAt = _seeds.Length == 0 ? 0 : _nextAt;
            _seeds = [.. asked.Seeds.Select(seed => seed.EndPoint.Address)];
            DueAt = _nextAt;
        }
    }

    public override void Probed(in SwimProbe probe) =>
        DueAt = probe.RoundTrip is null || probe.WasIndirect ? _nextAt : DueAt;

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot) =>
        DueAt = occurred.Kind is SwimEventKind.Idle or SwimEventKind.Rejoined ? _nextAt : DueAt;

    public override void Tick()
    {
        if (!_isListing)
        {
            (_isListing, _nextAt) = (true, member.Clock.After(Period));
            member.Begin(new ListAddresses(_seeds), (all, _) => Choose(all ?? []));
        }
    }

    private void Choose(IReadOnlyList<OwnAddress> all)
    {
        var (self, within) = (member.Instance.Identity, member.Options.AdvertiseWithin);

        // A socket of IPv6 that listens at "any" receives IPv4 too, but not the reverse.
        var usable = all.Where(own =>
                SwimNodeOptions.IsIPv4(own.Address) || !SwimNodeOptions.IsIPv4(local.Address)
            )
            .ToList();
        var best = OwnAddress.Best(usable, within);
        var isMakeshift = !usable.Exists(own =>
            IsCurrent(own)
            && (
                within is not null
                    ? OwnAddress.Best([own], within).Count > 0
                    : !own.IsBridge && !IPAddress.IsLoopback(own.Address)
            )
        );
        var isOpen = isMakeshift || member.Snapshot.Members.Count == 0;
        (_isListing, DueAt) = (false, isOpen ? _nextAt : MemberClock.Never);

        var text =
            $"This machine has no address {(within is null ? "that others can reach" : $"in {within}")}, so this member stays at {self.EndPoint} until it gets one. Look at its network, or set Advertise.";
        member.Notice(new Finding.Problem(SwimHintKind.NoAddress, "", best.Count == 0 ? text : null));

        // Without seeds nothing says that another address is better, and others may be told this one.
        if (
            isOpen
            && best is [var first, ..]
            && (isMakeshift || first.ReachesSeeds)
            && !best.Any(IsCurrent)
            && !member.IsDefunct
        )
        {
            var generation = Math.Max(self.Generation + 1, member.Clock.Generation);
            member.Move(
                new NodeIdentity(new IPEndPoint(first.Address, self.Port), generation),
                $"{first} is now the best address of its machine"
            );
        }

        bool IsCurrent(OwnAddress own) => own.Address.Equals(self.EndPoint.Address);
    }
}
