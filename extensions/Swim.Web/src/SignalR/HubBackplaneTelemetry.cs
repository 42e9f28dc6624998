using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Web.SignalR;

/// <summary>
/// The metrics and the log of the SignalR backplane, which <c>docs/telemetry.md</c> describes. Every loss is counted. A loss that
/// can recur with each message is logged once in ten seconds.
/// </summary>
internal sealed class HubBackplaneTelemetry
{
    /// <summary>The category of the log. It must not change when a type is renamed, because users filter their logs by it.</summary>
    public const string LogCategory = "Swim.Web.SignalR.HubBackplane";

    private readonly LogThrottle _throttle;
    private readonly ILogger _logger;
    private readonly MemberTags _tags;
    private readonly Instruments _instruments;

    public HubBackplaneTelemetry(IMemberContext member, ILogger logger)
    {
        _logger = member.CreateLogger(logger);
        _throttle = new LogThrottle(member.Clock, TimeSpan.FromSeconds(10));
        _tags = member.Meter.Tags();
        _instruments = member.Meter.GetOrAdd(meter => new Instruments(meter));
    }

    public void Sent() => _instruments.Sent.Add(1, _tags.All);

    public void Received() => _instruments.Received.Add(1, _tags.All);

    public void NotSent(NodeIdentity peer, string reason)
    {
        if (CountAndMayLog("not_sent"))
        {
            SignalRLog.NotSent(_logger, peer, reason);
        }
    }

    public void Marked(SwimMessage mark)
    {
        if (mark.Kind == SwimMessageKind.Gap && CountAndMayLog("gap", mark.Missed ?? 1))
        {
            SignalRLog.Missed(_logger, mark.Sender, "there is a gap in its messages");
        }
        else if (mark.Kind == SwimMessageKind.Vanished)
        {
            Count("vanished", 1);
            var reason = mark.HasSenderEnded
                ? "it has ended without a normal shutdown"
                : "it has stopped answering. If it returns soon, its messages follow";
            SignalRLog.Missed(_logger, mark.Sender, reason);
        }
    }

    public void NotJoined()
    {
        if (CountAndMayLog("not_joined"))
        {
            SignalRLog.NotJoined(_logger);
        }
    }

    public void ConnectedEarly()
    {
        if (_throttle.Allows("early"))
        {
            SignalRLog.ConnectedEarly(_logger);
        }
    }

    public void ClientTooSlow(string connectionId, int messages, int limit)
    {
        Count("slow_client", messages);
        SignalRLog.ClientTooSlow(_logger, connectionId, limit);
    }

    public void BacklogsFull(string connectionId, int messages, long limit)
    {
        if (CountAndMayLog("slow_client", messages))
        {
            SignalRLog.BacklogsFull(_logger, connectionId, limit);
        }
    }

    public void ProtocolMissing(string hub, string protocol)
    {
        if (CountAndMayLog("protocol"))
        {
            SignalRLog.ProtocolMissing(_logger, hub, protocol);
        }
    }

    /// <summary>
    /// Logs the protocols that could not serialize a message. No loss is counted, because a message is lost only if a receiver uses such a protocol,
    /// and that receiver's instance then warns.
    /// </summary>
    public void NotSerialized(string hub, List<(string Protocol, Exception Error)> failures)
    {
        foreach (var (protocol, error) in failures)
        {
            SignalRLog.NotSerialized(_logger, error, hub, protocol);
        }
    }

    public void Unreadable(SwimMessage message)
    {
        if (CountAndMayLog("unreadable"))
        {
            var version = message.Payload.Span is [var first, ..] ? first : 0;
            SignalRLog.Unreadable(_logger, message.Sender, version, HubFrameCodec.Version);
        }
    }

    public void WriteFailed(string connectionId, Exception exception)
    {
        if (CountAndMayLog("write_failed"))
        {
            SignalRLog.WriteFailed(_logger, exception, connectionId);
        }
    }

    public void HandlingFailed(NodeIdentity sender, Exception exception)
    {
        if (CountAndMayLog("error"))
        {
            SignalRLog.HandlingFailed(_logger, exception, sender);
        }
    }

    public void Failed(Exception exception) => SignalRLog.Failed(_logger, exception);

    private void Count(string reason, long count) =>
        _instruments.Losses.Add(count, new TagList(_tags.All) { { "swim.signalr.reason", reason } });

    private bool CountAndMayLog(string reason, long count = 1)
    {
        Count(reason, count);
        return _throttle.Allows(reason);
    }

    private sealed class Instruments(Meter meter)
    {
        public Counter<long> Sent { get; } =
            meter.CreateCounter<long>(
                "swim.signalr.messages.sent",
                "{message}",
                "Hub messages that were sent, once for each instance that they went to."
            );

        public Counter<long> Received { get; } =
            meter.CreateCounter<long>(
                "swim.signalr.messages.received",
                "{message}",
                "Hub messages that came from other instances."
            );

        public Counter<long> Losses { get; } =
            meter.CreateCounter<long>(
                "swim.signalr.losses",
                "{loss}",
                "Times that clients missed or may have missed a message, by reason."
            );
    }
}
