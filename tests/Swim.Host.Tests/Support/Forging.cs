using Swim.Host.Tests.Simulated;

namespace Swim.Host.Tests.Support;

internal static class Forging
{
    /// <summary>A member receives gossip from a machine that runs none.</summary>
    public static void Hears(
        this VirtualMachine to,
        VirtualMachine from,
        params MemberRecord<NodeIdentity>[] updates
    ) =>
        to.Receive(
            RawPacket.Encode(
                new(new(from.EndPoint, 1), 0, to.Identity, MessageKind.Gossip, default, 0, 0),
                updates
            ),
            from
        );
}
