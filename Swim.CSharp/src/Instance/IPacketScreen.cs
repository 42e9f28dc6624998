namespace Swim;

/// <summary>
/// R18.6: decides which members a packet may name. The screen runs before the core's step, so the core and recordings see only what it has allowed.
/// </summary>
internal interface IPacketScreen<TIdentity>
{
    /// <summary>Whether the header of a packet may name this member. If not, the whole packet is refused.</summary>
    bool AdmitsInHeader(TIdentity member);

    /// <summary>Whether a packet may have a record of this member. If not, only the record is dropped.</summary>
    bool AdmitsRecord(TIdentity member);
}
