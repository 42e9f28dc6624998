using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Swim.Host;
using Swim.Partitioning;

namespace Swim.Yarp;

/// <summary>
/// Tells whether this instance is a gateway, which forwards requests to owners but is outside the ownership's filter. The owners need not have the checks of a gateway's
/// middleware, so by default no request leaves a gateway before it has passed that middleware.
/// </summary>
internal sealed class GatewayRole(IServiceProvider services)
{
    private readonly ForwardingCluster _cluster = ForwardingCluster.Of(services);

    public bool IsPossible => _cluster.HasOwners;

    public bool IsGateway =>
        IsPossible
        && (Member.Snapshot is not { } snapshot || !Owners.Matches(snapshot.GetMetadata(snapshot.Identity)));

    private IMemberContext Member => field ??= services.GetMemberContext(_cluster.Name);

    private MemberFilter Owners =>
        field ??= services.GetRequiredService<IOptionsMonitor<OwnershipOptions>>().Get(_cluster.Name).Filter;
}
