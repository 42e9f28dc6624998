namespace Swim.Host;

/// <content>R18.6: refuses addresses outside <see cref="SwimNodeOptions.AllowedNetworks"/>.</content>
internal sealed partial class HostedMember : IPacketScreen<NodeIdentity>
{
    public NetworkSet Networks { get; }

    bool IPacketScreen<NodeIdentity>.AdmitsInHeader(NodeIdentity member)
    {
        // The packet is not counted here, because it is counted with all other packets that the instance refuses.
        var isAllowed = Networks.Allows(member);

        if (!isAllowed)
        {
            Notice(new Finding.Outsider(member, OutsiderRole.Advertised));
        }

        return isAllowed;
    }

    bool IPacketScreen<NodeIdentity>.AdmitsRecord(NodeIdentity member) =>
        Admits(member, OutsiderRole.Advertised);

    /// <summary>Returns whether an address is allowed. A refused address is counted and reported.</summary>
    private bool Admits(NodeIdentity address, OutsiderRole role)
    {
        if (Networks.Allows(address))
        {
            return true;
        }

        Telemetry.Refused(SwimError.OutsideNetworks);
        Notice(new Finding.Outsider(address, role));
        return false;
    }
}
