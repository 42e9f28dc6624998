using System.Net;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>Decides whether the member's own settings keep it from all its seeds. Jobs and workers then wait, because such a member can never join.</summary>
/// <param name="local">The endpoint at which the member listens.</param>
internal sealed class SeedReach(HostedMember member, IPEndPoint local) : Feature
{
    private volatile string? _ofAddress;
    private int _rounds;

    /// <summary>Why this member can reach none of its seeds; null if it may. Any thread may read it.</summary>
    public string? Misconfiguration => OfAddress ?? OfProvider;

    /// <summary>Why the address of this member can reach none of its seeds; null if it may, or if its search has ended.</summary>
    public string? OfAddress => member.Seeds.WasOnlySeed ? null : _ofAddress;

    /// <summary>Why this member cannot reach instances that a provider knows of; null if it may. Any thread may set it.</summary>
    public string? OfProvider { get; set; }

    public string LoopbackAdvice =>
        $"this member listens at {local}, which reaches no other machine. Set Bind to :{local.Port} for all addresses of this one.";

    /// <summary>A container's published port looks like a seed on loopback, but its member cannot answer to this machine's loopback. Null unless this member listens there.</summary>
    public string? ContainerAdvice =>
        IPAddress.IsLoopback(local.Address)
            ? $"If a seed runs in a container, it cannot reach this member, which listens at {local}. Then set Bind to :{local.Port}."
            : null;

    public static string NamesOf(IEnumerable<NodeIdentity> seeds) =>
        string.Join(", ", seeds.Take(5).Select(seed => seed.EndPoint));

    public bool IsBeyondLoopback(NodeIdentity other) =>
        IPAddress.IsLoopback(local.Address) && !IPAddress.IsLoopback(other.EndPoint.Address);

    /// <summary>Returns why none of these seeds can be reached; null if one may be.</summary>
    public string? WhyOutOfReach(IReadOnlyList<NodeIdentity> seeds) =>
        seeds switch
        {
            [] => null,
            _ when !seeds.Any(member.Networks.Allows) =>
                $"No seed is asked, because all ({NamesOf(seeds)}) are outside AllowedNetworks ({member.Networks}). Add their range, or correct the seeds.",
            _ when !seeds.Any(CanSendTo) => local.AddressFamily == AddressFamily.InterNetwork
                ? $"The seeds have IPv6 addresses ({NamesOf(seeds)}), and this member listens at IPv4 only ({local}). Set Bind to an IPv6 address, such as [::]:7946, or give the seeds IPv4 addresses."
                : $"The seeds have IPv4 addresses ({NamesOf(seeds)}), and this member listens at IPv6 only ({local}). Set Bind to an IPv4 address, or give the seeds IPv6 addresses.",
            _ when seeds.All(IsBeyondLoopback) && _rounds > 1 =>
                $"No seed answers ({NamesOf(seeds)}), and {LoopbackAdvice}",
            _ => null,
        };

    public override void Noticed(Finding finding)
    {
        if (finding is Finding.SeedsAsked asked)
        {
            _rounds++;
            _ofAddress = member.Life.Now.HasEndedSearch ? null : WhyOutOfReach(asked.Round.Seeds);
        }
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (occurred.Kind is SwimEventKind.Active or SwimEventKind.Defunct)
        {
            (_ofAddress, _rounds) = (null, 0);
        }
    }

    private bool CanSendTo(NodeIdentity seed) => member.Seeds.Lookups.CanSendTo(seed.EndPoint);
}
