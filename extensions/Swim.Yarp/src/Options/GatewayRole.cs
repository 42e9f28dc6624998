using Swim.Host;
using Swim.Partitioning;

namespace Swim.Yarp;

/// <summary>
/// Tells whether this instance is a gateway, which forwards requests to owners but is none of them. The owners need not have the checks of a gateway's
/// middleware, so by default no request leaves a gateway before it has passed that middleware.
/// </summary>
internal sealed class GatewayRole(IServiceProvider services)
{
    private readonly ForwardingCluster _cluster = ForwardingCluster.Of(services);

    public bool IsPossible => _cluster.HasOwners;

    public bool IsGateway =>
        IsPossible
        && (Member.Snapshot is not { } snapshot || !Ownership.Current.Members.Contains(snapshot.Identity));

    private IMemberContext Member => field ??= services.GetMemberContext(_cluster.Name);

    private IOwnership Ownership => field ??= ForwardingCluster.Get<IOwnership>(services);
}
