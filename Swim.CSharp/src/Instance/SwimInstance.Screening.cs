using Swim.Core;

namespace Swim;

/// <content>Keeps members that the host does not allow away from the core.</content>
public sealed partial class SwimInstance<TIdentity>
{
    /// <summary>Decides which members a received packet may name. Null allows all members.</summary>
    internal IPacketScreen<TIdentity>? Screen { get; set; }

    /// <summary>Drops the records that the screen does not allow. Returns false if the screen refuses the whole packet.</summary>
    private static bool TryScreen(IPacketScreen<TIdentity> screen, ref Packet<TIdentity> packet)
    {
        var header = packet.Header;

        if (
            !screen.AdmitsInHeader(header.Source)
            || (header.NamesMember && !screen.AdmitsInHeader(header.Named))
        )
        {
            return false;
        }

        // The records are in the buffer of the decoder, so they can be moved in place.
        var records = packet.Updates;
        var kept = 0;

        foreach (var record in records)
        {
            if (screen.AdmitsRecord(record.Identity))
            {
                records[kept++] = record;
            }
        }

        if (kept < records.Count)
        {
            packet = new Packet<TIdentity>(
                header,
                records.Slice(0, kept),
                packet.Broadcasts,
                packet.Digest,
                packet.Extras,
                packet.Channel
            );
        }

        return true;
    }
}
