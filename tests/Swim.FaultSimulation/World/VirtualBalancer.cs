namespace Swim.FaultSimulation;

/// <summary>
/// A service's virtual address. As with Linux's connection tracking, each new flow goes to a random machine, which may be the sender's own
/// or one whose process does not run. The datagrams from a member's port are one flow, which stays at its machine while that machine is listed.
/// </summary>
internal sealed class VirtualBalancer(VirtualCluster cluster)
{
    public static readonly IPEndPoint EndPoint = IPEndPoint.Parse("10.96.0.1:7946");

    public List<VirtualMachine> Machines { get; set; } = [];

    /// <summary>The only protocol that the balancer forwards; null for both UDP and TCP.</summary>
    public PacketChannel? Only { get; set; }

    /// <summary>For each sender, the machine that gets the datagrams from its member's port.</summary>
    public Dictionary<VirtualMachine, VirtualMachine> Flows { get; } = [];

    public VirtualMachine? RouteNewFlow(PacketChannel channel) =>
        Machines.Count > 0 && (Only ?? channel) == channel ? cluster.Draw(Machines) : null;

    public VirtualMachine? RouteDatagram(VirtualMachine sender) =>
        Flows.TryGetValue(sender, out var known) && Machines.Contains(known) ? known
        : RouteNewFlow(PacketChannel.Datagram) is { } drawn ? Flows[sender] = drawn
        : null;
}
