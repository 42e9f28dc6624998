namespace Swim.Host;

/// <summary>
/// Finds out that long packets get lost while short ones arrive, as where a tunnel or a wrong MTU is on the way. Pings have
/// different lengths, by the news that ride along; a member that answers the short ones directly, and the long ones only through
/// others, is up, and the length makes the difference. Random loss does not care about it.
/// </summary>
/// <param name="board">Gets the hints.</param>
/// <param name="recent">The last probes that ended, the latest last.</param>
internal sealed class LengthHints(HintBoard board, Func<SwimProbe[]> recent)
{
    // Every network lets shorter packets through.
    private const int MinBytes = 512;

    // That it is an accident. With four lost of a hundred it is less.
    private const double MaxChance = 1e-6;

    /// <summary>A probe ended.</summary>
    public void Probed(SwimProbe probe)
    {
        if (!probe.WasIndirect || probe.PingBytes < MinBytes)
        {
            return;
        }

        // A member that was reached in no way tells nothing, as it may be down.
        var probes = recent().Where(other => other.RoundTrip is not null).ToList();
        var ofTarget = probes.FindAll(other => other.Target.HasSameAddress(probe.Target));

        if ((Lost(ofTarget) ?? Lost(probes)) is { } lost)
        {
            var members = lost.Select(other => other.Target.EndPoint).Distinct().Take(5);
            var shortest = lost.Min(other => other.PingBytes);
            board.Add(
                SwimHintKind.LongPacketsLost,
                $"Long packets to {string.Join(", ", members)} get lost: none of {lost.Count} pings with {shortest} bytes or more was answered, while shorter ones were. Set MaxPacketSize below {shortest}, or correct the MTU of the network between."
            );
        }
    }

    /// <summary>
    /// The pings that got lost and are longer than all that were answered, unless that may be an accident: if the length made no
    /// difference, any of them could be the lost ones.
    /// </summary>
    private static List<SwimProbe>? Lost(List<SwimProbe> probes)
    {
        var answered = probes.Where(probe => !probe.WasIndirect).Select(probe => probe.PingBytes);
        var longest = answered.Append(MinBytes - 1).Max();
        var lost = probes.FindAll(probe => probe.PingBytes > longest);
        var allLost = probes.Count(probe => probe.WasIndirect);
        var chance = 1.0;

        for (var index = 0; index < lost.Count; index++)
        {
            chance *= (allLost - index) / (double)(probes.Count - index);
        }

        return chance < MaxChance ? lost : null;
    }
}
