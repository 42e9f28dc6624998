namespace Swim.ServiceDiscovery;

/// <summary>A member that has a service.</summary>
/// <param name="Addresses">The addresses at which the service is called.</param>
/// <param name="IsSuspected">Whether a probe of the member failed, and it has not refuted yet.</param>
/// <param name="IsReady">Whether its health checks pass, or it has none.</param>
internal sealed record ServingMember(Uri[] Addresses, bool IsSuspected, bool IsReady = true)
{
    /// <summary>
    /// Only the members with the lowest rank are called. Most suspected members have crashed, and the others refute soon. A member that is
    /// not ready comes last, because it is known to fail, but it is still called when a dependency of all instances is unhealthy.
    /// </summary>
    public int Rank => (IsReady ? 0 : 2) + (IsSuspected ? 1 : 0);

    /// <summary>Whether both members have the same rank and the same addresses.</summary>
    public static bool IsSame(ServingMember? left, ServingMember? right) =>
        left is null || right is null
            ? left == right
            : left.Rank == right.Rank && left.Addresses.SequenceEqual(right.Addresses);
}
