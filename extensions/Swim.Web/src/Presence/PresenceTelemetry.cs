using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Swim.Host;
using Swim.Web.SignalR;

namespace Swim.Web.Presence;

/// <summary>The metrics and the log of presence, which name no user and no group. Each kind of warning is logged at most once in ten seconds.</summary>
internal sealed partial class PresenceTelemetry(IMemberContext member, ILogger logger)
{
    /// <summary>The category of the log. It must not change when a type is renamed, because users filter their logs by it.</summary>
    public const string LogCategory = "Swim.Web.Presence.ClusterPresence";

    private readonly LogThrottle _throttle = new(member.Clock, TimeSpan.FromSeconds(10));
    private readonly ILogger _logger = member.CreateLogger(logger);
    private readonly MemberTags _tags = member.Meter.Tags();
    private readonly Instruments _instruments = member.Meter.GetOrAdd(meter => new Instruments(meter));
    private long _untracked;

    /// <summary>The number of connections that were not tracked, because they exceeded a limit.</summary>
    public long Untracked => Interlocked.Read(ref _untracked);

    public void Observe(PresenceTable table, OwnEntries own) =>
        _instruments.Observed.Add(_tags, (table, own));

    public void Stop() => _instruments.Observed.Remove(_tags);

    public void Repairs() => _instruments.Repairs.Add(1, _tags.All);

    public void NotTracked(string reason)
    {
        Interlocked.Increment(ref _untracked);
        _instruments.Untracked.Add(1, _tags.All);

        if (_throttle.Allows(nameof(NotTracked)))
        {
            LogNotTracked(_logger, reason);
        }
    }

    public void Unreadable(NodeIdentity sender)
    {
        if (_throttle.Allows(nameof(Unreadable)))
        {
            LogUnreadable(_logger, sender);
        }
    }

    public void Closed(Exception? failure)
    {
        if (failure is not null && _throttle.Allows(nameof(Closed)))
        {
            LogCloseFailed(_logger, failure);
        }
    }

    [LoggerMessage(280, LogLevel.Warning, "A connection is missing from presence. {Reason}")]
    private static partial void LogNotTracked(ILogger logger, string reason);

    [LoggerMessage(
        281,
        LogLevel.Warning,
        "A message of presence from {Instance} was ignored, because it is malformed or from a later release"
    )]
    private static partial void LogUnreadable(ILogger logger, NodeIdentity instance);

    [LoggerMessage(
        282,
        LogLevel.Warning,
        "A user's connection may still be open, because the callback that closes it has failed"
    )]
    private static partial void LogCloseFailed(ILogger logger, Exception exception);

    private sealed class Instruments
    {
        public Instruments(Meter meter)
        {
            meter.CreateObservableGauge(
                "swim.presence.users",
                Observed.Measure(one => one.Table.OnlineUsers),
                "{user}",
                "Users who are online at any instance."
            );
            meter.CreateObservableUpDownCounter(
                "swim.presence.entries",
                Observed.Measure(one => one.Own.Count),
                "{entry}",
                "Entries of presence that this instance writes."
            );
            Repairs = meter.CreateCounter<long>(
                "swim.presence.repairs",
                "{repair}",
                "Times that the entries of another instance were read again after a loss."
            );
            Untracked = meter.CreateCounter<long>(
                "swim.presence.untracked",
                "{connection}",
                "Connections that are missing from presence, because they exceed a limit."
            );
        }

        public ObservedSet<(PresenceTable Table, OwnEntries Own)> Observed { get; } = new();

        public Counter<long> Repairs { get; }

        public Counter<long> Untracked { get; }
    }
}
