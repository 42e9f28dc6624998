namespace Swim.FaultSimulation;

/// <summary>Gives a member of the virtual cluster gossip that no member has sent.</summary>
internal static class ForgedGossip
{
    /// <summary>The member receives gossip in the name of a machine, which need not run a member.</summary>
    public static void Hears(
        this VirtualMachine machine,
        VirtualMachine from,
        params MemberRecord<NodeIdentity>[] updates
    )
    {
        var sender = from.IsRunning ? from.Identity : new(from.EndPoint, 1);
        machine.Receive(
            RawPacket.Encode(new(sender, 0, machine.Identity, MessageKind.Gossip, default, 0, 0), updates),
            from
        );
    }
}
