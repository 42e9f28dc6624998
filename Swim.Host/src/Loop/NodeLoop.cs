using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Swim.Host.Telemetry;

namespace Swim.Host;

/// <summary>
/// The loop that owns the state of a node: it takes requests, packets and due timers in turn. Nothing else drives the
/// instance.
/// </summary>
internal sealed partial class NodeLoop : IDisposable
{
    private const int RequestCapacity = 1024;

    // How often in a row late timers give way to packets. Without a limit a flood would stop the timers.
    private const int MaxDeferrals = 256;

    private readonly SwimInstance<NodeIdentity> _instance;
    private readonly UdpTransport _transport;
    private readonly StreamTransport? _streams;
    private readonly PacketGuard _guard;
    private readonly NodeTelemetry _telemetry;
    private readonly EventFeed _events;
    private readonly TimeProvider _clock;
    private readonly ILogger _logger;
    private readonly HostHealth _health;
    private readonly NodeHints _hints;
    private readonly TimerQueue _timers = new();
    private readonly ITimer _alarm;
    private readonly Channel<Request> _requests = Channel.CreateBounded<Request>(
        new BoundedChannelOptions(RequestCapacity) { SingleReader = true }
    );

    // Holds a token while there may be something to do.
    private readonly Channel<byte> _signal = Channel.CreateBounded<byte>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite, SingleReader = true }
    );

    // When the loop was woken first since it last looked; the largest value if it was not.
    private long _wokenAt = long.MaxValue;
    private long _alarmAt = long.MaxValue;
    private volatile bool _alarmRang;
    private int _deferrals;
    private volatile bool _stopping;

    public NodeLoop(
        SwimInstance<NodeIdentity> instance,
        UdpTransport transport,
        StreamTransport? streams,
        PacketGuard guard,
        NodeTelemetry telemetry,
        EventFeed events,
        TimeProvider clock,
        ILogger logger
    )
    {
        _instance = instance;
        _transport = transport;
        _streams = streams;
        _guard = guard;
        _telemetry = telemetry;
        _events = events;
        _clock = clock;
        _logger = logger;
        _hints = new NodeHints(() => instance.Identity, transport.LocalEndPoint, telemetry, clock, logger);
        _health = new HostHealth(
            clock,
            instance.Config,
            // Real pauses say nothing about a clock of a test.
            clock == TimeProvider.System
                ? GC.GetTotalPauseDuration
                : () => TimeSpan.Zero,
            () => telemetry.QueueDrops
        );
        _alarm = clock.CreateTimer(
            _ => RingAlarm(),
            null,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan
        );
    }

    /// <summary>Finds troubles. Only <see cref="NodeHints.Current"/> is for other threads than the loop.</summary>
    public NodeHints Hints => _hints;

    /// <summary>Raised on the loop for every event, after the state has changed.</summary>
    public event Action<SwimEvent<NodeIdentity>>? Occurred;

    /// <summary>Raised on the loop for every shared item that is new here (R17).</summary>
    public event Action<SharedItem<NodeIdentity>>? Delivered;

    public void Wake()
    {
        if (Volatile.Read(ref _wokenAt) == long.MaxValue)
        {
            Volatile.Write(ref _wokenAt, _clock.GetTimestamp());
        }

        _signal.Writer.TryWrite(0);
    }

    public void Stop()
    {
        _stopping = true;
        _requests.Writer.TryComplete();
        Wake();
    }

    /// <summary>
    /// Runs an operation on the loop and returns its result. Waits while too many operations are queued.
    /// </summary>
    /// <exception cref="ObjectDisposedException">The node stops.</exception>
    public async Task<T> InvokeAsync<T>(
        Func<SwimInstance<NodeIdentity>, ISwimRuntime<NodeIdentity>, T> operation,
        CancellationToken cancellationToken
    )
    {
        var completion = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);

        void Run()
        {
            try
            {
                if (cancellationToken.IsCancellationRequested)
                {
                    completion.TrySetCanceled(cancellationToken);
                }
                else
                {
                    completion.TrySetResult(operation(_instance, this));
                }
            }
#pragma warning disable CA1031 // The caller gets the exception, not the loop.
            catch (Exception exception)
#pragma warning restore CA1031
            {
                completion.TrySetException(exception);
            }
        }

        try
        {
            var request = new Request(Run, fault => completion.TrySetException(fault));
            await _requests.Writer.WriteAsync(request, cancellationToken).ConfigureAwait(false);
        }
        catch (ChannelClosedException)
        {
            throw new ObjectDisposedException(nameof(SwimNode));
        }

        Wake();
        return await completion.Task.ConfigureAwait(false);
    }

    /// <summary>The same for an operation without a result.</summary>
    public Task InvokeAsync(
        Action<SwimInstance<NodeIdentity>, ISwimRuntime<NodeIdentity>> operation,
        CancellationToken cancellationToken
    ) =>
        InvokeAsync(
            (instance, runtime) =>
            {
                operation(instance, runtime);
                return true;
            },
            cancellationToken
        );

    public async Task RunAsync()
    {
        try
        {
            await RunUntilStoppedAsync().ConfigureAwait(false);
        }
        finally
        {
            // Fail the requests that are still queued after the loop ended.
            Stop();

            while (_requests.Reader.TryRead(out var request))
            {
                request.Fail(new ObjectDisposedException(nameof(SwimNode)));
            }
        }
    }

    private async Task RunUntilStoppedAsync()
    {
        while (!_stopping)
        {
            RunRequests();

            // Before packets are taken, which can end a suspicion (R14.2).
            ObserveHealth(_clock.GetTimestamp());
            var more = TakePackets() | TakeFrames();
            AskSilentSeeds();

            if (await FireTimersAsync().ConfigureAwait(false) || more)
            {
                continue;
            }

            SetAlarm();
            await _signal.Reader.ReadAsync().ConfigureAwait(false);
        }

        // Requests from before the stop are still answered.
        RunRequests();
    }

    public void Dispose() => _alarm.Dispose();

    /// <summary>R14.4: tells the instance when this process begins to run late, and when that is over.</summary>
    private void ObserveHealth(long now)
    {
        var woken = Volatile.Read(ref _wokenAt);
        Volatile.Write(ref _wokenAt, long.MaxValue);

        if (!_health.Look(now, _timers.Earliest, woken))
        {
            return;
        }

        if (_health.Impairment is { } sign)
        {
            _telemetry.Impaired(sign);
            Log.RunsLate(_logger, _instance.Identity, sign);
        }
        else
        {
            Log.KeepsUp(_logger, _instance.Identity);
        }

        _instance.ObserveHealth(_health.Impairment is null, this);
    }

    private void RunRequests()
    {
        while (_requests.Reader.TryRead(out var request))
        {
            request.Run();
        }
    }

    /// <summary>
    /// Fires the timers that are due. After a pause of the whole process many timers are late, while the answers
    /// that would stop them still wait in the socket: the answers go first. True if packets must be taken before
    /// the timers can fire.
    /// </summary>
    private async ValueTask<bool> FireTimersAsync()
    {
        var now = _clock.GetTimestamp();
        ObserveHealth(now);
        var lateness = _clock.GetElapsedTime(Math.Min(_timers.Earliest, now), now);

        if (lateness > _instance.Config.ProbeRtt && _deferrals < MaxDeferrals)
        {
            if (_transport.HasQueued)
            {
                _deferrals++;
                return true;
            }

            if (_transport.HasUnqueued)
            {
                // The receiver signals for each datagram that it takes.
                _deferrals++;
                await _signal.Reader.ReadAsync().ConfigureAwait(false);
                return true;
            }
        }

        _deferrals = 0;

        while (_timers.TryTakeDue(now, out var timer, out var due))
        {
            _telemetry.Late(_clock.GetElapsedTime(due, now));
            var error = Fire(timer);

            if (error != SwimError.None)
            {
                _telemetry.TimerFault(error);
                Log.TimerFault(_logger, error);
            }
        }

        return false;
    }

    /// <summary>An alarm may ring a little before its time; it is then set again.</summary>
    private void RingAlarm()
    {
        _alarmRang = true;
        Wake();
    }

    private void SetAlarm()
    {
        var earliest = Math.Min(_timers.Earliest, Math.Min(_guard.StaleAt, _silentSeedsDueAt));

        if (earliest == _alarmAt && !_alarmRang)
        {
            return;
        }

        _alarmRang = false;
        _alarmAt = earliest;

        if (earliest == long.MaxValue)
        {
            _alarm.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            return;
        }

        var wait = (earliest - _clock.GetTimestamp()) * 1000.0 / _clock.TimestampFrequency;

        // Rounded up, as an alarm that comes too early would find no due timer.
        _alarm.Change(TimeSpan.FromMilliseconds(Math.Max(0, Math.Ceiling(wait))), Timeout.InfiniteTimeSpan);
    }

    private readonly record struct Request(Action Run, Action<Exception> Fail);
}
