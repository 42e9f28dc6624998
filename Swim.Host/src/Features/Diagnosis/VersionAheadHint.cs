namespace Swim.Host;

/// <summary>
/// Gives a hint about a key whose version is far ahead of this member's clock, because the later of two writes to that key may then lose (R17.6).
/// </summary>
internal sealed class VersionAheadHint(HostedMember member, HintBoard hints) : Feature
{
    private const ulong FarAhead = 5 * TimeSpan.MicrosecondsPerMinute;

    public override void Delivered(SharedItem<NodeIdentity> item)
    {
        // Swim's own states have Lamport times, which say nothing about a clock.
        if (
            item.Kind != SharedItemKind.State
            || item.Version <= member.Clock.Generation + FarAhead
            || item.Key.StartsWith(SharedItem.ReservedPrefix, StringComparison.Ordinal)
            || !hints.IsNews(SwimHintKind.VersionAhead)
        )
        {
            return;
        }

        var minutes = (item.Version - member.Clock.Generation) / TimeSpan.MicrosecondsPerMinute;
        var lead =
            minutes < 2 * TimeSpan.MinutesPerDay
                ? $"{minutes} minutes"
                : $"{minutes / TimeSpan.MinutesPerDay} days";
        hints.Add(
            SwimHintKind.VersionAhead,
            $"The version of the shared key '{PrintableText.Of(item.Key)}' is {lead} ahead of this machine's clock. Either a machine has written it with a wrong clock, or this clock is behind. "
                + "A write of that key still replaces the value that its member has seen, but of two concurrent writes the earlier one may win. Correct the clock, and use a new key if that order matters."
        );
    }
}
