using Swim.Core;

namespace Swim;

/// <summary>
/// Lets a host observe an instance's packets and intercept those of handovers (R17.7, R17.8), which move shared data when a member joins or leaves. The
/// instance calls the tap during an operation, so the tap must not begin another operation.
/// </summary>
internal interface IPacketTap<TIdentity>
    where TIdentity : IIdentity<TIdentity>
{
    /// <summary>Returns true to withhold a packet from the core. The packet's records are valid until the next packet arrives.</summary>
    bool TryIntercept(in Packet<TIdentity> packet, ISwimRuntime<TIdentity> runtime);

    /// <summary>Returns true if the host will send this request for contents later.</summary>
    bool TryDeferRequest(TIdentity destination, ArraySegment<SharedItem<TIdentity>> notices);
}
