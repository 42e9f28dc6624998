using Swim.Host;

namespace Swim.AspNetCore;

/// <summary>Converts what a member tells into the views of the JSON.</summary>
internal static class ViewConversion
{
    /// <summary>A member that an operator has removed counts as one that left.</summary>
    public static string StatusOf(in MemberRecord<NodeIdentity> record, bool isRemoved = false) =>
        record.Status switch
        {
            MemberStatus.Alive => "alive",
            MemberStatus.Suspect => "suspect",
            _ => record.HasLeft || isRemoved ? "left" : "down",
        };

    public static IReadOnlyList<ProbeView> Convert(IEnumerable<SwimProbe> probes) =>
        [
            .. probes.Select(probe => new ProbeView(
                probe.Target.ToString(),
                probe.StartedAt.UtcDateTime,
                probe.RoundTrip?.TotalMilliseconds,
                probe.WasIndirect
            )),
        ];

    public static IReadOnlyList<MessageView> Convert(IEnumerable<SwimMessageCount> messages) =>
        [
            .. messages.Select(count => new MessageView(
                EnumNames.Hyphenated(count.Kind),
                count.PacketsSent,
                count.BytesSent,
                count.PacketsReceived,
                count.BytesReceived
            )),
        ];

    public static StatisticsView Convert(SwimNodeStatistics figures) =>
        new(
            figures.PacketsReceived,
            figures.BytesReceived,
            figures.PacketsSent,
            figures.BytesSent,
            figures.PacketsRefused.ToDictionary(entry => entry.Key.ToString(), entry => entry.Value),
            figures.ReceiveQueueDrops,
            figures.SendFailures,
            figures.ReceiveFailures,
            figures.ProbeCyclesIncomplete,
            figures.ProbesAnswered,
            figures.ProbesAnsweredIndirectly,
            figures.ProbesFailed
        );
}
