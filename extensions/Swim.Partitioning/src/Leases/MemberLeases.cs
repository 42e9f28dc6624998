using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Gives the jobs and the workers of one member their leases, which all have one keeper. Any thread may use it.</summary>
internal sealed class MemberLeases(IMemberContext member)
{
    private readonly Lock _lock = new();
    private ExtensionDriver<LeaseKeeper>? _keeper;

    public static MemberLeases Of(IMemberContext member) => member.GetOrAdd(own => new MemberLeases(own));

    /// <summary>Whether another member has a lease; null while that is unknown. A member that has opened no lease learns of none.</summary>
    public bool? IsAt(NodeIdentity other, LeaseId lease)
    {
        lock (_lock)
        {
            if (_keeper is null)
            {
                return false;
            }

            using var scope = _keeper.Enter();
            return scope.Extension.IsAt(other, lease);
        }
    }

    /// <summary>Opens a lease. All leases of a member use the clock that was passed for the first lease.</summary>
    /// <exception cref="SwimMessageException">The member's offer has no room for its leases.</exception>
    public Lease Open(LeaseSettings settings, TimeProvider clock)
    {
        lock (_lock)
        {
            var topic = new TopicUse(LeaseKeeper.TopicName);
            _keeper ??= member.Attach(effects => new LeaseKeeper(effects), topic, clock);
            using var scope = _keeper.Enter();
            return new Lease(_keeper, scope.Extension.Open(settings));
        }
    }
}
