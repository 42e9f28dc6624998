using System.Collections.Concurrent;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>
/// Drives a <see cref="Messenger"/> with real sockets and real time. Callers, sockets and the timer take turns under one lock, on their own
/// threads, so a message passes no further thread on its way. No call to the system is made under that lock, except to close a socket.
/// </summary>
internal sealed class MessengerDriver : IMessengerEffects, IThreadPoolWorkItem
{
    private readonly Lock _lock = new();
    private readonly Messenger _messenger;
    private readonly TimeProvider _clock;
    private readonly ILogger _logger;
    private readonly long _startedAt;
    private readonly ConcurrentQueue<Action<Messenger>> _posted = [];
    private ITimer? _timer;
    private long _armedFor = MemberClock.Never;
    private StreamTransport? _streams;
    private Action<MemberOffer>? _declare;
    private Action<Closure>? _examine;
    private MemberOffer? _offer;

    public MessengerDriver(
        MessagingOptions options,
        TimeProvider clock,
        MessageTelemetry telemetry,
        ILogger logger
    )
    {
        _clock = clock;
        _logger = logger;
        _startedAt = clock.GetTimestamp();
        _messenger = new Messenger(options, this, telemetry, logger, clock.GetUtcNow());
    }

    /// <summary>Gives the messenger its member. Until then its subscriptions are not announced, and its messages wait.</summary>
    public void Attach(StreamTransport? streams, Action<MemberOffer> declare, Action<Closure> examine)
    {
        using var turn = Enter();
        _streams = streams;
        _declare = declare;
        _examine = examine;
        streams?.ChannelArrived = Adopt;

        if (_offer is not null)
        {
            declare(_offer);
        }
    }

    /// <summary>Takes the lock, and sets the messenger's clock. Disposing the result sets the timer, and releases the lock.</summary>
    public Turn Enter()
    {
        _lock.Enter();
        _messenger.SetTime(new Moment(_clock.GetElapsedTime(_startedAt).Ticks, _clock.GetUtcNow()));
        return new Turn(this);
    }

    /// <summary>Has the messenger do something soon, in the order of the calls. It never waits for the lock.</summary>
    public void Post(Action<Messenger> action)
    {
        _posted.Enqueue(action);
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }

    void IThreadPoolWorkItem.Execute()
    {
        using var turn = Enter();

        while (_posted.TryDequeue(out var action))
        {
            RunGuarded(action);
        }
    }

    IChannelSocket IMessengerEffects.Connect(ChannelConnection connection, NodeIdentity to)
    {
        var socket = new ChannelSocket(this);
        socket.Connect(connection, to.EndPoint, _streams!);
        return socket;
    }

    void IMessengerEffects.Declare(MemberOffer offer)
    {
        _offer = offer;
        _declare?.Invoke(offer);
    }

    void IMessengerEffects.Examine(Closure closure) => _examine!(closure);

    private void Adopt(Socket socket, byte[] firstFrame) =>
        Post(messenger => new ChannelSocket(this).Accept(messenger, socket, firstFrame));

    private void Exit()
    {
        try
        {
            if (_messenger.IsClosed)
            {
                _timer?.Dispose();
            }
            else if (_messenger.DueAt < _armedFor)
            {
                Arm();
            }
        }
        finally
        {
            _lock.Exit();
        }
    }

    private void Arm()
    {
        if (_timer is null)
        {
            // The timer must not keep the trace or the scopes of the caller that happened to need it first.
            using var flow = ExecutionContext.SuppressFlow();
            _timer = _clock.CreateTimer(
                _ => Ring(),
                null,
                Timeout.InfiniteTimeSpan,
                Timeout.InfiniteTimeSpan
            );
        }

        // A timer counts whole milliseconds, and one that fired early would only be set again.
        _armedFor = _messenger.DueAt;
        var wait = TimeSpan.FromTicks(_armedFor) - _clock.GetElapsedTime(_startedAt);
        _timer.Change(
            TimeSpan.FromMilliseconds(Math.Max(1, Math.Ceiling(wait.TotalMilliseconds))),
            Timeout.InfiniteTimeSpan
        );
    }

    private void Ring()
    {
        using var turn = Enter();
        _armedFor = MemberClock.Never;

        if (!turn.Messenger.IsClosed)
        {
            RunGuarded(messenger => messenger.Tick());
        }
    }

    /// <summary>An exception on a thread of the pool would end the process. It can come from the user's listener of a metric.</summary>
    private void RunGuarded(Action<Messenger> action)
    {
        try
        {
            action(_messenger);
        }
        catch (Exception exception)
        {
            // Its state may be half changed, so it must not continue as if its promises held.
            Log.MessengerFailed(_logger, exception);
            RunGuarded(messenger => messenger.Close());
        }
    }

    /// <summary>The time in which one thread may call the messenger.</summary>
    public readonly ref struct Turn(MessengerDriver driver)
    {
        public Messenger Messenger => driver._messenger;

        public void Dispose() => driver.Exit();
    }
}
