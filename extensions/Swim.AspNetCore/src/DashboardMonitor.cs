using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.AspNetCore;

/// <summary>
/// Follows one member for all its browsers: keeps the rows, the latest events, and what happened since each browser
/// last asked. Safe for threads.
/// </summary>
internal sealed partial class DashboardMonitor(
    ISwimCluster cluster,
    SwimDashboardOptions options,
    TimeProvider clock,
    ILogger logger
)
{
    /// <summary>By how many updates a browser may fall behind before it has to begin again.</summary>
    internal const int LogCapacity = 2048;

    /// <summary>The seconds for which the counters are kept.</summary>
    private const int CountersKept = 180;

    private readonly Lock _lock = new();
    private readonly EventLog _log = new(LogCapacity);
    private readonly CounterHistory _counters = new(CountersKept);
    private readonly Queue<EventView> _events = new();
    private readonly TaskCompletionSource _ready = NewSignal();
    private long _suspicions;
    private long _linkFaults;
    private DateTime? _startedAt;
    private DateTime? _lastTroubleAt;
    private Roster? _roster;
    private TaskCompletionSource _updated = NewSignal();
    private bool _isOver;

    private static TimeSpan CountPeriod => TimeSpan.FromSeconds(1);

    public ISwimCluster Cluster => cluster;

    /// <summary>Completes when the members are known here.</summary>
    public Task Ready => _ready.Task;

    /// <summary>Follows the member until cancelled, or until the member ends.</summary>
    public async Task FollowAsync(CancellationToken cancellationToken)
    {
        try
        {
            await cluster.WaitForStartAsync(cancellationToken).ConfigureAwait(false);

            await foreach (var watched in cluster.WatchAsync(cancellationToken).ConfigureAwait(false))
            {
                lock (_lock)
                {
                    _startedAt ??= clock.GetUtcNow().UtcDateTime;
                    Roster.Apply(watched);
                }

                Signal();
                Pool.Complete(_ready);
            }
        }
        catch (Exception exception) when (exception is OperationCanceledException or ObjectDisposedException)
        {
            // The server or the member ends.
        }
#pragma warning disable CA1031 // No caller waits for this, so it is logged.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            Fail(exception);
        }

        lock (_lock)
        {
            _isOver = true;
        }

        Signal();
        Pool.Complete(_ready);
    }

    /// <summary>Adds the counters of this moment to their history. Due once in each <see cref="CountPeriod"/>.</summary>
    private void Count()
    {
        var figures = cluster.Statistics;

        lock (_lock)
        {
            _counters.Add(
                new CounterView(
                    clock.GetUtcNow().UtcDateTime,
                    figures.Messages.Sum(kind => kind.PacketsSent),
                    figures.Messages.Sum(kind => kind.PacketsReceived),
                    AlarmCounters.Read(figures, _suspicions, _linkFaults)
                )
            );
        }
    }

    /// <summary>Counts until cancelled, or until the member ends.</summary>
    public async Task CountAsync(CancellationToken cancellationToken)
    {
        try
        {
            // A browser can ask before the member has started, and the member has no counters until then.
            await Ready.WaitAsync(cancellationToken).ConfigureAwait(false);
            using var timer = new PeriodicTimer(CountPeriod, clock);

            do
            {
                Count();
            } while (!IsOver && await timer.WaitForNextTickAsync(cancellationToken).ConfigureAwait(false));
        }
        catch (OperationCanceledException)
        {
            // The server ends.
        }
#pragma warning disable CA1031 // No caller waits for this, so it is logged.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            Fail(exception);
        }
    }

    /// <summary>R20.16: a dashboard that shows old data is a part that has ended.</summary>
    private void Fail(Exception exception)
    {
        LogFailed(logger, exception);
        cluster.FindContext()?.Watch("dashboard", Task.FromException(exception));
    }

    /// <summary>Whether there is nothing more to follow.</summary>
    public bool IsOver
    {
        get
        {
            lock (_lock)
            {
                return _isOver;
            }
        }
    }

    /// <summary>The whole current view, this member first, and the position from which to read further.</summary>
    public (SnapshotView View, LogPosition Position) ReadAll()
    {
        var probes = cluster.RecentProbes;

        return Read(() =>
            (
                new SnapshotView(
                    clock.GetUtcNow().UtcDateTime,
                    options.RefreshPeriod.TotalSeconds,
                    Status(),
                    Members(),
                    [.. _events],
                    ViewConversion.Convert(probes),
                    ReadMessages(),
                    _counters.ReadAfter(0)
                ),
                Position(probes)
            )
        );
    }

    /// <summary>This member alone.</summary>
    public StatusView ReadStatus() => Read(Status);

    /// <summary>The members alone, this one first.</summary>
    public IReadOnlyList<MemberView> ReadMembers() => Read(Members);

    /// <summary>The events alone, the oldest first.</summary>
    public IReadOnlyList<EventView> ReadEvents() => Read<IReadOnlyList<EventView>>(() => [.. _events]);

    /// <summary>The probes alone, the latest last.</summary>
    public IReadOnlyList<ProbeView> ReadProbes() => ViewConversion.Convert(cluster.RecentProbes);

    /// <summary>The packets by kind.</summary>
    public IReadOnlyList<MessageView> ReadMessages() => ViewConversion.Convert(cluster.Statistics.Messages);

    /// <summary>The counters of the last minutes, one for each second, the latest last.</summary>
    public IReadOnlyList<CounterView> ReadCounters() => Read(() => _counters.ReadAfter(0));

    /// <summary>The updates after <paramref name="position"/>; null if some are not kept any more.</summary>
    public (UpdateView View, LogPosition Position)? ReadAfter(LogPosition position)
    {
        var probes = cluster.RecentProbes;

        lock (_lock)
        {
            if (!_log.TryReadAfter(position.Number, out var logged))
            {
                return null;
            }

            var update = new UpdateView(
                clock.GetUtcNow().UtcDateTime,
                Status(),
                logged.Rows,
                logged.Forgotten,
                logged.Events,
                ViewConversion.Convert(After(position.Probe, probes)),
                ReadMessages(),
                _counters.ReadAfter(position.Counters)
            );
            return (update, Position(probes));
        }
    }

    /// <summary>Waits until there is something after <paramref name="position"/>, at most for one period.</summary>
    public async Task WaitAsync(LogPosition position, CancellationToken cancellationToken)
    {
        Task updated;

        lock (_lock)
        {
            if (_isOver || _log.Last > position.Number)
            {
                return;
            }

            updated = _updated.Task;
        }

        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await Task.WhenAny(updated, Task.Delay(options.RefreshPeriod, clock, over.Token))
            .ConfigureAwait(false);
        await Pool.CancelAsync(over).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
    }

    private T Read<T>(Func<T> read)
    {
        lock (_lock)
        {
            return read();
        }
    }

    private Roster Roster => _roster ??= new Roster(clock, Take);

    private StatusView Status()
    {
        var snapshot = cluster.Snapshot;
        var self = Roster.Self?.Status;
        var hints = cluster.Hints.OrderBy(hint => hint.Rank).ToList();

        return new StatusView(
            snapshot.Identity.ToString(),
            snapshot.Identity.EndPoint.ToString(),
            cluster.LocalEndPoint.ToString(),
            snapshot.Identity.Generation,
            snapshot.Incarnation,
            EnumNames.Hyphenated(snapshot.ConnectionState),
            snapshot.LocalHealth,
            snapshot.IsImpaired,
            snapshot.HasLeft,
            Roster.CountOf(MemberStatus.Alive) + (self == "alive" ? 1 : 0),
            Roster.CountOf(MemberStatus.Suspect),
            Roster.CountOf(MemberStatus.Down) - Roster.LeftCount + (self == "down" ? 1 : 0),
            Roster.LeftCount + (self == "left" ? 1 : 0),
            snapshot.UpdatesBacklog,
            snapshot.CustomBroadcastBacklog,
            options.AllowControl,
            ViewConversion.Convert(cluster.Statistics),
            [.. hints.Where(hint => hint.IsOwn).Select(Why.ViewOf)],
            _lastTroubleAt,
            [.. hints.Where(hint => hint.IsCauseAtOther(snapshot)).Select(Why.ViewOf)],
            _startedAt
        );
    }

    private List<MemberView> Members()
    {
        var members = new List<MemberView>(Roster.Count + 1);

        if (Roster.Self is { } self)
        {
            members.Add(self);
        }

        members.AddRange(Roster.Others);
        return members;
    }

    private void Take(RosterUpdate update)
    {
        if (update.Event is { } occurred)
        {
            _suspicions += occurred.Kind == EnumNames.Hyphenated(SwimEventKind.MemberSuspected) ? 1 : 0;
            _linkFaults += occurred.Kind == EnumNames.Hyphenated(SwimEventKind.LinkImpaired) ? 1 : 0;
            _lastTroubleAt = IsTrouble(occurred) ? occurred.Time : _lastTroubleAt;
            _events.Enqueue(occurred);

            if (_events.Count > options.EventCapacity)
            {
                _events.Dequeue();
            }
        }

        _log.Add(update);
    }

    /// <summary>Whether trouble begins or ends with the event. To join and to leave is none.</summary>
    private static bool IsTrouble(EventView occurred) =>
        occurred.Kind switch
        {
            "member-down" or "defunct" => occurred.Cause != "leave",
            "member-suspected" or "member-refuted" or "self-refuted" => true,
            "link-impaired" or "link-restored" or "address-conflict" => true,
            _ => false,
        };

    private LogPosition Position(IReadOnlyList<SwimProbe> probes) =>
        new(_log.Last, probes.Count == 0 ? null : probes[^1], _counters.Last);

    private void Signal()
    {
        TaskCompletionSource updated;

        lock (_lock)
        {
            (updated, _updated) = (_updated, NewSignal());
        }

        Pool.Complete(updated);
    }

    private static IEnumerable<SwimProbe> After(SwimProbe? last, IReadOnlyList<SwimProbe> probes)
    {
        var index = probes.Count - 1;

        while (index >= 0 && probes[index] != last)
        {
            index--;
        }

        return probes.Skip(index + 1);
    }

    private static TaskCompletionSource NewSignal() =>
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    [LoggerMessage(1, LogLevel.Error, "The dashboard cannot follow its member any more")]
    private static partial void LogFailed(ILogger logger, Exception exception);
}

/// <summary>Up to where a browser has read.</summary>
/// <param name="Number">The last update in the log.</param>
/// <param name="Probe">The last probe.</param>
/// <param name="Counters">The number of the last counters.</param>
internal readonly record struct LogPosition(long Number, SwimProbe? Probe, long Counters);
